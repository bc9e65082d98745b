package dev.gramme.sim.disk;

import dev.gramme.protocol.core.Mutation;
import dev.gramme.storage.log.PersistCallback.Outcome;
import dev.gramme.storage.settings.Durability;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The records that the {@link RealEngine} got in one boot, to judge what the next one finds. */
final class EngineBoot {
    private static final int MAX_SHOWN = 3;

    private record Written(List<Mutation> record, CompletableFuture<Outcome> outcome) {}

    private final Durability durability;
    private final DiskContents start;
    private final DiskContents visible;
    private final List<Written> written = new ArrayList<>();
    private int checkpointed;

    EngineBoot(DiskContents start, Durability durability) {
        this.durability = durability;
        this.start = start;
        this.visible = start.copy();
    }

    /** Returns the contents that readers must see now. */
    DiskContents visible() {
        return visible;
    }

    void add(List<Mutation> record, CompletableFuture<Outcome> outcome) {
        written.add(new Written(record, outcome));
        record.forEach(visible::apply);
    }

    int records() {
        return written.size();
    }

    CompletableFuture<Outcome> lastOutcome() {
        return written.isEmpty()
                ? CompletableFuture.completedFuture(Outcome.DURABLE)
                : written.getLast().outcome();
    }

    /** A checkpoint has made so many records durable. */
    void checkpointed(int records) {
        checkpointed = Math.max(checkpointed, records);
    }

    /** Returns the length of the prefix that the engine has promised to keep. */
    private int promised(RealEngine.End end) {
        boolean keepsUnsynced = durability == Durability.SYNC || end == RealEngine.End.KILL;
        for (int i = written.size(); i > checkpointed; i--) {
            Written last = written.get(i - 1);
            if (last.outcome.getNow(Outcome.BROKEN) == Outcome.DURABLE
                    && (keepsUnsynced || Mutation.mustBeFsynced(last.record))) {
                return i;
            }
        }
        return checkpointed;
    }

    /** Returns a finding unless {@code found} results from a prefix of the records that has all promised ones. */
    Optional<String> judge(DiskContents found, RealEngine.End end) {
        int promised = promised(end);
        DiskContents expected = start.copy();
        written.subList(0, promised).forEach(each -> each.record.forEach(expected::apply));
        List<Mutation> closest = found.changesTo(expected);
        int closestRecords = promised;
        for (int records = promised; !found.hasSameContents(expected); records++) {
            List<Mutation> missing = found.changesTo(expected);
            if (missing.size() < closest.size()) {
                closest = missing;
                closestRecords = records;
            }
            if (records == written.size()) {
                return Optional.of("after " + end + ", the engine holds no prefix of " + records
                        + " records that includes the " + promised + " acknowledged ones. The closest has "
                        + closestRecords + ", and differs by " + describe(closest) + " of " + closest.size()
                        + " mutations");
            }
            written.get(records).record.forEach(expected::apply);
        }
        return Optional.empty();
    }

    static List<String> describe(List<Mutation> mutations) {
        return mutations.stream()
                .limit(MAX_SHOWN)
                .map(mutation -> mutation instanceof Mutation.KeyMutation ofKey
                        ? mutation.getClass().getSimpleName() + " of " + ofKey.key()
                        : mutation.toString())
                .toList();
    }
}

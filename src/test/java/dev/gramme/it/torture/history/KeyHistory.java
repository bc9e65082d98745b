package dev.gramme.it.torture.history;

import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.sim.checks.history.Checker;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.BulkDeletion;
import dev.gramme.sim.history.CausalPast;
import dev.gramme.sim.history.FinalState;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.ListedPage;
import dev.gramme.sim.history.Read;
import dev.gramme.sim.history.Write;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The operations on one key, in the terms of the simulator's checkers. */
final class KeyHistory {
    static final int REPLICAS = 3;
    static final int QUORUM = 2;

    private final Key key;
    private final List<Operation> all;
    private final List<Operation> kept;
    private final Circumstances circumstances;
    private final History history = new History(REPLICAS, 0);
    private final KnownVersions versions;
    private final List<Operation> writes;
    private final List<Read> finalReads = new ArrayList<>();
    private final SortedMap<NodeId, VersionSet> statesOfOwners = new TreeMap<>();

    private KeyHistory(Key key, List<Operation> all, List<Operation> kept, Circumstances circumstances) {
        this.key = key;
        this.all = all;
        this.kept = kept;
        this.circumstances = circumstances;
        this.versions = new KnownVersions(key, history.ledger());
        this.writes = writesOf(all);
    }

    /** Returns the operations that write, by the numbers that findings give them. */
    static List<Operation> writesOf(List<Operation> all) {
        return all.stream()
                .filter(each -> each instanceof Operation.Put || each instanceof Operation.BackgroundDelete)
                .toList();
    }

    /**
     * Returns what the checkers find.
     *
     * @param all in the order of their beginnings. They tell which versions exist, and what each writer had seen
     * @param kept those whose answers are checked
     */
    static List<String> findings(Key key, List<Operation> all, List<Operation> kept, Circumstances circumstances) {
        return new KeyHistory(key, all, kept, circumstances).check();
    }

    private List<String> check() {
        if (Bucket.hasDocuments(key)) {
            return new DocumentHistory(key, history).findings(all, kept);
        }
        versions.record(writes, all);
        versions.recordHidden(writes, all, circumstances);
        all.forEach(this::add);
        if (!writes.isEmpty()) {
            circumstances.addTo(
                    history,
                    writes.getFirst().beganNanos(),
                    writes.getLast().beganNanos() + Circumstances.AFTERMATH_NANOS);
        }
        List<String> found = new ArrayList<>(versions.unexplained());
        List<FinalState> finalStates = finalStates();
        Checker.ALL.forEach(checker -> found.addAll(checker.violations(history, finalStates)));
        return found;
    }

    private void add(Operation operation) {
        boolean isKept = kept.contains(operation);
        switch (operation) {
            case Operation.Put put -> add(put, isKept);
            case Operation.BackgroundDelete delete -> add(delete, isKept);
            case Operation.Get get when isKept -> add(get);
            case Operation.Listing listing when isKept -> add(listing);
            case Operation.Holdings holdings
            when isKept ->
                holdings.dots().forEach((owner, dots) -> statesOfOwners.put(owner, versions.stateOfDots(dots)));
            default -> {}
        }
    }

    private void add(Operation.Put put, boolean isKept) {
        long errorMillis = clockErrorMillis(put.beganNanos());
        Write write = history.write("a client", key, put.isDelete(), pastOf(put.basis()), put.ttlSeconds());
        if (isKept) {
            put.attempts().forEach(attempt -> write.addAttempt(withClockError(attempt, errorMillis)));
        }
        boolean hasFailed = put.attempts().stream().allMatch(attempt -> attempt.outcome() instanceof PutOutcome.Failed);
        boolean isNamed = put.attempts().size() == 1 && !dotOf(put).equals(Operation.UNKNOWN_DOT);
        if (hasFailed || (isNamed && !put.vanishes())) {
            return;
        }
        long time = put.hasEnded()
                ? circumstances.latestTime(
                        put.beganNanos(), put.attempts().getLast().answeredNanos())
                : Long.MAX_VALUE;
        Version unseen =
                versions.recordUnseen(write, time, put.attempts().getFirst().asked(), put.beganNanos());
        if (put.vanishes()) {
            hide(
                    unseen,
                    put.beganNanos()
                            + TimeUnit.SECONDS.toNanos(put.ttlSeconds())
                            - circumstances.timeErrorNanos(put.beganNanos()));
        }
    }

    private static Write.Attempt withClockError(Write.Attempt a, long errorMillis) {
        return new Write.Attempt(
                a.asked(), a.w(), a.strict(), a.invokedNanos(), a.answeredNanos(), errorMillis, a.outcome());
    }

    private void hide(Version version, long fromNanos) {
        history.purgedStates().record(key, KnownVersions.stateOf(List.of(version)), Long.MAX_VALUE, fromNanos);
    }

    /** Adds it as a delete that may have removed each write that began before its client had the answer. */
    private void add(Operation.BackgroundDelete delete, boolean isKept) {
        long errorMillis = clockErrorMillis(delete.beganNanos());
        long untilNanos = delete.acceptedNanos() + TimeUnit.MILLISECONDS.toNanos(2 * errorMillis);
        BitSet earlier = new BitSet();
        writes.stream()
                .filter(each -> each.beganNanos() <= untilNanos)
                .forEach(each -> earlier.set(writes.indexOf(each)));
        CausalPast past = new CausalPast(CausalContext.EMPTY, 0, null, new BitSet(), earlier);
        Write write = history.write("a background delete", key, true, past, 0);
        write.addAttempt(
                new Write.Attempt(delete.asked(), QUORUM, false, delete.beganNanos(), delete.acceptedNanos(), 0, null));
        hide(versions.recordUnseen(write, 0, delete.asked(), delete.beganNanos()), delete.beganNanos());
        if (isKept && errorMillis == 0) {
            BulkDeletion bulk = new BulkDeletion(write.name(), KeyRange.all(key.bucket()), QUORUM, delete.beganNanos());
            bulk.begun(delete.acceptedNanos());
            bulk.done();
            history.add(bulk);
        }
    }

    private void add(Operation.Get get) {
        // The writes count their clocks as ahead, so the errors of both add up.
        long behindMillis = -circumstances.clockErrorMillis(get.beganNanos(), get.endedNanos());
        Read read = readOf(key, get, stateOf(get), behindMillis);
        history.add(read);
        if (get.isFinal()) {
            finalReads.add(read);
        }
    }

    static Read readOf(Key key, Operation.Get get, VersionSet state, long aheadMillis) {
        return new Read(
                get.isFinal() ? Read.FINAL_READER : "a reader",
                key,
                get.asked(),
                get.r(),
                get.strict(),
                get.beganNanos(),
                get.endedNanos(),
                aheadMillis,
                aheadMillis,
                new GetOutcome.Read(state, 0, null, get.r()));
    }

    private void add(Operation.Listing listing) {
        // The ledger dates a version by the first answer that names it, and a listing may show it earlier.
        long endedNanos = listing.endedNanos();
        for (Operation each : writes) {
            if (each instanceof Operation.Put put && put.beganNanos() <= listing.endedNanos()) {
                endedNanos = Math.max(endedNanos, put.attempts().getLast().answeredNanos());
            }
        }
        List<ListOutcome.Entry> entries =
                Collections.nCopies(listing.times(), new ListOutcome.Entry(key.fullName(), null));
        history.add(new ListedPage(
                all.indexOf(listing),
                listing.isFinal(),
                0,
                1,
                KeyRange.all(key.bucket()),
                listing.asked(),
                QUORUM,
                true,
                listing.beganNanos(),
                endedNanos,
                new ListOutcome.Keys(entries, null)));
    }

    private CausalPast pastOf(@Nullable Operation basis) {
        return switch (basis) {
            case null -> CausalPast.NOTHING;
            case Operation.Get get -> history.pastOf(stateOf(get), null);
            case Operation.Put put -> history.pastOf(versions.stateOfDots(List.of(dotOf(put))), null);
            default -> throw new IllegalArgumentException("has no context: " + basis);
        };
    }

    private static Dot dotOf(Operation.Put put) {
        return put.attempts().getLast().outcome() instanceof PutOutcome.Written written
                ? written.dot()
                : Operation.UNKNOWN_DOT;
    }

    private VersionSet stateOf(Operation.Get get) {
        return versions.stateOfDots(
                get.values().stream().map(Operation.Value::dot).toList());
    }

    private long clockErrorMillis(long beganNanos) {
        return circumstances.clockErrorMillis(beganNanos, beganNanos + Circumstances.AFTERMATH_NANOS);
    }

    private List<FinalState> finalStates() {
        if (finalReads.isEmpty() || !(finalReads.getFirst().outcome() instanceof GetOutcome.Read first)) {
            return List.of();
        }
        return List.of(new FinalState(key, Bucket.isLastWriteWins(key), first.versions(), statesOfOwners, finalReads));
    }
}

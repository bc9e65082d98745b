package dev.gramme.protocol.transaction;

import dev.gramme.model.request.Action;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.Terms;
import dev.gramme.model.request.TimeToLive;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.Version;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.LocalClient;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Sends the commands of one run or one sweep, within its deadline. All of them may be repeated, and are if they fail.
 */
final class Steps {
    private static final int FIRST_PAUSE_MILLIS = 20;

    /** A node refuses writes for half a second after a pause. Trying for longer would only keep other keys locked. */
    private static final int MAX_RETRIES = 5;

    /**
     * A step that has begun may end this long after the deadline. Cutting it off would leave its lock to the sweep, and
     * the transactions that wait for that key would then miss their deadlines too.
     */
    private static final int GRACE_MILLIS = 400;

    private final LocalClient client;
    private final Supplier<Bytes> idempotencyKeys;
    private final long deadlineNanos;
    private Now now;

    Steps(LocalClient client, Supplier<Bytes> idempotencyKeys, Now now, int timeoutMillis) {
        this.client = client;
        this.idempotencyKeys = idempotencyKeys;
        this.now = now;
        this.deadlineNanos = now.nanos() + timeoutMillis * EventContext.NANOS_PER_MILLI;
    }

    /** Returns steps with a deadline of their own, for the work that follows an answer. */
    Steps afterwards() {
        return new Steps(client, idempotencyKeys, now, RequestOptions.DEFAULT_TIMEOUT_MILLIS);
    }

    boolean isLate() {
        return now.nanos() - deadlineNanos >= 0;
    }

    private RequestOptions options() {
        long leftMillis = Math.clamp(
                (deadlineNanos - now.nanos()) / EventContext.NANOS_PER_MILLI + GRACE_MILLIS,
                1,
                RequestOptions.MAX_TIMEOUT_MILLIS);
        return RequestOptions.DEFAULT.withTimeoutMillis((int) leftMillis).withTtlSeconds(TimeToLive.UNLIMITED);
    }

    void after(int millis, Runnable then) {
        client.after(millis, at -> {
            now = at;
            then.run();
        });
    }

    /** @param requestTime 0 for now */
    void send(Key key, Action action, Terms terms, long requestTime, Consumer<PutOutcome> then) {
        send(new PutCommand(key, CausalContext.EMPTY, 0, action, options(), requestTime, terms), 0, then);
    }

    private void send(PutCommand command, int retries, Consumer<PutOutcome> then) {
        client.put(command.withOptions(options()), (outcome, at) -> {
            now = at;
            boolean isFinal = outcome instanceof PutOutcome.Written
                    || (outcome instanceof PutOutcome.Failed failed
                            && failed.failure().isSameEverywhere());
            if (isFinal || retries == MAX_RETRIES || isLate()) {
                then.accept(outcome);
            } else {
                after(FIRST_PAUSE_MILLIS << retries, () -> send(command, retries + 1, then));
            }
        });
    }

    static boolean isRefused(PutOutcome outcome, Failure why) {
        return outcome instanceof PutOutcome.Failed failed && failed.failure() == why;
    }

    /** @param then receives null if there is no record */
    void read(Key key, Consumer<TransactionRecord.@Nullable Stored> then, Consumer<PutOutcome> otherwise) {
        send(key, new Action.Read(), Terms.NONE, 0, outcome -> {
            if (outcome instanceof PutOutcome.Written written && written.shown() != null) {
                Version found = new Version(written.dot(), written.time(), written.shown());
                then.accept(found.content().tombstone() ? null : TransactionRecord.Stored.decode(key, found));
            } else {
                otherwise.accept(outcome);
            }
        });
    }

    /** @param replaced the version that the record must have; null if there must be none */
    void write(
            Key key,
            @Nullable Dot replaced,
            TransactionRecord record,
            long rememberedMillis,
            Consumer<PutOutcome> then) {
        replace(key, replaced, record.encode(rememberedMillis, now.wallMillis()), then);
    }

    void abort(Key key, Dot attempt, Consumer<PutOutcome> then) {
        replace(key, attempt, Content.delete(), then);
    }

    private void replace(Key key, @Nullable Dot replaced, Content content, Consumer<PutOutcome> then) {
        Action put = new Action.Put(content.withIdempotencyKey(idempotencyKeys.get()));
        send(key, put, Terms.replacing(replaced), 0, then);
    }

    /** Begins a step for all parts at once, and hands on their outcomes in the same order. */
    <T> void all(List<T> parts, BiConsumer<T, Consumer<PutOutcome>> step, Consumer<List<PutOutcome>> then) {
        SortedMap<Integer, PutOutcome> outcomes = new TreeMap<>();
        IntStream.range(0, parts.size())
                .forEach(i -> step.accept(parts.get(i), outcome -> {
                    outcomes.put(i, outcome);
                    if (outcomes.size() == parts.size()) {
                        then.accept(List.copyOf(outcomes.values()));
                    }
                }));
        if (parts.isEmpty()) {
            then.accept(List.of());
        }
    }

    /** @param otherwise receives the first outcome of a release that may not have happened */
    void release(List<TransactionRecord.Release> releases, Runnable then, Consumer<PutOutcome> otherwise) {
        release(releases, 0, then, otherwise);
    }

    private void release(
            List<TransactionRecord.Release> releases, long time, Runnable then, Consumer<PutOutcome> otherwise) {
        all(
                releases,
                (release, done) -> send(release.key(), release.action(), Terms.NONE, time, done),
                outcomes -> outcomes.stream()
                        .filter(outcome -> !(outcome instanceof PutOutcome.Written))
                        .findFirst()
                        .ifPresentOrElse(otherwise, then));
    }

    /** Makes the releases of a record that is no longer open. {@code then} need not wait for the record's end. */
    void finish(TransactionRecord.Stored stored, Runnable then, Consumer<PutOutcome> otherwise) {
        TransactionRecord record = stored.record();
        // The values get the time of the commit. Otherwise a recovery on an older disk would outdate a later backup.
        release(
                record.releases(),
                stored.time(),
                () -> {
                    if (record.state() == TransactionRecord.State.DECIDED) {
                        afterwards()
                                .write(
                                        stored.key(),
                                        stored.version(),
                                        record.ended(),
                                        stored.rememberedMillis(),
                                        ended -> {});
                    }
                    then.run();
                },
                otherwise);
    }
}

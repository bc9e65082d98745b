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
import dev.gramme.model.version.Version;
import dev.gramme.protocol.core.FanOut;
import dev.gramme.protocol.core.InternalClient;
import dev.gramme.protocol.core.LocalClient;
import dev.gramme.protocol.core.RetryPolicy;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The commands that a {@link TransactionRun} and a {@link Recovery} send to strong keys: reading, writing and deleting
 * the record, and locking, reading and releasing keys. It sends them as a client of this node would. All of them are
 * idempotent, so it retries them a few times after transient failures.
 */
final class Steps {
    /** A node refuses writes for half a second after a pause. Trying for longer would only keep other keys locked. */
    private static final RetryPolicy RETRIES = new RetryPolicy(5, 20, 320, RetryPolicy::isTransient);

    /** Stands for the size of an old value at a node that has not locked the key itself. */
    static final int UNKNOWN_BYTES = 256 << 10;

    private final InternalClient client;
    private final Transactions.Node node;
    private final Supplier<Bytes> idempotencyKeys;
    private final LongSupplier timeoutMillis;

    /** @param timeoutMillis is asked for each command */
    Steps(InternalClient client, Transactions.Node node, Supplier<Bytes> idempotencyKeys, LongSupplier timeoutMillis) {
        this.client = client;
        this.node = node;
        this.idempotencyKeys = idempotencyKeys;
        this.timeoutMillis = timeoutMillis;
    }

    /** Returns a copy that sends its commands through another client. */
    Steps through(LocalClient other) {
        return new Steps(new InternalClient(other), node, idempotencyKeys, timeoutMillis);
    }

    Steps withTimeout(LongSupplier millis) {
        return new Steps(client, node, idempotencyKeys, millis);
    }

    void after(long millis, Runnable then) {
        client.after((int) millis, now -> then.run());
    }

    /** @param requestTime 0 for now */
    void send(Key key, Action action, Terms terms, long requestTime, Consumer<PutOutcome> then) {
        RequestOptions options = RequestOptions.DEFAULT
                .withTimeoutMillis(Math.clamp(timeoutMillis.getAsLong(), 1, RequestOptions.MAX_TIMEOUT_MILLIS))
                .withTtlSeconds(TimeToLive.UNLIMITED);
        PutCommand command = new PutCommand(key, CausalContext.EMPTY, 0, action, options, requestTime, terms);
        client.put(command, RETRIES, node.now(), (outcome, now) -> then.accept(outcome));
    }

    static boolean isRefused(PutOutcome outcome, Failure why) {
        return outcome instanceof PutOutcome.Failed failed && failed.failure() == why;
    }

    void readVersion(Key key, Consumer<Version> then, Consumer<PutOutcome> otherwise) {
        send(key, new Action.Read(), Terms.NONE, 0, outcome -> {
            if (outcome instanceof PutOutcome.Written written && written.shown() != null) {
                then.accept(new Version(written.dot(), written.time(), written.shown()));
            } else {
                otherwise.accept(outcome);
            }
        });
    }

    /** @param then receives null if there is no record */
    void read(Key key, Consumer<TransactionRecord.@Nullable Stored> then, Consumer<PutOutcome> otherwise) {
        readVersion(
                key,
                found -> then.accept(found.content().tombstone() ? null : TransactionRecord.Stored.decode(key, found)),
                otherwise);
    }

    /** @param replaced the version that the record must have; null if there must be none */
    void write(
            Key key,
            @Nullable Dot replaced,
            TransactionRecord record,
            long rememberedMillis,
            Consumer<PutOutcome> then) {
        replace(key, replaced, record.encode(rememberedMillis, node.now().wallMillis()), then);
    }

    /**
     * Aborts an attempt by deleting its open record. The condition fails if the record was decided or replaced since.
     */
    void abort(Key key, Dot attempt, Consumer<PutOutcome> then) {
        replace(key, attempt, Content.delete(), then);
    }

    private void replace(Key key, @Nullable Dot replaced, Content content, Consumer<PutOutcome> then) {
        Action put = new Action.Put(content.withIdempotencyKey(idempotencyKeys.get()));
        send(key, put, Terms.replacing(replaced), 0, then);
    }

    /**
     * Makes those releases of a decided record that have not succeeded yet.
     *
     * @param released the locks that are known to be gone. Further ones are added
     * @param oldBytes the size of a key's present value, which its owners read and a history keeps
     * @param otherwise receives the first outcome of a release that may not have happened
     */
    void release(
            TransactionRecord.Stored stored,
            Set<Dot> released,
            ToIntFunction<Key> oldBytes,
            Runnable then,
            Consumer<PutOutcome> otherwise) {
        // The values get the time of the commit. Otherwise a recovery on an older disk would outdate a later backup.
        release(stored.record().releases(), stored.time(), released, oldBytes, then, otherwise);
    }

    /** Makes releases that write nothing. */
    void drop(
            List<TransactionRecord.Release> releases,
            ToIntFunction<Key> oldBytes,
            Runnable then,
            Consumer<PutOutcome> otherwise) {
        release(releases, 0, new HashSet<>(), oldBytes, then, otherwise);
    }

    private void release(
            List<TransactionRecord.Release> releases,
            long time,
            Set<Dot> released,
            ToIntFunction<Key> oldBytes,
            Runnable then,
            Consumer<PutOutcome> otherwise) {
        List<PutOutcome> failures = new ArrayList<>();
        FanOut.all(
                releases.stream()
                        .filter(release -> !released.contains(release.action().lock()))
                        .toList(),
                release -> (long) InternalClient.sizeBytes(release.action()) + oldBytes.applyAsInt(release.key()),
                (release, ended) -> send(release.key(), release.action(), Terms.NONE, time, outcome -> {
                    if (outcome instanceof PutOutcome.Written) {
                        released.add(release.action().lock());
                    } else {
                        failures.add(outcome);
                    }
                    ended.run();
                }),
                () -> failures.stream().findFirst().ifPresentOrElse(otherwise, then));
    }

    /** Ends a decided record, unless another node has. All its releases must have succeeded. */
    void end(TransactionRecord.Stored stored, Runnable then, Consumer<PutOutcome> otherwise) {
        write(stored.key(), stored.version(), stored.record().ended(), stored.rememberedMillis(), outcome -> {
            if (RetryPolicy.isTransient(outcome)) {
                otherwise.accept(outcome);
            } else {
                then.run();
            }
        });
    }
}

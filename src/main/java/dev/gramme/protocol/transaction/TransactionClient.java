package dev.gramme.protocol.transaction;

import dev.gramme.model.request.Action;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.TimeToLive;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Version;
import dev.gramme.protocol.core.client.FanOut;
import dev.gramme.protocol.core.client.InternalClient;
import dev.gramme.protocol.core.client.LocalClient;
import dev.gramme.protocol.core.client.RetryPolicy;
import dev.gramme.protocol.strong.StrongKeyMachine;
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
 * Sends the commands of a transaction or of its recovery, each to one strong key, as a client of this node would.
 *
 * <p>All commands are idempotent, so they are retried a few times after transient failures. Of two callbacks,
 * {@code then} runs after a success, and {@code otherwise} after a failure.
 */
final class TransactionClient {
    /**
     * A node refuses writes for half a second after its process has stalled, which these retries are meant to bridge.
     * Trying for longer would only keep the transaction's other keys locked.
     */
    private static final RetryPolicy RETRIES = new RetryPolicy(
            /* maxRetries= */ 5, /* firstPauseMillis= */ 20, /* maxPauseMillis= */ 320, RetryPolicy::isTransient);

    /** The size that is assumed for a key's value if this node has not locked the key, and so has not learnt it. */
    static final int UNKNOWN_BYTES = 256 << 10;

    private final InternalClient client;
    private final Transactions.Node node;
    private final Supplier<Bytes> idempotencyKeys;
    private final LongSupplier timeoutMillis;

    /**
     * @param idempotencyKeys supplies a new one for each write of a status, so that sending it again has no effect
     * @param timeoutMillis is asked for each command
     */
    TransactionClient(
            InternalClient client,
            Transactions.Node node,
            Supplier<Bytes> idempotencyKeys,
            LongSupplier timeoutMillis) {
        this.client = client;
        this.node = node;
        this.idempotencyKeys = idempotencyKeys;
        this.timeoutMillis = timeoutMillis;
    }

    /** Returns a copy that sends its commands through another client. */
    TransactionClient through(LocalClient other) {
        return new TransactionClient(new InternalClient(other), node, idempotencyKeys, timeoutMillis);
    }

    TransactionClient withTimeout(LongSupplier millis) {
        return new TransactionClient(client, node, idempotencyKeys, millis);
    }

    void after(long millis, Runnable then) {
        client.after((int) millis, now -> then.run());
    }

    /**
     * Sends a write, a lock or a release to a strong key.
     *
     * @param preconditions the conditions of the command, and whether its outcome shows the value
     * @param requestTime the timestamp of the command, by the hybrid logical clock; 0 for now
     */
    void send(Key key, Action action, Preconditions preconditions, long requestTime, Consumer<PutOutcome> then) {
        // The content has its expiry already, if any. A bucket's time to live must not add one.
        RequestOptions options = options().withTtlSeconds(TimeToLive.UNLIMITED);
        PutCommand command = new PutCommand(
                key, CausalContext.EMPTY, /* seenTime= */ 0, action, options, requestTime, preconditions);
        client.put(command, RETRIES, node.now(), (outcome, now) -> then.accept(outcome));
    }

    private RequestOptions options() {
        return RequestOptions.DEFAULT.withTimeoutMillis(
                Math.clamp(timeoutMillis.getAsLong(), 1, RequestOptions.MAX_TIMEOUT_MILLIS));
    }

    static boolean isRefused(PutOutcome outcome, Failure why) {
        return outcome instanceof PutOutcome.Failed failed && failed.failure() == why;
    }

    /** Reads the current version of a strong key, which may be a tombstone. */
    void readVersion(Key key, Consumer<Version> then, Consumer<PutOutcome> otherwise) {
        client.get(new GetCommand(key, options()), RETRIES, node.now(), (outcome, now) -> {
            switch (outcome) {
                case GetOutcome.Read read -> then.accept(StrongKeyMachine.versionOf(read.versions()));
                case GetOutcome.Failed failed ->
                    otherwise.accept(new PutOutcome.Failed(failed.failure(), failed.detail()));
            }
        });
    }

    /** Reads a transaction's status. {@code then} receives null if there is none. */
    void read(Key key, Consumer<TransactionStatus.@Nullable Stored> then, Consumer<PutOutcome> otherwise) {
        readVersion(
                key,
                found -> then.accept(found.content().tombstone() ? null : TransactionStatus.Stored.decode(key, found)),
                otherwise);
    }

    /**
     * Writes a transaction's status by compare-and-set.
     *
     * @param replaced the version that the status must have; null if there must be none
     * @param rememberedMillis how long the status stays once it has ended
     */
    void write(
            Key key,
            @Nullable Dot replaced,
            TransactionStatus status,
            long rememberedMillis,
            Consumer<PutOutcome> then) {
        replace(key, replaced, status.encode(rememberedMillis, node.now().latestMillis()), then);
    }

    /**
     * Aborts an attempt by deleting its open status. The condition fails if the status was decided or replaced since.
     */
    void abort(Key key, Dot attempt, Consumer<PutOutcome> then) {
        replace(key, attempt, Content.delete(), then);
    }

    private void replace(Key key, @Nullable Dot replaced, Content content, Consumer<PutOutcome> then) {
        Action put = new Action.Put(content.withIdempotencyKey(idempotencyKeys.get()));
        send(key, put, Preconditions.replacing(replaced), /* requestTime= */ 0, then);
    }

    /**
     * Writes the new values of a committed transaction and unlocks its keys, by sending the releases in its status.
     *
     * @param released the dots of the locks whose releases have succeeded before, and are skipped. Further ones are
     *     added
     * @param oldBytes the size of a key's present value. The owners have to read that for a release, so it counts
     *     towards the limit on how many releases are in flight
     * @param otherwise receives the first outcome of a release that may not have happened
     */
    void release(
            TransactionStatus.Stored stored,
            Set<Dot> released,
            ToIntFunction<Key> oldBytes,
            Runnable then,
            Consumer<PutOutcome> otherwise) {
        // Date the values to the commit, not to now. Nodes that start from an old copy of their disks may finish a
        // transaction long after its commit. If a newer backup is then restored, the later write of each key stays, and
        // values dated now would wrongly beat those in the backup.
        release(stored.status().releases(), stored.time(), released, oldBytes, then, otherwise);
    }

    /** Unlocks keys without changing their values, as after an abort. */
    void drop(
            List<TransactionStatus.Release> releases,
            ToIntFunction<Key> oldBytes,
            Runnable then,
            Consumer<PutOutcome> otherwise) {
        release(releases, /* time= */ 0, new HashSet<>(), oldBytes, then, otherwise);
    }

    private void release(
            List<TransactionStatus.Release> releases,
            long time,
            Set<Dot> released,
            ToIntFunction<Key> oldBytes,
            Runnable then,
            Consumer<PutOutcome> otherwise) {
        List<PutOutcome> failures = new ArrayList<>();
        FanOut.all(
                releases.stream()
                        .filter(release -> !released.contains(release.action().lock()))
                        .filter(release -> !release.isLockDropped(node.buckets()))
                        .toList(),
                release -> (long) InternalClient.sizeBytes(release.action()) + oldBytes.applyAsInt(release.key()),
                (release, ended) -> send(release.key(), release.action(), Preconditions.NONE, time, outcome -> {
                    if (outcome instanceof PutOutcome.Written) {
                        released.add(release.action().lock());
                    } else {
                        failures.add(outcome);
                    }
                    ended.run();
                }),
                () -> failures.stream().findFirst().ifPresentOrElse(otherwise, then));
    }

    /**
     * Replaces a decided status by an ended one. All its releases must have succeeded. A refused compare-and-set counts
     * as a success, because it means that another node has ended the status.
     */
    void end(TransactionStatus.Stored stored, Runnable then, Consumer<PutOutcome> otherwise) {
        write(stored.key(), stored.version(), stored.status().ended(), stored.rememberedMillis(), outcome -> {
            if (RetryPolicy.isTransient(outcome)) {
                otherwise.accept(outcome);
            } else {
                then.run();
            }
        });
    }
}

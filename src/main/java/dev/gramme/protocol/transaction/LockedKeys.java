package dev.gramme.protocol.transaction;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Invariants;
import dev.gramme.model.version.Version;
import dev.gramme.protocol.core.client.InternalClient;
import dev.gramme.protocol.strong.LockedValue;
import dev.gramme.protocol.strong.StrongKeyMachine;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The keys that a coordinator's current attempt has locked, and their values. Once all are locked, this class
 * {@linkplain #decide computes} the outcome. It sends no messages itself.
 */
final class LockedKeys {
    private static final int MAX_LOCKS_AT_ONCE = 25;

    /** The size of the first batch of locks, when the size of no value is known yet. */
    private static final int FIRST_LOCKS = 4;

    /**
     * Limits a batch by the size of its values: the owners read a value to lock its key, even if they do not send it.
     */
    private static final int MAX_BYTES_AT_ONCE = 4 << 20;

    /** The outcomes for the client, and the status that makes them true. */
    record Result(List<PutOutcome> outcomes, TransactionStatus status) {}

    /** @param lock the id of the lock, which its release must name, and which becomes the id of the new version */
    private record Held(Dot lock, LockedValue value) {}

    private final Transaction transaction;
    private final Catalogue buckets;
    private final NodeId self;
    private final List<Transaction.Operation> inKeyOrder;

    /** The locks that are held. They are always those of a prefix of {@link #inKeyOrder}. */
    private final Map<Key, Held> held = new LinkedHashMap<>();

    LockedKeys(Transaction transaction, Catalogue buckets, NodeId self) {
        this.transaction = transaction;
        this.buckets = buckets;
        this.self = self;
        this.inKeyOrder = transaction.operations().stream()
                .sorted(Comparator.comparing(Transaction.Operation::key))
                .toList();
    }

    Transaction transaction() {
        return transaction;
    }

    /** Returns the operations whose keys may be locked together next; empty if all are locked. */
    List<Transaction.Operation> next() {
        int largest = held.keySet().stream().mapToInt(this::oldBytes).reduce(1, Math::max);
        int atOnce = held.isEmpty() ? FIRST_LOCKS : Math.clamp(MAX_BYTES_AT_ONCE / largest, 1, MAX_LOCKS_AT_ONCE);
        return inKeyOrder.subList(held.size(), Math.min(inKeyOrder.size(), held.size() + atOnce));
    }

    /** @param lock the answer to the lock request, with the id of the lock and the key's encoded value */
    void locked(Key key, PutOutcome.Written lock) {
        Invariants.check(
                key.equals(inKeyOrder.get(held.size()).key()), "keys are locked in order, which prevents deadlocks");
        held.put(key, new Held(lock.dot(), LockedValue.decode(Objects.requireNonNull(lock.returnedValue()))));
    }

    /** Returns the keys whose values are needed, and have not come with their locks. */
    List<Key> unread() {
        return inKeyOrder.stream()
                .filter(LockedKeys::needsValue)
                .map(Transaction.Operation::key)
                .filter(key -> heldAt(key).value.isLeftOut())
                .toList();
    }

    void read(Key key, Version version) {
        held.put(
                key,
                new Held(
                        heldAt(key).lock,
                        new LockedValue(version, version.content().value().size())));
    }

    private Held heldAt(Key key) {
        return Objects.requireNonNull(held.get(key));
    }

    /** Whether the operation depends on the bytes of the old value. A put or a delete needs at most its version. */
    private static boolean needsValue(Transaction.Operation operation) {
        return !(operation.command() instanceof PutCommand put && put.action() instanceof Action.Put);
    }

    /** Returns the size of the key's stored value. */
    int oldBytes(Key key) {
        return held.containsKey(key) ? heldAt(key).value.sizeBytes() : TransactionClient.UNKNOWN_BYTES;
    }

    /** Returns the size of the needed values among the locked keys, whether or not they have been read yet. */
    long readBytes() {
        return inKeyOrder.stream().mapToLong(this::readBytes).sum();
    }

    private long readBytes(Transaction.Operation operation) {
        return needsValue(operation) && held.containsKey(operation.key()) ? oldBytes(operation.key()) : 0;
    }

    /**
     * Estimates the memory for the values, as far as the locks have shown them. Each lock may bring a small value
     * unasked. A new value may be as large as its command and the old value that it changes, and counts twice because
     * the status has a copy.
     */
    long memoryBytes() {
        long written = inKeyOrder.stream()
                .filter(Transaction.Operation::writes)
                .mapToLong(operation -> operation.command() instanceof PutCommand put
                        ? InternalClient.sizeBytes(put.action()) + readBytes(operation)
                        : 0)
                .sum();
        return memoryBytes(written);
    }

    /** The same with the size of the new values. */
    long memoryBytes(long written) {
        long unaskedBytes = (long) inKeyOrder.size() * LockedValue.MAX_UNASKED_BYTES;
        return Math.max(unaskedBytes, readBytes()) + 2 * Math.min(written, Transaction.MAX_BYTES);
    }

    /**
     * Returns a bucket that has been dropped since the transaction began. The locks in it may be from before or after
     * the drop, so a status could not tell whether their writes are still needed.
     */
    Optional<String> droppedBucket(Catalogue present) {
        return inKeyOrder.stream()
                .map(Transaction.Operation::key)
                .filter(key -> bucketOf(key, buckets).isBeingDropped()
                        || bucketOf(key, buckets).dropTime()
                                != bucketOf(key, present).dropTime())
                .map(Key::bucket)
                .findFirst();
    }

    /**
     * Carries out each command on the value that its key has, by the same code as outside a transaction. If any command
     * fails, the status has no writes at all. Nothing is stored yet: the caller commits by writing the status.
     *
     * @param attempt the id of the current attempt
     */
    Result decide(Dot attempt) {
        Invariants.check(held.size() == inKeyOrder.size(), "a transaction decides only while it holds all its locks");
        List<PutOutcome> outcomes = new ArrayList<>();
        List<TransactionStatus.Release> writes = new ArrayList<>();
        long writtenBytes = 0;
        for (Transaction.Operation operation : transaction.operations()) {
            Held key = heldAt(operation.key());
            BucketProperties bucket = bucketOf(operation.key(), buckets);
            StrongKeyMachine decision = StrongKeyMachine.onLockedValue(key.value.version(), bucket, self, key.lock);
            outcomes.add(decision.carryOut(operation.command()));
            Content after =
                    StrongKeyMachine.versionOf(decision.proposal(Ballot.NONE)).content();
            // Small updates can make values of megabytes. Once these exceed the limit, the transaction can't commit,
            // and the further ones would only fill the heap.
            if (writtenBytes <= Transaction.MAX_BYTES) {
                Action.Release release = new Action.Release(key.lock, operation.writes() ? after : null);
                writtenBytes += InternalClient.sizeBytes(release);
                writes.add(new TransactionStatus.Release(operation.key(), release, bucket.dropTime()));
            }
        }
        boolean commits = new Transaction.Decided(outcomes).isCommitted();
        return new Result(
                outcomes,
                TransactionStatus.decided(
                        transaction.digest(),
                        attempt,
                        transaction.mayBeRepeated() ? outcomes : List.of(),
                        commits ? writes : List.of()));
    }

    /**
     * Falls back to the default properties, because the key's DynamoDB table may have been deleted meanwhile. Only the
     * rules for values, such as the time to live, are taken from them, so the number of replicas is arbitrary.
     */
    static BucketProperties bucketOf(Key key, Catalogue buckets) {
        return buckets.getOrDefault(key.bucket(), BucketProperties.defaults(key.bucket(), /* replicas= */ 1));
    }

    /** Returns the releases that drop all locks and write nothing. */
    List<TransactionStatus.Release> drops() {
        return held.entrySet().stream()
                .map(each -> TransactionStatus.Release.withoutWrite(each.getKey(), each.getValue().lock))
                .toList();
    }

    void forgetLocks() {
        held.clear();
    }
}

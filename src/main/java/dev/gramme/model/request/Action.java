package dev.gramme.model.request;

import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Hashes;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.VersionSet;
import java.util.SortedMap;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Says what a {@link PutCommand} does to its key. Most are a {@link Put}, which writes a value or a tombstone.
 * {@link Patch} and {@link ItemChange} describe an update that is computed from the stored value. The
 * {@link Repeatable} actions are internal commands for keys of strong buckets, from transactions, restores and change
 * streams.
 */
public sealed interface Action {
    /** Is the same in each attempt of a write, so that a command can safely be sent twice. */
    Bytes idempotencyKey();

    /** When the result expires, in milliseconds since the epoch; 0 for never, or if that is not fixed yet. */
    long expiresMillis();

    /** Returns the action with another expiry, or unchanged if it writes nothing that can expire. */
    Action withExpiry(long millis);

    /**
     * Returns a checksum that tells a retry from another write with the same idempotency key. Documents and strong keys
     * store parts of it, so it must not change between versions of Gramme.
     */
    default CRC32C checksum() {
        return switch (this) {
            case Put(Content content) -> Hashes.ofWrite(content.tombstone(), content.value());
            case Patch patch -> Hashes.ofWrite(false, patch.change());
            // Its idempotency key depends on the request, and its encoding may change with the table's indexes.
            case ItemChange change -> Hashes.ofWrite(false, Bytes.EMPTY);
            case Repeatable other -> Hashes.ofWrite(false, Bytes.EMPTY);
        };
    }

    /** Replaces the value by another one, or by a tombstone. */
    record Put(Content content) implements Action {
        @Override
        public Bytes idempotencyKey() {
            return content.idempotencyKey();
        }

        @Override
        public long expiresMillis() {
            return content.expiresMillis();
        }

        @Override
        public Put withExpiry(long millis) {
            return content.tombstone() ? this : new Put(content.withExpiry(millis));
        }
    }

    /**
     * Changes a JSON document, in a bucket that merges documents or in a strong one.
     *
     * @param change an encoded {@link dev.gramme.model.document.Change}, which only the node that applies it decodes
     * @param metadata of the document, if the change creates it or replaces all of it
     */
    record Patch(Bytes change, SortedMap<String, String> metadata, Bytes idempotencyKey, long expiresMillis)
            implements Action {
        @Override
        public Patch withExpiry(long millis) {
            return new Patch(change, metadata, idempotencyKey, millis);
        }
    }

    /**
     * Changes an item of a DynamoDB table in a strong bucket, if a condition holds. The outcome carries the answer for
     * the client, such as the old attributes, in place of the stored value.
     *
     * @param write an encoded {@link dev.gramme.model.item.ItemWrite}, which only the proposer decodes
     */
    record ItemChange(Bytes write, Bytes idempotencyKey) implements Action {
        @Override
        public long expiresMillis() {
            return 0;
        }

        @Override
        public ItemChange withExpiry(long millis) {
            return this;
        }
    }

    /** An action on a strong key that does no harm if it is carried out again. So the key need not remember it. */
    sealed interface Repeatable extends Action {
        @Override
        default Bytes idempotencyKey() {
            return Bytes.EMPTY;
        }

        @Override
        default long expiresMillis() {
            return 0;
        }

        @Override
        default Action withExpiry(long millis) {
            return this;
        }
    }

    /**
     * Gives a strong key its version from a backup, unless it has a later one.
     *
     * @param fence the backup's. A node that has purged since refuses the state, which could bring back a deleted value
     *     ({@link dev.gramme.protocol.core.PurgeFences})
     * @param isForeign whether the backup is known to be of another cluster, so that its Paxos ballots say nothing
     *     about this key's
     */
    record Restore(VersionSet state, PurgeFence fence, boolean isForeign) implements Repeatable {}

    /**
     * Locks a strong key for one attempt of a transaction. The outcome has the lock's dot, and shows the encoded state
     * of the key. That lacks the bytes of a large value unless the {@link Preconditions} ask for them.
     *
     * @param transaction the key of the transaction status
     * @param attempt the version of that status under which this attempt runs
     * @param waits whether to wait a moment for another lock to go, before the outcome is {@link Failure#LOCKED}
     */
    record Lock(Bytes transaction, Dot attempt, boolean waits) implements Repeatable {}

    /**
     * Drops the lock with this dot, if the key still has it.
     *
     * @param content is then written under the same dot; null to write nothing
     */
    record Release(Dot lock, @Nullable Content content) implements Repeatable {}

    /**
     * A strong key keeps its changes until the bucket's change stream has published them. This drops them up to
     * {@code last}. If that is null, the outcome shows the oldest ones instead: see
     * {@link dev.gramme.protocol.core.history.UnsentChanges}.
     *
     * @param maxBytes of the changes to show, even if that leaves none; 0 for a default size
     */
    record Trim(@Nullable Dot last, int maxBytes) implements Repeatable {
        /** Names no change, and so only makes the key forget its old results, and the changes of an earlier stream. */
        public static final Trim OLD_RESULTS = new Trim(Register.NEVER_WRITTEN);

        public Trim(@Nullable Dot last) {
            this(last, 0);
        }
    }
}

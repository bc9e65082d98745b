package dev.gramme.protocol.replica;

import dev.gramme.model.request.BucketPage;
import dev.gramme.model.request.KeyPage;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.replica.OwnedStates;
import dev.gramme.protocol.message.Message;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The storage engine as the protocol sees it: the state of each key that this node owns. Calls may wait for the disk.
 * Only a partition's data loop calls the store for it, but any thread may call {@link #readUncached}, {@link #fetch},
 * {@link #hasFile}, {@link #generation} and the methods that return pages.
 *
 * <p>The interface only reads. To write, a loop hands a {@code Mutation} to the runtime, which makes it visible here
 * before the loop's next event, and reports with a later {@code Persisted} event that it is durable.
 */
public interface ReplicaStore {
    /**
     * @return the key's state; {@link VersionSet#EMPTY} if the store knows nothing of the key
     * @throws StoreBrokenException if the partition's store can't be read or a state fails its checksum
     */
    VersionSet read(int partition, Key key);

    /** Returns the digest of the key's state, if possible without reading its values; 0 if there is no state. */
    long digest(int partition, Key key);

    /** Returns {@link StateDigest#of} the state. A store may know it, if it has just read this state. */
    long digestOf(int partition, VersionSet state);

    /**
     * Whether {@link #read} surely returns this key's state without waiting for the disk, for the rest of this event.
     */
    boolean isInMemory(int partition, Key key);

    /** Like {@link #read}, but neither uses nor fills the loop's cache. */
    VersionSet readUncached(int partition, Key key);

    /**
     * Whether some of the partition may be on the disk alone. If not, its loop reads it without the help of other
     * threads.
     */
    boolean hasFile(int partition);

    /** A number that changes when the partition is dropped or loses data. */
    int generation(int partition);

    /**
     * A state that another thread has read for the loop.
     *
     * @param keep puts it into the cache. The loop runs this, unless it has changed the key since it asked for the
     *     state
     */
    record Fetched(int sizeBytes, Runnable keep) {}

    /**
     * Reads a key's state for the cache.
     *
     * @param generation of the partition when the loop asked; the state is not kept in a later one
     * @return null if the state is larger than {@code maxBytes}, and would have to be read from the disk
     * @throws StoreBrokenException as {@link #read}
     */
    @Nullable
    Fetched fetch(int partition, int generation, Key key, int maxBytes);

    /** Reads small states in key order, on any thread. The loop runs the result, as {@link Candidates#keep}. */
    Runnable fetchAll(int partition, List<Key> keys);

    /**
     * The smallest size that counts for an entry of a page. Each key is looked up and merged within one event, while
     * clients wait for the loop. So a page of 256 KiB has at most 256 keys, not thousands.
     */
    int LEAST_ENTRY_BYTES = 1 << 10;

    /** @param complete whether no wanted key follows the last one */
    record Page(List<Entry> entries, boolean complete) {
        /** Returns the page in the form in which other nodes and backups receive it. */
        public OwnedStates.Page withDigests(boolean withStates) {
            List<Message.KeyState> records = new ArrayList<>(entries.size());
            for (Entry entry : entries) {
                VersionSet state = withStates ? entry.state : VersionSet.EMPTY;
                records.add(new Message.KeyState(entry.key, StateDigest.of(entry.state), state));
            }
            return new OwnedStates.Page(records, complete);
        }
    }

    record Entry(Key key, VersionSet state) {}

    /**
     * Returns the keys of {@code partition} between {@code after} and {@code until}, in key order, with their states.
     *
     * @param after null for the first page
     * @param until null for the end of the partition
     * @param maxBytes about how many bytes of states to return; at least one key if there is any
     * @param minEntryBytes each entry counts as at least this much
     * @throws StoreBrokenException if the partition's store can't be read
     */
    Page scan(int partition, @Nullable Key after, @Nullable Key until, int maxBytes, int minEntryBytes);

    /**
     * As above, to the end of the partition, for entries that are merged afterwards: each counts as at least {@link
     * #LEAST_ENTRY_BYTES}.
     */
    default Page scan(int partition, @Nullable Key after, int maxBytes) {
        return scan(partition, after, null, maxBytes, LEAST_ENTRY_BYTES);
    }

    /** As {@link #scan}, but returns only the digests, which a store may know without reading the states. */
    OwnedStates.Page scanDigests(int partition, @Nullable Key after, @Nullable Key until, int maxBytes);

    /** As {@link #scan}, but may leave out records. */
    Page scanPlain(int partition, @Nullable Key after, int maxBytes);

    /** As {@link #scan}, but returns only records, in the order of their names. */
    Page scanRecords(int partition, int partitions, @Nullable Key after, int maxBytes);

    /**
     * A page of a search that skips most keys. It may have keys that are not wanted, or none at all. Values that had
     * expired by the time of the search may come as stubs.
     *
     * @param last the key behind which the search continues; null at its end
     * @param keep for the loop to run: it caches those of the states that are still current
     */
    record Candidates(List<Entry> entries, @Nullable Key last, Runnable keep) {}

    /**
     * Looks for old tombstones. As {@link #scan}, but may leave out each key that had a live value at
     * {@code wallMillis}, or was written later.
     */
    Candidates purgeCandidates(int partition, @Nullable Key after, int maxBytes, int maxKeys, long wallMillis);

    /** Like {@link #purgeCandidates}, for the values that had expired by {@code wallMillis} and can become stubs. */
    Candidates expiredValues(int partition, @Nullable Key after, int maxBytes, int maxKeys, long wallMillis);

    /**
     * Looks for expired items of a DynamoDB table, whose time of expiry is in {@code attribute}. As {@link #list}
     * without states, but may leave out each item that is not due by {@code wallMillis}.
     */
    KeyPage expiryCandidates(int partition, KeyRange range, int maxKeys, String attribute, long wallMillis);

    /**
     * Returns a page of the keys of {@code partition} in this range, in its order. It holds at most {@code maxKeys},
     * and ends earlier if there was much to look at, for example many deleted keys.
     *
     * @param withStates whether the page has the states of its records
     * @param wallMillis now: values that have expired by then are left out
     * @throws StoreBrokenException if the partition's store can't be read
     */
    KeyPage list(int partition, KeyRange range, int maxKeys, boolean withStates, long wallMillis);

    /**
     * As {@link #list}, for the records of one key, and with little memory.
     *
     * @throws LargeStateException if the page needs a large state
     */
    KeyPage listSmall(int partition, KeyRange range, int maxKeys, boolean withStates, long wallMillis);

    /**
     * Estimates what {@code partition} holds of each bucket, for some buckets that follow {@code after}.
     *
     * @param after empty for the first page
     * @throws StoreBrokenException if the partition's store can't be read
     */
    BucketPage buckets(int partition, String after);

    /** Whether the store keeps anything of {@code partition}. May return true although all keys are gone. */
    boolean holds(int partition);

    /**
     * The fence of the last visible {@link dev.gramme.protocol.core.Mutation.Purge} of {@code partition}; NONE if there
     * is none, or none since the partition was dropped. Never waits for the disk.
     */
    PurgeFence purgedFence(int partition);

    /**
     * The highest fence of a visible {@link dev.gramme.protocol.core.Mutation.PromiseFence}; NONE if there is none. It
     * stays when the partition is dropped. Never waits for the disk.
     */
    PurgeFence promisedFence(int partition);

    /**
     * The highest promised fence, apart from those of internal purges, which remove nothing that a client wrote. A
     * backup from before it is too old to restore.
     */
    PurgeFence restoreFence(int partition);

    UnreadableFiles unreadableFiles();

    FileTransferStore fileTransfers();

    /** Whether there is room for writes now. Ask before a write, because the log refuses none. */
    boolean isWritable();

    /** Whether there is also room for values of more than {@link #SMALL_VALUE_BYTES}. */
    default boolean takesLargeValues() {
        return isWritable();
    }

    /** When the log's queue is nearly full, it keeps the rest of its room for values up to this size. */
    int SMALL_VALUE_BYTES = 16 << 10;

    /** Whether the disk accepts writes that free space. A full one still does, from its {@link DiskReserve}. */
    boolean takesDeletes();
}

package dev.gramme.protocol.tombstone;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.message.KeyDigest;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The purge protocol's access to the rest of the node, for one data loop: to find the keys that may be purged, to check
 * that a promise holds, and to quarantine a partition after a missed purge.
 */
public interface PurgeStore {
    /**
     * A page of a partition.
     *
     * @param keys keys that may be purged, with the digests of their states
     * @param latestMillis the latest time at which one of their versions was written, by the writer's clock; not later
     *     than now
     * @param isInternal whether no client wrote any of the keys
     * @param last the last key of the page, after which the next one begins; null if this was the last page
     */
    record Page(
            List<KeyDigest> keys,
            long latestMillis,
            boolean isInternal,
            @Nullable Key last) {}

    /**
     * Mutations that drop hints.
     *
     * @param mutations as many as fit into one log entry
     * @param complete whether these are all that must go
     */
    record HintDrops(List<Mutation> mutations, boolean complete) {}

    /** The fence of the last purge that this node carried out as an owner. It may not be on the disk yet. */
    PurgeFence purgedFence(int partition);

    /** The highest fence that this node has promised. It may not be on the disk yet. */
    PurgeFence promisedFence(int partition);

    /**
     * The highest promised fence, apart from those of purges that removed nothing that a client wrote. Backups with a
     * lower fence are refused.
     */
    PurgeFence restoreFence(int partition);

    /** Whether a request is still running that began under a lower fence. */
    boolean hasOlderRequests(int partition, PurgeFence fence);

    /** Whether this node keeps any hint of the partition. */
    boolean keepsHints(int partition);

    /** Whether this node holds data of the partition as an owner does, even if it no longer owns it. */
    boolean holds(int partition);

    /** Whether this node's replica of the partition is incomplete or damaged. */
    boolean isIncomplete(int partition);

    /** Whether this node has certainly lost data of the partition, and has yet to fetch it from the other owners. */
    boolean isRebuildingDamage(int partition);

    /** Whether the disk accepts purges and promises now, as a full one usually does. */
    boolean isWritable();

    /**
     * Reads a page of the partition in key order, and finds the keys that may be purged: those of which all versions
     * were deleted, or have expired, long enough ago.
     *
     * @param after null for the first page
     * @param maxBytes about how many bytes of states to read
     * @param maxKeys the most candidates to read
     * @param ageMillis how old a delete must be
     * @param then gets the page when its keys are in memory, at once or in a later event; null if the partition's store
     *     can't be read now
     */
    void purgeableKeys(
            int partition,
            @Nullable Key after,
            int maxBytes,
            int maxKeys,
            long ageMillis,
            EventContext event,
            Consumer<@Nullable Page> then);

    /** Brings the keys into memory as a batch, and runs {@code then} at once or in a later event. */
    default void load(int partition, List<KeyDigest> keys, EventContext event, Consumer<EventContext> then) {
        then.accept(event);
    }

    /** Whether the key may be purged, and has a state with this digest. */
    boolean isPurgeable(int partition, KeyDigest key, long wallMillis, long ageMillis);

    /** Whether the key's state is known to be on the disk. */
    boolean isDurable(Key key);

    /**
     * Prepares this node to quarantine what it holds as an owner. It marks the partition as incomplete on the disk,
     * before anything else is written, so that the emptied replica never counts for reads. It also gives the node a new
     * actor, so that no new dot covers a version that the node no longer has.
     *
     * @return false if the marker could not be written; then nothing has changed
     */
    boolean prepareQuarantine(int partition);

    /**
     * Whether the current event has written something that the store does not show yet. A promise or a quarantine
     * would then overlook a new hint, so both wait for a later event.
     */
    boolean hasUnappliedWrites();

    /**
     * Forgets the fences under which this node took its hints, because it is becoming a member. It then knows only that
     * they are not older than its promised fence. So if it has missed a purge, {@link #hintDrops} spares none of them
     * as being newer.
     */
    void forgetHintFences();

    /**
     * Returns the mutations that drop hints of the partition. Hints that point to this node's own replica are always
     * dropped. The node creates no more versions under an actor whose versions were in dropped hints.
     *
     * @param fence hints stay if they were taken in this boot under this fence or a higher one
     */
    HintDrops hintDrops(int partition, PurgeFence fence);
}

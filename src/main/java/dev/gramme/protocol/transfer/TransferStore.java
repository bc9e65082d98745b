package dev.gramme.protocol.transfer;

import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.replica.IncompletePartitions;
import dev.gramme.protocol.core.replica.OwnedStates;
import dev.gramme.protocol.core.replica.StateComparison;
import dev.gramme.protocol.message.Message;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The storage through which partitions are copied to new owners, and dropped by former ones. It has the states that
 * this node holds as an owner or former owner. A null result means that the partition's store can't be read now.
 */
public interface TransferStore extends OwnedStates {
    /** Whether this node holds any data of the partition. */
    boolean holds(int partition);

    /**
     * Whether the disk takes the hints by which this node hands a partition to its owners before it drops it. A full
     * disk usually does, as it takes deletes. Otherwise a full node could never drop the data and get its space back.
     */
    default boolean takesHandoffs() {
        return isWritable();
    }

    /**
     * Whether comparing the partition's Merkle leaves costs less than comparing its keys. A request then carries the
     * hashes of all 4,096 leaves, so that the source can skip the equal ones.
     */
    default boolean isLarge(int partition) {
        return false;
    }

    /** The partitions of which this node may have lost data. */
    IncompletePartitions incompletePartitions();

    /** Compares another node's digests with the states here, to find the keys that this node must fetch. */
    @Nullable
    StateComparison compare(int partition, List<Message.KeyState> offers);

    /**
     * Stores a hint for every owner of each of these keys. Returns false if a store can't be read; then nothing was
     * done.
     *
     * @param fence a fence that the states are known not to predate. Owners that have purged under a higher one refuse
     *     the hints, which could bring deleted values back
     */
    boolean storeHints(List<Message.KeyState> entries, PurgeFence fence, EventContext event);
}

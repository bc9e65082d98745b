package dev.gramme.protocol.core;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.message.Message;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Port: the states that this node holds as an owner. A null result means that the partition's store can't be read now.
 */
public interface OwnedStates {
    /** @param complete whether no wanted key follows the last one */
    record Page(List<Message.KeyState> entries, boolean complete) {}

    /**
     * Returns the keys between {@code after} and {@code until}, in key order, with their states: about {@code
     * maxBytes}, and at least one key if there is any.
     *
     * @param after null for the beginning of the partition
     * @param until null for its end
     */
    @Nullable
    Page page(int partition, @Nullable Key after, @Nullable Key until, int maxBytes);

    /** Returns the key's state; empty if this node knows nothing of the key. */
    @Nullable
    VersionSet ownState(int partition, Key key);

    /**
     * Merges these states into those of this node. Returns the tokens of the writes to wait for; none if all states are
     * durable already.
     */
    @Nullable
    List<Long> merge(int partition, List<Message.KeyState> entries, ClusterState clusterState, Now now, Effects out);

    /** Whether the disk accepts writes now. */
    boolean isWritable();
}

package dev.gramme.protocol.replica;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Says in which role this node stores a client's write that it coordinates: as one of the key's owners (its N
 * replicas), or as a hint for an owner if it is none itself.
 *
 * @param hintFor null if this node owns the key, else the owner for which it stores the write as a hint
 * @param unserved further owners for which this node keeps a hint, because they are not asked now and no other node
 *     stands in for them
 */
record WriteTarget(int partition, Key key, @Nullable NodeId hintFor, List<NodeId> unserved) {
    boolean isOwned() {
        return hintFor == null;
    }
}

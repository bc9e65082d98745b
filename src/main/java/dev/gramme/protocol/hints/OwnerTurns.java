package dev.gramme.protocol.hints;

import dev.gramme.model.ring.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A round robin over the owners for which this node keeps hints. Background work is throttled, and may allow only one
 * batch of hints in each tick of the timer. Without the rotation, the first owner would get every one.
 */
final class OwnerTurns {
    private @Nullable NodeId last;

    /** Returns the owners in the order in which they are served now, beginning after the one that was served last. */
    List<NodeId> order(Collection<NodeId> owners) {
        List<NodeId> order = new ArrayList<>(owners);
        // If the last owner has no hints left, or there was none, its index is -1 and the order stays.
        Collections.rotate(order, -(order.indexOf(last) + 1));
        return order;
    }

    /** Notes that this owner was served, so that it comes last next time. */
    void took(NodeId owner) {
        last = owner;
    }
}

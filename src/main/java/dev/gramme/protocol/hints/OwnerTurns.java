package dev.gramme.protocol.hints;

import dev.gramme.model.ring.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A round robin over the owners for which this node keeps hints. The budget for background work may allow only one
 * batch in a tick; without this, the first owner would get every one.
 */
final class OwnerTurns {
    private @Nullable NodeId last;

    /** Returns the owners in the order in which they may work now: those behind the last one come first. */
    List<NodeId> order(Collection<NodeId> owners) {
        List<NodeId> order = new ArrayList<>(owners);
        Collections.rotate(order, -(order.indexOf(last) + 1));
        return order;
    }

    /** This owner has used up a slice. */
    void took(NodeId owner) {
        last = owner;
    }
}

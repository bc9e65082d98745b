package dev.gramme.protocol.hints;

import dev.gramme.model.ring.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Lets owners take turns when there is not enough background work for all of them. */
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

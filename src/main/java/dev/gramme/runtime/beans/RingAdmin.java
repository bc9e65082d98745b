package dev.gramme.runtime.beans;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.protocol.node.admin.ClusterCommand;
import dev.gramme.protocol.node.admin.ClusterCommandOutcome;
import dev.gramme.protocol.node.admin.ClusterSnapshot;
import io.smallrye.mutiny.Uni;

/** Shows the ring and its members as this node knows them, and changes the ring. */
public interface RingAdmin {
    /** The topology, and which members are up. */
    ClusterView view();

    /** The members with their progress in a transition, and the state of the ring. */
    ClusterSnapshot cluster();

    /** Carries out an operator's command on the ring. If the command is refused, the reply says why and what to do. */
    Uni<ClusterCommandOutcome> administer(ClusterCommand command);
}

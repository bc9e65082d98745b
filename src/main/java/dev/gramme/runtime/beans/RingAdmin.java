package dev.gramme.runtime.beans;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.protocol.controlplane.admin.ClusterCommand;
import dev.gramme.protocol.controlplane.admin.ClusterCommandOutcome;
import dev.gramme.protocol.controlplane.admin.ClusterSnapshot;
import dev.gramme.protocol.controlplane.admin.SiteStatus;
import io.smallrye.mutiny.Uni;
import java.util.List;

/** Shows the ring and its members as this node knows them, and changes the ring. */
public interface RingAdmin {
    /** The current ring, the next one during a transition, and which members are up. */
    ClusterView view();

    /** The members with their progress in a transition, and the state of the ring. */
    ClusterSnapshot cluster();

    /** The sites as this node sees them, in order of name; empty unless the cluster's zones are sites. */
    List<SiteStatus> sites();

    /** Carries out an operator's command on the ring. If the command is refused, the reply says why and what to do. */
    Uni<ClusterCommandOutcome> administer(ClusterCommand command);
}

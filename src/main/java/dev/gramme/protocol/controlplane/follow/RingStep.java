package dev.gramme.protocol.controlplane.follow;

import dev.gramme.model.ring.RingMember;
import dev.gramme.protocol.controlplane.admin.ClusterCommand;
import java.util.List;

/**
 * A node's next step towards a ring that has exactly the pods that its Kubernetes StatefulSet asks for. With
 * {@code --follow}, each node asks {@link ResizeRules} for this about once a second, so that scaling needs no operator.
 */
public sealed interface RingStep {
    RingStep NONE = new None();

    /** The ring matches, is about to, or it is another node's turn. */
    record None() implements RingStep {}

    /** @param reason what is in the way, and what an operator can do */
    record Blocked(String reason) implements RingStep {}

    /** Create the first ring. */
    record Create(List<RingMember> members, int replicas) implements RingStep {}

    /** Start these joins, leaves and changes of zones and of N, as if an operator had committed them. */
    record Commit(ClusterCommand.Follow command) implements RingStep {}

    /**
     * Withdraw the change in progress, because it adds pods that are no longer wanted. The set was scaled down again
     * while they were joining. They would only have to leave again, and if one has stopped already, the change would
     * never end.
     */
    record Withdraw(ClusterCommand.Withdraw command) implements RingStep {}
}

package dev.gramme.protocol.controlplane.admin;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.RemovalAdvice;
import dev.gramme.model.ring.Topology;
import java.util.function.Predicate;

/**
 * Writes the advice at the end of a refusal or warning about a member that is away: start it or, if
 * {@link RemovalAdvice} allows that, remove or replace it.
 */
record Remedies(Topology topology, Predicate<NodeId> isDown) {
    String startOrRemove(NodeId member) {
        return "start " + member + RemovalAdvice.after(member, topology, isDown);
    }

    /** A replacement waits for any other member that is down, so it is advised only if there is none. */
    String startOrReplace(NodeId member, String successor) {
        boolean isAlone =
                topology.requiredMembers().stream().noneMatch(other -> !other.equals(member) && isDown.test(other));
        return isAlone && mayGoOnWithout(member)
                ? "start " + member
                        + ". If it is permanently gone, and not merely cut off, run `gramme cluster replace " + member
                        + " " + successor + "` and `gramme cluster commit`"
                : startOrRemove(member);
    }

    /**
     * Whether to advise evicting or replacing the member. A node that reaches no majority may itself be cut off, and
     * would advise giving up a healthy member that still serves clients.
     */
    boolean mayGoOnWithout(NodeId member) {
        return isDown.test(member) && RemovalAdvice.reachesMajority(topology, isDown);
    }
}

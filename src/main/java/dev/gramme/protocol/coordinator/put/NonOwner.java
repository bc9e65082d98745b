package dev.gramme.protocol.coordinator.put;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topology;
import dev.gramme.protocol.coordinator.put.WriteAttempt.State;
import java.util.List;

/**
 * Interprets the answer "I do not own this key" to a put. Members go through a ring change at different times, so a
 * node that the coordinator takes for an owner can say this for three reasons:
 *
 * <ul>
 *   <li>It is ahead: an old owner that has completed the change. It needs no replica ({@link State#FORMER_OWNER}).
 *   <li>It is behind: a new owner that has not heard of the change. The put asks again ({@link State#NOT_YET}).
 *   <li>Anything else, such as a lost disk, is a refusal ({@link State#REFUSED}).
 * </ul>
 *
 * <p>During a change, each node first reads from the old owners, and switches to the new ones ({@code readRing})
 * shortly before the change is complete.
 */
final class NonOwner {
    private NonOwner() {}

    /**
     * Returns the new state of {@code attempt}, the put's request to the node that gave this answer.
     *
     * @param quorums the sets of owners that the put counts: the old and the new one, or only one
     * @param topology the rings as the coordinator knows them now
     */
    static State resultOf(WriteAttempt attempt, List<List<NodeId>> quorums, Topology topology, int partition) {
        NodeId node = attempt.node;
        boolean isOnlyOldOwner = quorums.size() == 2
                && quorums.getFirst().contains(node)
                && !quorums.getLast().contains(node);
        if (isOnlyOldOwner) {
            // Until this node reads from the new owners, the change can still be withdrawn, so the other node can't
            // have completed it. It has merely lost its disk. A refused hint was for another owner, whose place it
            // can't fill.
            boolean hasEnded = topology.readRing().owners(partition).equals(quorums.getLast());
            return hasEnded && !attempt.isHint ? State.FORMER_OWNER : State.REFUSED;
        }
        Ring target = topology.target();
        if (target == null || !target.members().containsKey(node)) {
            return State.REFUSED;
        }
        // The node gains this partition, or is joining the cluster and was asked as a fallback. Either way it has not
        // heard of the change yet, and will take the version in a moment. Giving up on it could leave the put short of
        // W.
        boolean isJoining = !topology.settled().members().containsKey(node);
        return topology.gains(node, partition) || isJoining ? State.NOT_YET : State.REFUSED;
    }
}

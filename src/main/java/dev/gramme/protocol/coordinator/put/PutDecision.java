package dev.gramme.protocol.coordinator.put;

import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Invariants;
import dev.gramme.protocol.coordinator.put.WriteAttempt.State;
import dev.gramme.protocol.core.replica.WriteResult;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides the outcome of a {@link PutOperation} from the state of its {@link WritePlan}. The coordinator has written
 * the version by then, so the put can no longer fail. It is one of:
 *
 * <ul>
 *   <li>Written: W {@linkplain Places places} are filled. Some puts that need only one place also wait for a
 *       {@link SecondReplica} on another disk.
 *   <li>Indeterminate: the deadline has passed, or every node that was asked has answered or is down. A node that
 *       refused or did not answer may have the version all the same.
 * </ul>
 *
 * <p>During a ring change, the old and the new owners are two sets that each need their own W.
 */
final class PutDecision {
    private final WritePlan plan;
    private final WriteResult.Written version;
    private final NodeId self;

    PutDecision(WritePlan plan, WriteResult.Written version, NodeId self) {
        this.plan = plan;
        this.version = version;
        this.self = self;
    }

    /** The outcome while there is time left; null if the put is undecided. */
    @Nullable
    PutOutcome outcome(ClusterView view) {
        if (plan.isWritten() && !plan.awaitsSecondReplica(view)) {
            return written();
        }
        return isAnyAnswerPossible(view) ? null : indeterminate();
    }

    /**
     * Whether an attempt that can decide the put is unfinished at a node that may still answer. While the ring changes,
     * the put even waits for a node that is down. It may be an old owner that has completed the change and left, and
     * the put can succeed without it as soon as this node has completed the change too.
     */
    private boolean isAnyAnswerPossible(ClusterView view) {
        for (WriteAttempt attempt : plan.attempts()) {
            if (!attempt.isOver()
                    && plan.mayCount(attempt.node)
                    && (attempt.node.equals(self) || plan.quorums().size() > 1 || view.mayAnswer(attempt.node))) {
                return true;
            }
        }
        return false;
    }

    private PutOutcome written() {
        int hints = 0;
        int formerOwners = 0;
        for (WriteAttempt attempt : plan.attempts()) {
            // The put does not wait for a hint that W does not need, so one at this node may still be on its way to the
            // disk. It is counted all the same: this number is only reported, and decides nothing.
            boolean isKept = attempt.node.equals(self) ? attempt.isReliedOn() : attempt.hasSucceeded();
            hints += attempt.isHint && isKept ? 1 : 0;
            // An old owner that has completed the ring change fills its place without storing a replica.
            formerOwners += attempt.state == State.FORMER_OWNER ? 1 : 0;
        }
        int replicas = plan.replicas();
        Invariants.check(replicas + formerOwners >= plan.needed(), "an acknowledged put is on W distinct nodes");
        return new PutOutcome.Written(
                version.dot(),
                version.time(),
                version.context(),
                self,
                replicas,
                hints,
                version.siblings(),
                version.expiresMillis());
    }

    /** The outcome of a put that waits no longer, although it lacks filled places or its second replica. */
    PutOutcome indeterminate() {
        List<NodeId> silent = plan.attempts().stream()
                .filter(attempt -> attempt.isInFlight() && !attempt.node.equals(self))
                .map(attempt -> attempt.node)
                .distinct()
                .toList();
        Places lagging = plan.leastFilled();
        // If enough places are filled, the second replica is missing.
        int needed = plan.isWritten() ? 2 : lagging.needed;
        String detail = "stored by " + lagging.filled() + " of " + needed
                + (plan.quorums().size() > 1 ? " of the old or of the new owners" : " nodes")
                + (silent.isEmpty() ? "" : ", no answer from " + silent)
                + "; retry with the same idempotency key";
        return new PutOutcome.Indeterminate(lagging.filled(), needed, detail);
    }
}

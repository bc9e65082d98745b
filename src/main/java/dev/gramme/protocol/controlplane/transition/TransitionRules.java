package dev.gramme.protocol.controlplane.transition;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Topology;
import dev.gramme.protocol.message.cluster.TransitionProgress;
import java.util.Collection;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The rules by which a member moves from the settled ring to a proposal without a leader. Each member gossips its
 * phase, and goes on only when all members that the proposal needs have reached the same one. It needs those of both
 * rings, except for dead ones that it <em>excludes</em>. The phases are PREPARED (writes go to old and new owners),
 * RECEIVED (the gained partitions are copied), LOCKED (the member keeps this proposal) and READY (reads use the new
 * owners).
 *
 * <p>Two operators may commit <em>rival</em> proposals. The higher one wins if members may still leave the lower one
 * ({@link #mayAbandon}). Members must never read from the new owners of both, which rests on three details:
 *
 * <ul>
 *   <li>Only a member that proposal P needs can show, by switching to a rival, that P will never complete. A member
 *       that P excludes, or that only the rival adds to the ring, never had a lock to give up.
 *   <li>A phase counts only under exactly the same {@link Proposal.Id}, exclusions included. So a member that completes
 *       a change without a dead member knows that the others do not wait for that member either.
 *   <li>A member that has seen all others LOCKED never leaves, whatever it receives.
 * </ul>
 */
public class TransitionRules {
    public static final TransitionRules UNANIMITY = new TransitionRules();

    /** The next step of a member. */
    enum Step {
        WAIT,
        /** Its phase becomes PREPARED. */
        PREPARE,
        /** It begins to copy the partitions that it gains. */
        PULL,
        /** Its phase becomes RECEIVED. */
        RECEIVE,
        /** Its phase becomes LOCKED. */
        LOCK,
        /** It reads from the new owners. */
        READ,
        /** Its phase becomes READY. */
        CONFIRM,
        /** The new ring becomes the settled one. */
        SETTLE
    }

    /**
     * The work that this member has finished.
     *
     * @param caughtUp it has answered all requests that it began before it last changed which owners it writes to or
     *     reads from
     * @param receivedAll it has stored all partitions that it gains
     */
    record Work(boolean caughtUp, boolean receivedAll) {}

    /**
     * Returns the next step. A member leaves a phase only when all needed members have reached it.
     *
     * @param isTransferring it has begun to copy partitions
     * @param isReadingNew it reads from the new owners, though some reads may still wait for the old ones
     * @param leastPhase the lowest phase of all needed members, this one included; null if one has published none
     */
    Step next(
            @Nullable Phase phase,
            boolean isTransferring,
            boolean isReadingNew,
            Work work,
            @Nullable Phase leastPhase) {
        if (phase == null) {
            return work.caughtUp() ? Step.PREPARE : Step.WAIT;
        }
        if (leastPhase == null || !leastPhase.isAtLeast(phase)) {
            return Step.WAIT;
        }
        return switch (phase) {
            case PREPARED -> {
                if (!isTransferring) {
                    yield Step.PULL;
                }
                yield work.receivedAll() ? Step.RECEIVE : Step.WAIT;
            }
            case RECEIVED -> Step.LOCK;
            case LOCKED -> {
                if (!isReadingNew) {
                    yield Step.READ;
                }
                yield work.caughtUp() ? Step.CONFIRM : Step.WAIT;
            }
            case READY -> Step.SETTLE;
        };
    }

    /**
     * The lowest phase that the required members have published for exactly this proposal; null if one has published
     * none.
     */
    @Nullable
    Phase leastPhase(
            Proposal proposal, Collection<NodeId> needed, SortedMap<NodeId, TransitionProgress> progressOfAll) {
        Phase least = Phase.READY;
        for (NodeId node : needed) {
            TransitionProgress progress = progressOfAll.getOrDefault(node, TransitionProgress.NONE);
            Phase phase = progress.phase();
            if (phase == null
                    || progress.settled() != proposal.base()
                    || !proposal.id().equals(progress.proposal())) {
                return null;
            }
            least = phase.isAtLeast(least) ? least : phase;
        }
        return least;
    }

    /**
     * Whether this member may leave {@code proposal}, which it uses, for {@code higher}.
     *
     * <p>Before it is LOCKED it always may, and once it reads from the new owners it never may. In between it may only
     * if a required member has switched to a higher proposal, so that this one can no longer complete. Members publish
     * only ids, and another id with the same number may just have further exclusions. So it counts only if it is that
     * of {@code higher}.
     *
     * @param isLocked it is LOCKED, or may have been before it lost its disk
     */
    boolean mayAbandon(
            Topology topology,
            Proposal proposal,
            Proposal higher,
            boolean isLocked,
            SortedMap<NodeId, TransitionProgress> progressOfAll) {
        if (!isLocked) {
            return true;
        }
        if (topology.phase() == Phase.READY) {
            return false;
        }
        for (NodeId node : topology.requiredMembers()) {
            TransitionProgress progress = progressOfAll.getOrDefault(node, TransitionProgress.NONE);
            Proposal.Id theirs = progress.proposal();
            if (theirs != null
                    && progress.settled() == proposal.base()
                    && (theirs.hasHigherNumber(proposal.id()) || theirs.equals(higher.id()))) {
                return true;
            }
        }
        return false;
    }
}

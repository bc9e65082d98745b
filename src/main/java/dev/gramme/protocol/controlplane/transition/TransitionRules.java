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
 *   <li>A member that has seen all others LOCKED leaves only after two of them have, which takes a lost disk.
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
        // This member has seen all others LOCKED. One may have forgotten that since, and needs to see it READY.
        if (phase == Phase.LOCKED && isReadingNew) {
            return work.caughtUp() ? Step.CONFIRM : Step.WAIT;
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
            case LOCKED -> Step.READ;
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
     * <p>Before it is LOCKED it always may. Then it may only if a required member has switched to a higher proposal, so
     * that this one can no longer complete. Once it reads from the new owners, all were LOCKED, so a member that has
     * switched has lost its lock with its disk, and the change may have settled elsewhere. But a second one has
     * followed before it was READY, which shows that nobody has settled it.
     *
     * <p>Members publish only ids, and another id with the same number may just have further exclusions. So it counts
     * only if it is that of {@code higher}.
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
        long switched = topology.requiredMembers().stream()
                .map(node -> progressOfAll.getOrDefault(node, TransitionProgress.NONE))
                .filter(progress -> progress.settled() == proposal.base()
                        && progress.proposal() instanceof Proposal.Id theirs
                        && (theirs.hasHigherNumber(proposal.id()) || theirs.equals(higher.id())))
                .count();
        return switched >= (topology.phase() == Phase.READY ? 2 : 1);
    }
}

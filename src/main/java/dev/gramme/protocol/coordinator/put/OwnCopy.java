package dev.gramme.protocol.coordinator.put;

import dev.gramme.model.ring.FilledPlaces;
import dev.gramme.model.ring.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The copy that the coordinator of a put keeps itself, and the owners whose places it fills ({@link FilledPlaces}): its
 * own, or that of an owner for which it is a fallback, and while the ring changes perhaps one of each.
 */
final class OwnCopy {
    private WriteAttempt.State state = WriteAttempt.State.WAITING;
    private List<NodeId> places;
    /** A further owner whose place the copy fills once the hint for it is durable. */
    private @Nullable NodeId furtherOwner;

    private boolean isHintAwaited;

    /** @param places that the plan gives to the copy; none if all owners can be reached and this node is no owner */
    OwnCopy(List<NodeId> places) {
        this.places = places;
    }

    List<NodeId> places() {
        return places;
    }

    boolean isStored() {
        return state == WriteAttempt.State.STORED;
    }

    boolean isRefused() {
        return state == WriteAttempt.State.REFUSED;
    }

    /** Whether the log has still to answer for the version. */
    boolean isAwaited() {
        return state == WriteAttempt.State.WAITING;
    }

    boolean isHintAwaited() {
        return isHintAwaited;
    }

    void ended(boolean isDurable) {
        state = isDurable ? WriteAttempt.State.STORED : WriteAttempt.State.REFUSED;
    }

    /** Fills the place of an owner that failed. Returns false if the copy fills one already. */
    boolean standInFor(NodeId owner) {
        if (!places.isEmpty() || furtherOwner != null) {
            return false;
        }
        places = List.of(owner);
        return true;
    }

    /**
     * Fills the place of {@code owner} too, once the hint for it is durable. Returns false if one copy can't do both.
     */
    boolean alsoStandInFor(NodeId owner, List<List<NodeId>> quorums) {
        if (furtherOwner != null || !FilledPlaces.canAlsoFill(quorums, places, owner)) {
            return false;
        }
        furtherOwner = owner;
        isHintAwaited = true;
        return true;
    }

    /** The log has answered for the hint. Returns the owner that it is for; null if no place depends on it. */
    @Nullable
    NodeId hintEnded() {
        isHintAwaited = false;
        return furtherOwner;
    }
}

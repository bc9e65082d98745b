package dev.gramme.protocol.coordinator.put;

import dev.gramme.model.ring.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The places of one put whose owners have failed, and for which no fallback is left. While the ring changes, a copy on
 * an owner of one ring can also fill such a place of the other ({@link dev.gramme.model.ring.FilledPlaces}). An owner
 * of both rings has a place in each, and each needs a copy of its own.
 */
final class OpenPlaces {
    /** {@code copy} fills a place of {@code owner} once its node keeps a hint for that owner. */
    record Share(WriteAttempt copy, NodeId owner) {}

    private record Place(NodeId owner, List<NodeId> set) {}

    private final List<Place> places = new ArrayList<>(0);

    /** Opens the place of {@code owner} in a set of owners, if it has one there. */
    void open(NodeId owner, List<NodeId> set) {
        if (set.contains(owner)) {
            places.add(new Place(owner, set));
        }
    }

    /** Gives an open place to a stored copy that can fill it; null if there is no such pair. */
    @Nullable
    Share share(WriteAttempts attempts) {
        for (int i = 0; i < places.size(); i++) {
            Place place = places.get(i);
            WriteAttempt copy = attempts.copyThatCanAlsoFill(place.owner(), place.set());
            if (copy != null) {
                places.remove(i);
                copy.keepsHintToo = true;
                return new Share(copy, place.owner());
            }
        }
        return null;
    }
}

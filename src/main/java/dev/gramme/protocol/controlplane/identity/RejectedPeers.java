package dev.gramme.protocol.controlplane.identity;

import dev.gramme.model.ring.NodeId;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;

/**
 * The nodes that this one refuses, or is refused by, because their data directories do not belong together.
 *
 * @param reasons by node, for operators
 * @param isShutOut whether this node seems to be the one that does not belong: it refuses a member of its ring or is
 *     refused by one, and no majority has admitted it; or it has founded its cluster a second time. It then ignores
 *     nodes without a ring, which would adopt its own
 */
public record RejectedPeers(SortedMap<NodeId, String> reasons, boolean isShutOut) {

    public static final RejectedPeers NONE = new RejectedPeers(Collections.emptySortedMap(), /* isShutOut= */ false);

    /** Returns the cause and the remedy in one line. */
    public Optional<String> problem() {
        if (reasons.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of("data directories do not belong together: "
                + reasons.firstEntry().getValue() + ". This node exchanges no data with " + reasons.keySet()
                + ", and nothing was deleted. Check that every node has its own volume mounted. If a volume is a"
                + " leftover, stop its node, move its data directory aside, and start it again."
                + " If these are separate clusters, correct their seeds");
    }
}

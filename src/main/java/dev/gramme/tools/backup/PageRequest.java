package dev.gramme.tools.backup;

import dev.gramme.protocol.message.LeafRanges;
import java.util.BitSet;
import java.util.List;

/**
 * A request to a node's {@code /v1/backup} for one page of a partition. {@link PageClient} sends it alone or in a
 * batch.
 *
 * @param part the kind of page: {@code root} or {@code leaves} of the Merkle tree, {@code digests} or {@code states} of
 *     the keys, the states in a {@code snapshot}, or {@code hints}
 * @param leaves the ranges of Merkle leaves whose states are wanted; empty for all
 * @param after the position of the page in its partition; empty for the first one
 */
record PageRequest(int partition, String part, String leaves, String after) {
    static PageRequest of(int partition, String part) {
        return new PageRequest(partition, part, "", "");
    }

    static PageRequest ofStates(int partition, BitSet leaves) {
        return new PageRequest(partition, "states", LeafRanges.text(leaves), "");
    }

    static PageRequest ofSnapshot(int partition, BitSet leaves) {
        return new PageRequest(partition, "snapshot", LeafRanges.text(leaves), "");
    }

    PageRequest next(String position) {
        return new PageRequest(partition, part, leaves, position);
    }

    /** Whether the answer is short as a rule: anything but the states of a whole partition. */
    boolean isSmall() {
        return !leaves.isEmpty() || !List.of("states", "snapshot", "digests").contains(part);
    }

    /** The path of this request alone. */
    String path() {
        return "/v1/backup/" + partition + "?part=" + part + (leaves.isEmpty() ? "" : "&leaves=" + leaves)
                + (after.isEmpty() ? "" : "&after=" + after);
    }

    /** The parameter for this request in one for several pages. */
    String parameter() {
        return "page=" + partition + "/" + part + "/" + leaves + "/" + after;
    }
}

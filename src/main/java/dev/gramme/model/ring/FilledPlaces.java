package dev.gramme.model.ring;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The rule that says which owners' places a copy of a write fills.
 *
 * <p>Each owner of a key has one place, and a write needs W filled places. While the ring changes there are two sets of
 * owners, the old and the new one, and the write needs W places of each. A copy names the owners that it serves, in an
 * order: its own node first if that is an owner, then the one for which it keeps a hint. <b>In each set it fills the
 * place of the first of them that belongs to the set</b>, and no other. So W places of a set are always W nodes.
 *
 * <p>Example: N is 3 and W is 2. n4 joins and takes the place of n1, while n1 and n2 are down. Only n3 and n4 are left:
 *
 * <pre>
 *   copy                                      old owners n1 n2 n3    new owners n4 n2 n3
 *   n3, an owner by both rings                place of n3            place of n3
 *   n4, an owner by the new ring only,
 *       with a hint for n2: [n4, n2]          place of n2            place of n4
 * </pre>
 *
 * <p>Each set has two filled places, so the write succeeds. Without the hint the copy of n4 would fill none of the old
 * set, and no other node could.
 */
public final class FilledPlaces {
    private FilledPlaces() {}

    /**
     * Returns the owner whose place a copy fills; null if it fills none.
     *
     * @param served the owners that the copy serves, in their order
     */
    public static @Nullable NodeId in(List<NodeId> set, List<NodeId> served) {
        for (NodeId owner : served) {
            if (set.contains(owner)) {
                return owner;
            }
        }
        return null;
    }

    /** Whether a copy would also fill the place of {@code owner} if it kept a hint for it. */
    public static boolean canAlsoFill(List<List<NodeId>> sets, List<NodeId> served, NodeId owner) {
        for (List<NodeId> set : sets) {
            if (set.contains(owner) && in(set, served) == null) {
                return true;
            }
        }
        return false;
    }
}

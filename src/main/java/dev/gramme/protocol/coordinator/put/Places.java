package dev.gramme.protocol.coordinator.put;

import dev.gramme.model.ring.NodeId;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Counts a sloppy write quorum. Each of a key's N owners has one <i>place</i>, which its own replica or a fallback's
 * hint can fill, and a put needs W filled places. A place is <i>held</i> by a {@link WriteAttempt}, a request to one
 * node to store a replica, that has succeeded or is expected to, <i>filled</i> once that attempt has succeeded, and
 * otherwise <i>open</i>.
 *
 * <p>An owner can hold only its own place, and has the first claim to it. Any other node can hold one place, with a
 * hint for its owner. So W filled places are W nodes now, and W owners when the hints are delivered.
 *
 * <p>While the ring changes there are two sets, and a node may hold a place in each. In this example W is 2, n4 joins
 * and replaces n1, and n1 and n2 are down:
 *
 * <pre>
 *   attempt              old owners n1 n2 n3    new owners n4 n2 n3
 *   n3 for itself        place of n3            place of n3
 *   n4 for itself                               place of n4
 *   n4, a hint for n2    place of n2
 * </pre>
 */
final class Places {
    final List<NodeId> owners;
    /** How many places must be filled. */
    final int needed;

    private final @Nullable WriteAttempt[] holders;

    Places(List<NodeId> owners, int needed) {
        this.owners = owners;
        this.needed = needed;
        this.holders = new WriteAttempt[owners.size()];
    }

    /** Recomputes which attempt holds which place. In a strict quorum no hint holds one. */
    void assign(List<WriteAttempt> attempts, boolean isStrict) {
        Arrays.fill(holders, null);
        // The owners go first, so that a hint takes only a place that is left. An owner of the other set has none here.
        for (int i = 0; i < attempts.size(); i++) {
            WriteAttempt attempt = attempts.get(i);
            int place = attempt.isHint || !attempt.isReliedOn() ? -1 : owners.indexOf(attempt.owner);
            if (place >= 0) {
                holders[place] = attempt;
            }
        }
        for (int i = 0; i < attempts.size(); i++) {
            WriteAttempt attempt = attempts.get(i);
            if (attempt.isHint && !isStrict && attempt.isReliedOn() && canTake(attempt.node, attempt.owner)) {
                holders[owners.indexOf(attempt.owner)] = attempt;
            }
        }
    }

    /** Whether {@code node} would hold the place of {@code owner} if it kept a hint for it. */
    boolean canTake(NodeId node, NodeId owner) {
        int place = owners.indexOf(owner);
        return place >= 0 && holders[place] == null && !owners.contains(node) && holderAt(node) == null;
    }

    /** Returns the attempt with which {@code node} holds a place; null if it holds none. */
    @Nullable
    WriteAttempt holderAt(NodeId node) {
        for (WriteAttempt holder : holders) {
            if (holder != null && holder.node.equals(node)) {
                return holder;
            }
        }
        return null;
    }

    boolean isAnyOpen() {
        return held() < holders.length;
    }

    int held() {
        int held = 0;
        for (WriteAttempt holder : holders) {
            held += holder == null ? 0 : 1;
        }
        return held;
    }

    int filled() {
        int filled = 0;
        for (WriteAttempt holder : holders) {
            filled += holder != null && holder.hasSucceeded() ? 1 : 0;
        }
        return filled;
    }
}

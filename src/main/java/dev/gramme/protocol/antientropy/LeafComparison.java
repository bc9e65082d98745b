package dev.gramme.protocol.antientropy;

import dev.gramme.model.ring.Key;
import dev.gramme.protocol.message.KeyDigest;
import dev.gramme.protocol.message.Message;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The comparison of one leaf of a Merkle tree at this node and at a peer. Each side lists the leaf's keys with the
 * digests of their states. A list may be cut short, and then the comparison stops at the last key that both lists
 * cover. The keys are in order, so a key that one side lacks shows at once.
 *
 * @param differing keys that the peer holds in another state than this node, or that only the peer holds
 * @param missingThere keys that only this node holds
 * @param compared the number of compared keys
 * @param until the last compared key if more may follow; null if the leaf is finished
 */
record LeafComparison(
        List<Differing> differing,
        List<Key> missingThere,
        int compared,
        @Nullable Key until) {
    /**
     * A key that differs.
     *
     * @param theirs digest of the peer's state
     * @param ours digest of this node's state; 0 for none
     */
    record Differing(Key key, long theirs, long ours) {}

    static LeafComparison of(Message.Leaf ours, Message.Leaf theirs) {
        Key until = earlier(endOf(ours.entries(), ours.complete()), endOf(theirs.entries(), theirs.complete()));
        List<Differing> differing = new ArrayList<>();
        List<Key> missingThere = new ArrayList<>();
        int compared = 0;
        int i = 0;
        int j = 0;
        while (true) {
            KeyDigest own = at(ours.entries(), i, until);
            KeyDigest other = at(theirs.entries(), j, until);
            if (own == null && other == null) {
                return new LeafComparison(differing, missingThere, compared, until);
            }
            int order = order(own, other);
            if (own != null && order < 0) {
                missingThere.add(own.key());
            } else if (other != null && order > 0) {
                differing.add(new Differing(other.key(), other.digest(), /* ours= */ 0));
            } else if (own != null && other != null && own.digest() != other.digest()) {
                differing.add(new Differing(other.key(), other.digest(), own.digest()));
            }
            i += order <= 0 ? 1 : 0;
            j += order >= 0 ? 1 : 0;
            compared++;
        }
    }

    /** Compares by key. A list that has ended comes last. */
    private static int order(@Nullable KeyDigest own, @Nullable KeyDigest other) {
        if (own == null) {
            return 1;
        }
        return other == null ? -1 : own.key().compareTo(other.key());
    }

    private static @Nullable KeyDigest at(List<KeyDigest> entries, int index, @Nullable Key until) {
        if (index >= entries.size()) {
            return null;
        }
        KeyDigest entry = entries.get(index);
        return until == null || entry.key().compareTo(until) <= 0 ? entry : null;
    }

    /**
     * Returns the last key of a list that was cut short; null for a complete list. The other side's keys beyond it must
     * not be compared, or they would all seem to be missing on this side. An empty list has no last key, so the caller
     * must not compare one that is cut short.
     */
    private static @Nullable Key endOf(List<KeyDigest> entries, boolean complete) {
        return complete || entries.isEmpty() ? null : entries.getLast().key();
    }

    private static @Nullable Key earlier(@Nullable Key a, @Nullable Key b) {
        if (a == null || b == null) {
            return a == null ? b : a;
        }
        return a.compareTo(b) <= 0 ? a : b;
    }
}

package dev.gramme.protocol.antientropy;

import dev.gramme.model.ring.Key;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.core.UnreadableException;
import dev.gramme.protocol.core.background.BackgroundBudget;
import dev.gramme.protocol.core.replica.OwnedStates;
import dev.gramme.protocol.message.Message;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the keys, with their stored versions, in some leaves of a partition's Merkle tree, page by page. A leaf is a
 * range of tokens (positions on the ring) and the store is ordered by token, so each range of leaves is one scan.
 * Exchanges, transfers and backups use it to read only the leaves that differ.
 */
public final class LeafScan {
    /** Reads the keys between two positions, as {@link OwnedStates#page} does. Fails if it can't. */
    @FunctionalInterface
    public interface Source {
        OwnedStates.Page page(@Nullable Key after, @Nullable Key until, int maxBytes);

        static Source of(OwnedStates states, int partition) {
            return (after, until, maxBytes) -> {
                OwnedStates.Page page = states.page(partition, after, until, maxBytes);
                if (page == null) {
                    throw new UnreadableException("partition " + partition + " can't be read");
                }
                return page;
            };
        }
    }

    private LeafScan() {}

    /** Returns the leaves in which two trees differ; all leaves unless the hashes of both are known. */
    public static List<Message.LeafRange> differing(List<Long> ours, List<Long> theirs) {
        if (ours.size() != MerkleTree.LEAVES || theirs.size() != MerkleTree.LEAVES) {
            return List.of(new Message.LeafRange(0, MerkleTree.LEAVES - 1));
        }
        List<Message.LeafRange> ranges = new ArrayList<>();
        for (int leaf = 0; leaf < MerkleTree.LEAVES; leaf++) {
            if (!ours.get(leaf).equals(theirs.get(leaf))) {
                boolean isAdjacent = !ranges.isEmpty() && ranges.getLast().last() == leaf - 1;
                ranges.add(
                        new Message.LeafRange(isAdjacent ? ranges.removeLast().first() : leaf, leaf));
            }
        }
        return ranges;
    }

    /**
     * Reads a page.
     *
     * @param partitions Q, the number of partitions of the ring
     * @param leaves in order
     * @param after the last key of the page before; null for the first page
     * @param maxBytes about how many, of which each key counts {@link BackgroundBudget#KEY_COST_BYTES} or more
     */
    public static OwnedStates.Page page(
            int partition,
            int partitions,
            List<Message.LeafRange> leaves,
            @Nullable Key after,
            int maxBytes,
            Source source) {
        List<Message.KeyState> entries = new ArrayList<>();
        int left = maxBytes;
        for (Message.LeafRange range : leaves) {
            Key first = begin(partition, range.first(), partitions);
            Key until = range.last() + 1 >= MerkleTree.LEAVES ? null : begin(partition, range.last() + 1, partitions);
            // A request for a later page may name the same ranges again. The earlier pages have covered this one.
            if (after != null && until != null && after.compareTo(until) >= 0) {
                continue;
            }
            if (left <= 0) {
                return new OwnedStates.Page(entries, /* complete= */ false);
            }
            OwnedStates.Page page =
                    source.page(after != null && after.compareTo(first) > 0 ? after : first, until, left);
            entries.addAll(page.entries());
            if (!page.complete()) {
                return new OwnedStates.Page(entries, /* complete= */ false);
            }
            for (Message.KeyState entry : page.entries()) {
                left -= Math.max(BackgroundBudget.KEY_COST_BYTES, StateCodec.sizeHint(entry.state()));
            }
        }
        return new OwnedStates.Page(entries, /* complete= */ true);
    }

    private static Key begin(int partition, int leaf, int partitions) {
        return Key.positionBefore(MerkleTree.firstTokenHigh(partition, leaf, partitions));
    }
}

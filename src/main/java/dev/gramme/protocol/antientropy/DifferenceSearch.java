package dev.gramme.protocol.antientropy;

import dev.gramme.model.ring.Key;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.RequestOrigin;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.RepairRequest;
import dev.gramme.protocol.message.TreeReply;
import java.util.ArrayDeque;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the keys in which two owners of a partition differ: compares their trees, fetches the leaves that only the peer
 * has, and compares the others that differ, a few at a time. The peer answers questions about its side.
 */
final class DifferenceSearch {
    /** Leaves whose keys are requested at a time. */
    static final int LEAVES_PER_MESSAGE = 64;
    /** Keys in one answer about leaves, and so about the most differences that are in memory. */
    static final int KEYS_PER_MESSAGE = 1_024;

    private final int partition;
    private final @Nullable String bucket;
    private final boolean fetchesLeaves;
    private final MerkleTrees merkleTrees;
    private final SortedMap<Key, LeafComparison.Differing> toFetch;
    private final RepairWrites repairWrites;
    private final TreeDiff treeDiff = new TreeDiff();
    private final MissingLeaves missingLeaves = new MissingLeaves();
    private final ArrayDeque<Integer> leaves = new ArrayDeque<>();
    /** The last key of the first leaf that was compared; null at the leaf's beginning. */
    private @Nullable Key after;

    private long compared;

    /**
     * @param bucket the only bucket whose differences count; null for all
     * @param fetchesLeaves whether the peer understands a request for whole leaves
     * @param toFetch receives the keys that the peer holds in another state, or alone
     * @param repairWrites receives the keys that only this node holds
     */
    DifferenceSearch(
            int partition,
            @Nullable String bucket,
            boolean fetchesLeaves,
            MerkleTrees merkleTrees,
            SortedMap<Key, LeafComparison.Differing> toFetch,
            RepairWrites repairWrites) {
        this.partition = partition;
        this.bucket = bucket;
        this.fetchesLeaves = fetchesLeaves;
        this.merkleTrees = merkleTrees;
        this.toFetch = toFetch;
        this.repairWrites = repairWrites;
    }

    /** The number of keys that were compared. */
    long compared() {
        return compared;
    }

    /**
     * Returns the next question to the peer; null if the search is over.
     *
     * @param ring hash of the settled ring
     */
    @Nullable
    RepairRequest nextRequest(long ring, EventContext event) {
        if (!treeDiff.isOver()) {
            long id = event.out().nextId(RequestOrigin.BACKGROUND);
            long known = treeDiff.level() == 0 ? merkleTrees.root(partition) : 0;
            long purgedFence = event.cluster().purgeFences().purgedFence(partition);
            return new RepairRequest.TreeNodes(
                    id, partition, ring, treeDiff.level(), treeDiff.next(), known, purgedFence);
        }
        if (!missingLeaves.isEmpty()) {
            long id = event.out().nextId(RequestOrigin.BACKGROUND);
            return new RepairRequest.LeafStates(id, partition, ring, missingLeaves.next(), missingLeaves.after());
        }
        if (!leaves.isEmpty()) {
            long id = event.out().nextId(RequestOrigin.BACKGROUND);
            List<Integer> next = leaves.stream().limit(LEAVES_PER_MESSAGE).toList();
            return new RepairRequest.LeafKeys(id, partition, ring, next, after, KEYS_PER_MESSAGE);
        }
        return null;
    }

    /** Handles the peer's answer. Returns false if it does not help, so that the question must be repeated. */
    boolean replied(TreeReply reply) {
        return switch (reply) {
            case TreeReply.TreeHashes hashes -> compareTrees(hashes);
            case TreeReply.LeafDigests digests -> compareLeaves(digests);
        };
    }

    private boolean compareTrees(TreeReply.TreeHashes reply) {
        if (treeDiff.isOver()) {
            return false;
        }
        if (reply.unchanged()) {
            treeDiff.markEqual();
            return true;
        }
        boolean isUseful = treeDiff.compare(reply.hashes(), merkleTrees, partition);
        if (treeDiff.isOver()) {
            boolean isWhole = fetchesLeaves && bucket == null;
            leaves.addAll(isWhole ? missingLeaves.take(treeDiff.leaves(), partition, merkleTrees) : treeDiff.leaves());
        }
        return isUseful;
    }

    /** Handles a page of the leaves that only the peer has. Returns false if the question must be repeated. */
    boolean fetched(Message.StatesPage page, EventContext event) {
        compared += page.entries().size();
        return missingLeaves.received(
                page, event.cluster().view().topology().settled().partitions());
    }

    private boolean compareLeaves(TreeReply.LeafDigests reply) {
        boolean isUseful = false;
        for (Message.Leaf theirs : reply.leaves()) {
            Integer leaf = leaves.peek();
            boolean isNothing = theirs.entries().isEmpty() && !theirs.complete();
            if (leaf == null || isNothing || toFetch.size() >= KEYS_PER_MESSAGE) {
                return isUseful;
            }
            Message.Leaf ours = merkleTrees.keys(partition, leaf, after, KEYS_PER_MESSAGE);
            LeafComparison comparison = LeafComparison.of(ours, theirs);
            compared += comparison.compared();
            comparison.differing().stream().filter(d -> isIncluded(d.key())).forEach(d -> toFetch.put(d.key(), d));
            comparison.missingThere().stream().filter(this::isIncluded).forEach(key -> repairWrites.add(key, 0));
            isUseful = true;
            after = comparison.until();
            if (after != null) {
                return true;
            }
            leaves.remove();
        }
        return isUseful;
    }

    private boolean isIncluded(Key key) {
        return bucket == null || bucket.equals(key.bucket());
    }
}

package dev.gramme.protocol.antientropy;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Knob;
import dev.gramme.protocol.core.Knobs;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.RepairRequest;
import dev.gramme.protocol.message.TreeReply;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the keys of a partition in which this node and the peer differ during an {@link Exchange}. The exchange sends
 * the questions that {@link #nextRequest} makes, and passes the answers back. The search has three stages:
 *
 * <ol>
 *   <li>{@link TreeDiff} descends both Merkle trees to the leaves that differ.
 *   <li>{@link MissingLeaves} fetches whole those leaves in which this node holds nothing.
 *   <li>{@link LeafComparison} compares the keys and digests of the other leaves, a few at a time.
 * </ol>
 */
final class DifferenceSearch {
    /** Leaves whose keys are requested at a time. */
    static final Knob LEAVES_PER_MESSAGE = new Knob("leaves in a request", 64, 1);
    /** Keys in one answer about leaves, and so about the most differences that are in memory. */
    static final Knob KEYS_PER_MESSAGE = new Knob("keys in an answer about leaves", 1_024, 1);

    /** If this node lacks most keys of an answer, and at least so many, it fetches the next leaves whole. */
    private static final Knob MIN_MISSING_KEYS = new Knob("missing keys before leaves are copied", 64, 1);

    /** The most leaves that are fetched whole because of one such answer. */
    private static final int LEAVES_PER_COPY = 512;

    private final int partition;
    private final @Nullable String bucket;
    private final MerkleTrees merkleTrees;
    private final RepairFetches fetches;
    private final RepairWrites repairWrites;
    private final Knobs knobs;
    private final TreeDiff treeDiff = new TreeDiff();
    private final MissingLeaves missingLeaves = new MissingLeaves();
    /** The differing leaves whose keys are still to be compared, in ascending order. */
    private final ArrayDeque<Integer> leaves = new ArrayDeque<>();
    /** The key up to which the first of the {@link #leaves} has been compared; null at that leaf's beginning. */
    private @Nullable Key after;

    private long compared;

    /** The last of the {@link #leaves} that was fetched whole; -1 if none was. */
    private int lastCopied = -1;

    /**
     * @param bucket the only bucket whose differences count; null for all
     * @param fetches receives the keys that the peer holds in another state, or alone
     * @param repairWrites receives the keys that only this node holds
     */
    DifferenceSearch(
            int partition,
            @Nullable String bucket,
            MerkleTrees merkleTrees,
            RepairFetches fetches,
            RepairWrites repairWrites,
            Knobs knobs) {
        this.partition = partition;
        this.bucket = bucket;
        this.merkleTrees = merkleTrees;
        this.fetches = fetches;
        this.repairWrites = repairWrites;
        this.knobs = knobs;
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
    RepairRequest nextRequest(long id, long ring, EventContext event) {
        if (!treeDiff.isOver()) {
            // The first question carries our root hash, so that an equal peer can end the search at once. All carry our
            // purged fence, so that the peer notices if it has missed a purge.
            long known = treeDiff.level() == 0 ? merkleTrees.root(partition) : 0;
            PurgeFence purgedFence = event.cluster().purgeFences().purgedFence(partition);
            return new RepairRequest.TreeNodes(
                    id, partition, ring, treeDiff.level(), treeDiff.next(), known, purgedFence);
        }
        if (!missingLeaves.isEmpty()) {
            return new RepairRequest.LeafStates(id, partition, ring, missingLeaves.next(), missingLeaves.after());
        }
        if (!leaves.isEmpty()) {
            List<Integer> next =
                    leaves.stream().limit(knobs.of(LEAVES_PER_MESSAGE)).toList();
            return new RepairRequest.LeafKeys(id, partition, ring, next, after, knobs.of(KEYS_PER_MESSAGE));
        }
        return null;
    }

    /** Handles the peer's answer. Returns false if it does not help, so that the question must be repeated. */
    boolean compareTrees(TreeReply.TreeHashes reply) {
        if (treeDiff.isOver()) {
            return false;
        }
        if (reply.unchanged()) {
            treeDiff.markEqual();
            return true;
        }
        boolean isUseful = treeDiff.compare(reply.hashes(), merkleTrees, partition);
        if (treeDiff.isOver()) {
            // Whole leaves bring the keys of all buckets, so an exchange for one bucket compares keys instead.
            boolean isWhole = bucket == null;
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

    /** Returns a read, for any thread, of this node's side of the first leaves that the peer has sent. */
    Supplier<List<Message.Leaf>> ownLeaves(TreeReply.LeafDigests reply) {
        List<Integer> wanted = leaves.stream().limit(reply.leaves().size()).toList();
        Key afterInFirst = after;
        int maxKeys = knobs.of(KEYS_PER_MESSAGE);
        return () -> {
            List<Message.Leaf> own = new ArrayList<>();
            int keys = 0;
            // This node may hold far more keys in these leaves than the peer. To bound the memory, stop early: the next
            // question asks about the remaining leaves again.
            for (int i = 0; i < wanted.size() && keys < 2 * maxKeys; i++) {
                own.add(merkleTrees.keys(partition, wanted.get(i), i == 0 ? afterInFirst : null, maxKeys));
                keys += own.getLast().entries().size();
            }
            return own;
        };
    }

    /** Like {@link #compareTrees}, with the result of {@link #ownLeaves}. */
    boolean compareLeaves(TreeReply.LeafDigests reply, List<Message.Leaf> own) {
        long comparedBefore = compared;
        boolean isUseful = compareEach(reply, own);
        long missing = fetches.remainingAbsentHere();
        if (bucket == null && missing >= knobs.of(MIN_MISSING_KEYS) && 2 * missing > compared - comparedBefore) {
            copyNextLeaves();
        }
        return isUseful;
    }

    /**
     * Fetches the next leaves whole although they are not empty here. While a node that has lost its data fetches it
     * again, clients write a few keys into every leaf, and a scan costs the peer far less than a read for each key. The
     * leaves stay in {@link #leaves} and are compared afterwards, to find what the peer lacks. A leaf that is partly
     * compared is skipped, and none is fetched whole twice.
     */
    private void copyNextLeaves() {
        List<Integer> next = leaves.stream()
                .skip(after == null ? 0 : 1)
                .limit(LEAVES_PER_COPY)
                .filter(leaf -> leaf > lastCopied)
                .toList();
        for (int leaf : next) {
            missingLeaves.add(leaf);
            lastCopied = leaf;
        }
    }

    /**
     * Compares the leaves in order, and queues their differences. Stops at a leaf that either side has listed only in
     * part, or when enough keys wait to be fetched. Returns whether there was any progress.
     */
    private boolean compareEach(TreeReply.LeafDigests reply, List<Message.Leaf> own) {
        boolean isUseful = false;
        for (int i = 0; i < own.size(); i++) {
            Message.Leaf theirs = reply.leaves().get(i);
            // An empty list that is not complete says nothing about the leaf. Comparing it would take all of this
            // node's keys there for missing at the peer.
            boolean isNothing = theirs.entries().isEmpty() && !theirs.complete();
            if (isNothing || fetches.remaining() >= knobs.of(KEYS_PER_MESSAGE)) {
                return isUseful;
            }
            LeafComparison comparison = LeafComparison.of(own.get(i), theirs);
            compared += comparison.compared();
            comparison.differing().stream().filter(d -> isIncluded(d.key())).forEach(fetches::add);
            comparison.missingThere().stream()
                    .filter(this::isIncluded)
                    .forEach(key -> repairWrites.add(key, /* peerDigest= */ 0));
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

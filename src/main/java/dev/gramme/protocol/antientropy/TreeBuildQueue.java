package dev.gramme.protocol.antientropy;

import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.UnreadableException;
import dev.gramme.protocol.core.background.BackgroundBudget;
import dev.gramme.protocol.core.background.BackgroundWork;
import dev.gramme.protocol.core.reads.PolledPage;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * Builds the Merkle trees of partitions on demand. A tree is not always {@linkplain MerkleTrees#isReady ready}, but
 * anti-entropy and transfers to new owners need it to find the keys that differ, so they queue the partition here and
 * ask again later. Building reads the partition, so it is throttled as background work: each tick builds a part of one
 * tree, after any empty trees that come before it.
 */
public final class TreeBuildQueue {
    /** The cost of building a part of a tree, in bytes of states. */
    private static final int SLICE_COST_BYTES = 32 << 10;
    /** The most empty trees built in one tick. A new cluster compares all its partitions at once. */
    private static final int EMPTY_TREES_PER_TICK = 64;

    private final MerkleTrees merkleTrees;
    private final BackgroundBudget backgroundBudget;
    private final BackgroundBudget recoveryBudget;
    private final BitSet partitions = new BitSet();
    /** Those of them that a rebuild waits for. They come first. */
    private final BitSet ofRebuilds = new BitSet();

    private final PolledPage<Runnable> preparation = new PolledPage<>(BackgroundWork.EXCHANGES);
    /** Their trees could not be built, because the data can't be read. */
    private final BitSet failed = new BitSet();

    public TreeBuildQueue(MerkleTrees merkleTrees, BackgroundBudget backgroundBudget) {
        this.merkleTrees = merkleTrees;
        this.backgroundBudget = backgroundBudget;
        this.recoveryBudget = backgroundBudget.forRecovery();
    }

    void add(int partition) {
        partitions.set(partition);
    }

    void addForRebuild(int partition) {
        add(partition);
        ofRebuilds.set(partition);
    }

    /** Has the tree built if necessary. Returns false once it is ready, or has turned out to be unreadable. */
    public boolean mustWaitFor(int partition) {
        if (merkleTrees.isReady(partition) || takeFailed(partition)) {
            return false;
        }
        add(partition);
        return true;
    }

    /** Returns the hashes of all leaves; none if the tree is not ready. */
    public List<Long> leaves(int partition) {
        return merkleTrees.isReady(partition)
                ? Arrays.stream(merkleTrees.leaves(partition)).boxed().toList()
                : List.of();
    }

    /** Returns whether the last attempt to build this tree failed, and forgets that. */
    boolean takeFailed(int partition) {
        boolean hasFailed = failed.get(partition);
        failed.clear(partition);
        return hasFailed;
    }

    boolean isBusy() {
        return !partitions.isEmpty();
    }

    void tick(EventContext event) {
        for (int built = 0; built < EMPTY_TREES_PER_TICK; built++) {
            ofRebuilds.and(partitions);
            int partition = (ofRebuilds.isEmpty() ? partitions : ofRebuilds).nextSetBit(0);
            // A rebuild waits for this tree, or a ring change that replaces a removed member may. Replicas are missing
            // until then, so the build gets the higher minimum rate.
            boolean isRecovery =
                    !ofRebuilds.isEmpty() || event.cluster().view().topology().restoresReplicas();
            BackgroundBudget budget = isRecovery ? recoveryBudget : backgroundBudget;
            if (partition < 0 || !budget.isOpen(event.nanos()) || !buildSlice(partition, budget, event)) {
                return;
            }
        }
    }

    /** Builds a part of a tree. Returns whether the tree is ready and empty, so that it cost nothing. */
    private boolean buildSlice(int partition, BackgroundBudget budget, EventContext event) {
        failed.clear(partition);
        try {
            if (!merkleTrees.isReady(partition)) {
                Runnable build = preparation.poll(partition, () -> merkleTrees.prepareBuild(partition), event);
                if (build == null) {
                    return false;
                }
                build.run();
            }
            partitions.set(partition, !merkleTrees.isReady(partition));
            if (merkleTrees.isReady(partition) && merkleTrees.root(partition) == 0) {
                return true;
            }
            budget.used(/* payloadBytes= */ 0, SLICE_COST_BYTES, event.nanos());
            return false;
        } catch (UnreadableException e) {
            // The store has reported the damage. The exchange that needs this tree ends and says so.
            partitions.clear(partition);
            failed.set(partition);
            return false;
        }
    }
}

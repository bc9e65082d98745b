package dev.gramme.protocol.transfer;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Knob;
import dev.gramme.protocol.core.PurgeFences;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Hands the data of a partition to its owners before this node drops it, if they may lack some of it.
 *
 * <p>After an ordinary change of the ring they have received everything, and there is nothing to do. But that is not
 * certain for an incomplete partition. For example, a node was removed by force, and had the only copies of some
 * writes. So its states become hints for all owners, a page at a time. The next page follows when the owners that are
 * up have received the last one.
 */
final class HandoffBeforeDrop {
    static final Knob PAGE_BYTES = new Knob("page of a handoff", 64 << 10, 256);

    /** Larger, because a node outside the ring has no clients that a page would delay. */
    private static final Knob OUTSIDE_PAGE_BYTES = new Knob("page of a handoff outside the ring", 256 << 10, 256);

    /**
     * The progress in one partition.
     *
     * @param promisedFence the fence that this node had promised at the start. Once it promises a higher one, the
     *     earlier hints are gone, and their owners may not have accepted them
     * @param after the last key for which hints were created; null at the start
     * @param complete whether no keys are left
     */
    private record Progress(
            PurgeFence promisedFence, @Nullable Key after, boolean complete) {}

    private final NodeId self;
    private final TransferStore transferStore;
    private final SortedMap<Integer, Progress> progressByPartition = new TreeMap<>();

    HandoffBeforeDrop(NodeId self, TransferStore transferStore) {
        this.self = self;
        this.transferStore = transferStore;
    }

    /** Starts again in every partition, because other nodes may own them now. */
    void reset() {
        progressByPartition.clear();
    }

    /** Whether the owners have all that this node holds of {@code partition}, provided that no hint of it is left. */
    boolean isDone(int partition, PurgeFences purgeFences) {
        return !transferStore.incompletePartitions().isIncomplete(partition)
                || progress(partition, purgeFences.promisedFence(partition)).complete;
    }

    private Progress progress(int partition, PurgeFence promisedFence) {
        Progress progress = progressByPartition.get(partition);
        return progress == null || !progress.promisedFence.equals(promisedFence)
                ? new Progress(promisedFence, /* after= */ null, /* complete= */ false)
                : progress;
    }

    /** Creates hints for the next page. Returns false if this node can't accept hints or use its disk now. */
    boolean handOffPage(int partition, EventContext event) {
        PurgeFence promisedFence = event.cluster().purgeFences().promisedFence(partition);
        // This node is joining and has made no promise yet, so it must not keep hints with this old a fence.
        if (promisedFence.isOlderThan(event.cluster().purgeFences().minimumHintFence(partition))
                || !transferStore.takesHandoffs()) {
            return false;
        }
        Progress progress = progress(partition, promisedFence);
        int pageBytes = event.knob(event.cluster().view().serves(self) ? PAGE_BYTES : OUTSIDE_PAGE_BYTES);
        TransferStore.Page page = transferStore.page(partition, progress.after, /* until= */ null, pageBytes);
        if (page == null || !transferStore.storeHints(page.entries(), promisedFence, event)) {
            return false;
        }
        boolean complete = page.complete() || page.entries().isEmpty();
        Key last = complete ? progress.after : page.entries().getLast().key();
        progressByPartition.put(partition, new Progress(promisedFence, last, complete));
        return true;
    }
}

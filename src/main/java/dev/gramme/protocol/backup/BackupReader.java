package dev.gramme.protocol.backup;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.antientropy.MerkleTrees;
import dev.gramme.protocol.backup.snapshot.LoopSnapshot;
import dev.gramme.protocol.codec.BackupPage;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Knob;
import dev.gramme.protocol.core.background.BackgroundBudget;
import dev.gramme.protocol.core.background.BackgroundWork;
import dev.gramme.protocol.core.reads.DiskReads;
import dev.gramme.protocol.core.replica.IncompletePartitions;
import dev.gramme.protocol.hints.Hints;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.replica.ReplicaStore;
import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.protocol.tombstone.TombstonePurge;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Answers the {@link BackupRequest}s of a backup for the partitions of one data loop. The backup asks for one page at a
 * time, so that no request blocks the loop for long, and pages are throttled like other background work.
 *
 * <p>The reader remembers nothing between pages. A page has keys with their states, or with hashes of these; a backup
 * can also ask for the Merkle tree and the hints. Each page shows one moment, and a write made between two pages may be
 * on a later one or missing.
 *
 * <p>Every answer carries a fence, which a restore uses to recognize values that may have been deleted and purged
 * since.
 */
public final class BackupReader {
    /** The approximate size of the states in one page; a single state may be larger. */
    static final Knob PAGE_BYTES = new Knob("page of a backup", 256 << 10, 512);
    /** The cost of a key in addition to its state, as the size of a state with the same cost. */
    private static final int KEY_COST_BYTES = 128;

    private record Waiting(BackupRequest asked, Consumer<BackupReply> client) {}

    private final NodeId self;
    private final ReplicaStore store;
    private final MerkleTrees merkleTrees;
    private final Hints hints;
    private final IncompletePartitions incompletePartitions;
    private final TombstonePurge purge;
    private final LoopSnapshot snapshot;
    private final BackgroundBudget backgroundBudget;
    /** The REST interface limits the number of requests. */
    private final Deque<Waiting> waiting = new ArrayDeque<>();

    private int readsInFlight;

    public BackupReader(
            NodeId self,
            ReplicaStore store,
            MerkleTrees merkleTrees,
            Hints hints,
            IncompletePartitions incompletePartitions,
            TombstonePurge purge,
            LoopSnapshot snapshot,
            BackgroundBudget backgroundBudget) {
        this.purge = purge;
        this.snapshot = snapshot;
        this.self = self;
        this.store = store;
        this.merkleTrees = merkleTrees;
        this.hints = hints;
        this.incompletePartitions = incompletePartitions;
        this.backgroundBudget = backgroundBudget;
    }

    /** Answers at once if the work is admitted, otherwise at one of the next {@link #tick}s. */
    public void asked(BackupRequest asked, EventContext context, Consumer<BackupReply> client) {
        waiting.add(new Waiting(asked, client));
        // If earlier requests wait, they were held back, and the next tick tries again in order.
        if (waiting.size() == 1) {
            tick(context);
        }
    }

    /** Whether a backup waits for a page. */
    public boolean isBusy() {
        return !waiting.isEmpty();
    }

    public void tick(EventContext context) {
        while (!waiting.isEmpty()
                && readsInFlight < DiskReads.MAX_PAGES_OF_TASK
                && backgroundBudget.isOpen(context.nanos())) {
            Waiting next = waiting.remove();
            readsInFlight++;
            read(next.asked(), context, (answer, at) -> {
                readsInFlight--;
                backgroundBudget.used(bytesRead(answer), at.nanos());
                next.client().accept(answer);
            });
        }
    }

    /** Pages of digests count as well, because their states were read. Trees do not, because they are in memory. */
    private static long bytesRead(BackupReply answer) {
        return answer.page().keyStates().stream()
                .mapToLong(keyState -> KEY_COST_BYTES + StateCodec.sizeHint(keyState.state()))
                .sum();
    }

    private void read(BackupRequest asked, EventContext context, BiConsumer<BackupReply, EventContext> then) {
        ClusterState clusterState = context.cluster();
        Ring ring = clusterState.view().topology().settled();
        int partition = asked.partition();
        // Any member may keep hints of the partition, but only owners are asked for the rest.
        boolean isOfOwner = asked.section() != BackupSection.HINTS;
        if (partition < 0 || partition >= ring.partitions() || (isOfOwner && !clusterState.owns(self, partition))) {
            then.accept(BackupReply.refused(ReplicaStatus.NOT_OWNER), context);
            return;
        }
        BiConsumer<Supplier<BackupReply>, EventContext> reply = (answer, at) -> then.accept(orRefusal(answer), at);
        Consumer<EventContext> startOver = at -> read(asked, at, then);
        DiskReads reads = context.out().reads();
        switch (asked.section()) {
            case STATES, SNAPSHOT, DIGESTS -> {
                // The page is at least as new as the purge fence at the moment when its read begins.
                PurgeFence fence = clusterState.purgeFences().fence(partition);
                int mostBytes = backgroundBudget.sliceBytes(context.knob(PAGE_BYTES));
                reads.readPage(
                        partition,
                        BackgroundWork.BACKUP,
                        () -> BackupScan.page(store, asked, ring.partitions(), mostBytes),
                        context,
                        (page, at) -> reply.accept(() -> states(asked, page.get(), fence, context), at),
                        startOver);
            }
            case ROOT, LEAVES -> {
                boolean isReady = merkleTrees.isReady(partition);
                reads.<Runnable>readPage(
                        partition,
                        BackgroundWork.BACKUP,
                        () -> isReady ? () -> {} : merkleTrees.prepareBuild(partition),
                        context,
                        (build, at) -> reply.accept(() -> tree(asked, build.get(), at), at),
                        startOver);
            }
            case HINTS -> {
                // Hints may be older than the current fence. They are only known not to be older than the promised one.
                PurgeFence fence = clusterState.purgeFences().promisedFence(partition);
                HintScan scan =
                        new HintScan(hints, partition, key -> store.read(partition, key), ring.owns(self, partition));
                reply.accept(
                        () -> answer(
                                partition, scan.page(asked.after(), context.knob(HintScan.PAGE_BYTES)), fence, context),
                        context);
            }
        }
    }

    /** For a consistent backup, strong keys get back the states that they had at the snapshot's instant, its cut. */
    private BackupReply states(BackupRequest asked, BackupPage read, PurgeFence fence, EventContext context) {
        BackupPage page = asked.section() == BackupSection.SNAPSHOT ? snapshot.atCut(read) : read;
        // A null page means that this loop has no confirmed snapshot. The present states may hold part of a
        // transaction, so refuse.
        return page == null
                ? BackupReply.refused(ReplicaStatus.NOT_OWNER)
                : complete(asked.partition(), page, fence, context);
    }

    private static BackupReply orRefusal(Supplier<BackupReply> answer) {
        try {
            return answer.get();
        } catch (StoreBrokenException e) {
            // The store itself reports where it is broken. The backup only needs to know that it must ask another
            // owner.
            return BackupReply.refused(ReplicaStatus.STORAGE_BROKEN);
        }
    }

    private BackupReply answer(int partition, BackupPage page, PurgeFence fence, EventContext context) {
        ClusterView view = context.cluster().view();
        // A backup of all members may claim the fence of its date, because it has every earlier tombstone. That fails
        // if a tombstone may be elsewhere: at a joining, evicted or former member. Then no date is given.
        boolean onlyMembersHoldData = view.topology().target() == null
                && view.topology().evicted() == null
                && !purge.mayNonMembersKeepHints(partition, view);
        PurgeFence dated =
                onlyMembersHoldData ? PurgeFence.ofBackup(context.now().confirmedMillis()) : PurgeFence.NONE;
        PurgeFence purgedFence = context.cluster().purgeFences().purgedFence(partition);
        return new BackupReply(
                ReplicaStatus.OK,
                ReplicaCondition.of(self, partition, view),
                page,
                fence,
                purgedFence,
                dated,
                /* root= */ null,
                List.of());
    }

    private BackupReply tree(BackupRequest asked, Runnable build, EventContext context) {
        int partition = asked.partition();
        PurgeFence fence = context.cluster().purgeFences().fence(partition);
        // One step may not finish the tree. The answer then has no root, which means "not known yet".
        if (!merkleTrees.isReady(partition)) {
            build.run();
        }
        boolean isReady = merkleTrees.isReady(partition);
        List<Long> leaves = isReady && asked.section() == BackupSection.LEAVES
                ? Arrays.stream(merkleTrees.leaves(partition)).boxed().toList()
                : List.of();
        return complete(partition, new BackupPage(/* states= */ false, List.of(), /* complete= */ true), fence, context)
                .with(isReady ? merkleTrees.root(partition) : null, leaves);
    }

    /** Answers what an owner has read, unless the partition is incomplete or lost. */
    private BackupReply complete(int partition, BackupPage page, PurgeFence fence, EventContext context) {
        // The partition may have lost data while the page was being read, and the backup would take a page with gaps
        // for complete. So the status is checked only now.
        ReplicaStatus status = ReplicaCondition.status(
                self, partition, context.cluster().view().topology(), incompletePartitions);
        return status == ReplicaStatus.OK ? answer(partition, page, fence, context) : BackupReply.refused(status);
    }
}

package dev.gramme.protocol.index;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.LoopPartitions;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Knobs;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.core.background.BackgroundBudget;
import dev.gramme.protocol.core.pending.PendingRequests;
import dev.gramme.protocol.message.IndexRequest;
import dev.gramme.protocol.outbox.DeliveryBarrier;
import dev.gramme.protocol.outbox.DeliveryQueue;
import dev.gramme.protocol.outbox.EntryState;
import dev.gramme.protocol.outbox.OutboxConsumer;
import dev.gramme.protocol.outbox.OutboxStore;
import dev.gramme.protocol.outbox.ScanTarget;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The entry point for maintaining secondary indexes, for the partitions of one data loop. Entries are placed by the
 * indexed field, so an entry and its value usually have different owners, and entries are updated asynchronously. A
 * node has three roles:
 *
 * <ul>
 *   <li>As an owner of values, it adds the index updates that a write causes to the outbox, atomically with the value.
 *       {@link EntryDelivery} sends them from there.
 *   <li>As an owner of index entries, it stores the updates that it is sent ({@link EntryResponder}).
 *   <li>In the background, it builds, checks and removes indexes by scanning partitions ({@link Passes}).
 * </ul>
 *
 * <p>Not thread-safe.
 */
public final class IndexUpkeep implements OutboxConsumer {
    private record Waiter(DeliveryBarrier barrier, long deadlineNanos, Consumer<Boolean> then) {}

    private final NodeId self;
    private final IndexStore store;
    private final BackgroundBudget budget;
    private final DeliveryQueue queue;
    private final EntryRequests requests;
    private final EntryDelivery delivery;
    private final Passes passes;
    private final RebuildWatch rebuilds;
    private final List<Waiter> waiters = new ArrayList<>();

    /**
     * @param partitions the number of partitions in the ring
     */
    public IndexUpkeep(
            NodeId self,
            LoopPartitions loopPartitions,
            int partitions,
            IndexStore store,
            OutboxStore outboxStore,
            PendingRequests pendingRequests,
            BackgroundBudget budget,
            Knobs knobs) {
        this.self = self;
        this.store = store;
        this.budget = budget;
        this.requests = new EntryRequests(pendingRequests);
        this.queue = new DeliveryQueue(outboxStore, IndexUpkeep::isIndexUpdate, knobs);
        this.delivery = new EntryDelivery(self, store::get, queue, requests);
        this.passes = new Passes(self, loopPartitions, partitions, store, queue, requests);
        this.rebuilds = new RebuildWatch(self, loopPartitions, partitions, store::get);
    }

    /** The outbox is shared with change streams and transactions, which mark their items by these two buckets. */
    private static boolean isIndexUpdate(Key entry) {
        return !entry.bucket().equals(ChangeStream.PAGES) && !entry.bucket().equals(Catalogue.TRANSACTIONS);
    }

    public boolean isBusy() {
        return !queue.isEmpty() || passes.isBusy() || !waiters.isEmpty();
    }

    /**
     * Whether no pass is running or being planned, and this node owes the partition no requested check. An erasure is
     * waiting for that, so a removal of entries that was put off begins now.
     */
    public boolean isChecked(int partition, ClusterState cluster) {
        boolean awaitsCheck = runsPasses(cluster) && passes.hurryRemovals();
        return !awaitsCheck && !passes.isBusy() && !passes.owesCheck(partition, cluster);
    }

    /** Passes also remove the entries of dropped indexes, so they go on after the last index is gone. */
    private static boolean runsPasses(ClusterState cluster) {
        return cluster.buckets().hasAny(Catalogue.Kind.ONCE_INDEXED);
    }

    /**
     * Whether this is an index entry whose owners may still lack its update of this time. Until then, they keep what
     * that update removes, also if a newer one has replaced it.
     */
    public boolean isUndelivered(int partition, Key entry, long time) {
        return isIndexUpdate(entry) && !queue.hasSettled(partition, entry, time);
    }

    public PassProgress passProgress() {
        return passes.progress();
    }

    /** Must be called with each new view and each change of the buckets. */
    public void clusterChanged() {
        queue.clusterChanged();
    }

    public void viewChanged() {
        passes.checkAgain();
    }

    @Override
    public ScanTarget scanTarget() {
        return queue;
    }

    @Override
    public boolean isInterestedIn(Mutation.SetState set, ClusterState cluster) {
        return cluster.buckets().hasAny(Catalogue.Kind.INDEXED)
                && !cluster.bucket(set.key().bucket()).indexes().isEmpty();
    }

    @Override
    public List<Mutation> entriesFor(
            Mutation.SetState set, Supplier<VersionSet> before, WriteId writeId, EventContext event) {
        DeliveryQueue.Additions added = queue.additions();
        addUpdates(set, before.get(), added, event.cluster());
        return added.joinLogEntry(writeId, event.out());
    }

    private static void addUpdates(
            Mutation.SetState set, VersionSet before, DeliveryQueue.Additions added, ClusterState cluster) {
        if (!set.state().mayReadDifferentlyFrom(before)) {
            return;
        }
        List<Index> indexes = cluster.bucket(set.key().bucket()).indexes().maintained();
        // Send even the entries that both states have. Another owner may have removed one for a state in between, which
        // this node never saw, and may lose its disk before it adds the entry again.
        Map<Key, EntryState> updates = Entries.ofStored(set.key(), set.state(), indexes, cluster);
        EntryState absent = EntryState.absent(set.state().latestTime());
        Entries.keysOfStored(set.key(), before, indexes, cluster).forEach(entry -> updates.putIfAbsent(entry, absent));
        updates.forEach((entry, state) -> added.add(set.partition(), entry, state, /* watcher= */ null));
    }

    /**
     * Must come before the loop writes any state in the current event, as {@link DeliveryQueue#dropDelivered} requires.
     * It may write states itself.
     */
    public void tick(EventContext event) {
        delivery.tick(event);
        if (runsPasses(event.cluster())) {
            passes.tick(budget, event);
        }
        requests.sendAll(event);
        delivery.readContradicted(event);
        if (event.cluster().buckets().hasAny(Catalogue.Kind.TO_REBUILD)) {
            rebuilds.tick(event);
        }
    }

    /** Calls {@code then} with true once the index updates that are pending now are stored, or at the deadline. */
    public void awaitUpdates(long deadlineNanos, Consumer<Boolean> then) {
        waiters.add(new Waiter(new DeliveryBarrier(queue), deadlineNanos, then));
    }

    /** @param isScanning whether a scan of the outbox is in progress */
    public void answerWaiters(boolean isScanning, long nowNanos) {
        waiters.removeIf(waiter -> {
            boolean isPassed = waiter.barrier.isPassed(isScanning);
            boolean isOver = isPassed || nowNanos >= waiter.deadlineNanos;
            if (isOver) {
                waiter.then.accept(isPassed);
            }
            return isOver;
        });
    }

    /** Compares the indexes with their values now. {@code bucket} is null for all. */
    public void repair(@Nullable String bucket) {
        passes.repair(bucket);
    }

    /** Notes that a partition has arrived as a file. That bypasses the outbox, so it needs a scan afterwards. */
    public void receivedAsFile(int partition) {
        passes.receivedAsFile(partition);
    }

    public void asked(NodeId from, IndexRequest request, EventContext event) {
        EntryResponder.answer(from, request, self, store, queue, event);
    }

    /**
     * Returns the keys that {@link #asked} reads: the entries to merge, and the values whose entries it is asked to
     * check.
     */
    public static List<Key> keysReadBy(IndexRequest request, ClusterState cluster) {
        int partitions = cluster.view().ring().partitions();
        return request.items().stream()
                .filter(item -> Entries.isHidden(item.entry().bucket()))
                .map(item -> item.state().isEmpty() ? Entries.valueOf(item.entry(), partitions) : item.entry())
                .toList();
    }
}

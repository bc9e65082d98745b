package dev.gramme.protocol.index;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.BackgroundBudget;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.Courier;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.OutboxStore;
import dev.gramme.protocol.core.PendingRequests;
import dev.gramme.protocol.core.UnreadableException;
import dev.gramme.protocol.message.IndexRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the indexes of one loop's values up to date, and stores the entries in its partitions. It also runs the loop's
 * outbox for the {@link Courier}. Not thread-safe.
 */
public final class IndexUpkeep {
    private final NodeId self;
    private final IndexStore store;
    private final BackgroundBudget budget;
    private final Outbox outbox;
    private final EntryRequests requests;
    private final OutboxDelivery delivery;
    private final Passes passes;
    private final OutboxStore outboxStore;
    private final Courier courier;

    /** The states that the current event has written, which the store does not show yet. */
    private final Map<Key, VersionSet> written = new HashMap<>();

    private boolean isInUse;
    private boolean hasIndexes;

    /** @param partitions Q */
    public IndexUpkeep(
            NodeId self,
            int loop,
            int loops,
            int partitions,
            IndexStore store,
            OutboxStore outboxStore,
            Courier courier,
            PendingRequests pendingRequests,
            BackgroundBudget budget) {
        this.outboxStore = outboxStore;
        this.courier = courier;
        this.self = self;
        this.store = store;
        this.budget = budget;
        this.requests = new EntryRequests(pendingRequests);
        this.outbox = new Outbox(outboxStore, loop, loops, partitions);
        this.delivery = new OutboxDelivery(self, store, outbox, requests, courier);
        this.passes = new Passes(self, loop, loops, partitions, store, outbox, requests);
    }

    /** Whether any bucket has ever had an index, or the courier has work. If not, there is nothing to do. */
    public boolean isInUse() {
        return isInUse;
    }

    public boolean isBusy() {
        return !outbox.isEmpty() || outbox.isSearching() || passes.isBusy();
    }

    /** Must be called with each new view and each change of the buckets. */
    public void clusterChanged(ClusterState cluster) {
        hasIndexes = cluster.buckets().hasAny(Catalogue.Kind.ONCE_INDEXED);
        isInUse = hasIndexes || !outbox.isEmpty() || outboxStore.count() > 0 || courier.isInUse(cluster);
        outbox.searchAgain();
        passes.lookAgain();
    }

    /**
     * Returns a log record with the pending updates that its states cause. Must be called for each record of an event
     * in turn, at the event's end, and then {@link #eventEnded}.
     */
    public List<Mutation> withPendingUpdates(long token, List<Mutation> record, EventContext event) {
        Outbox.Additions added = outbox.additions();
        for (Mutation mutation : record) {
            if (mutation instanceof Mutation.SetState set) {
                BucketProperties bucket =
                        event.cluster().buckets().get(set.key().bucket());
                if (bucket != null) {
                    addEntries(set, bucket, added, event);
                }
            }
        }
        if (added.mutations().isEmpty()) {
            return record;
        }
        event.out().await(token, added);
        return Stream.concat(record.stream(), added.mutations().stream()).toList();
    }

    private void addEntries(
            Mutation.SetState set, BucketProperties bucket, Outbox.Additions added, EventContext event) {
        if (!bucket.indexes().isEmpty()) {
            addUpdates(set, bucket.indexes().all(), added, event.cluster());
        }
        if (courier.entryFor(set, bucket, () -> before(set), event) instanceof Key entry) {
            added.add(set.partition(), entry, event.now().wallMillis());
        }
        written.put(set.key(), set.state());
    }

    private void addUpdates(Mutation.SetState set, List<Index> indexes, Outbox.Additions added, ClusterState cluster) {
        VersionSet before = before(set);
        if (before.siblings().equals(set.state().siblings())) {
            return;
        }
        // Also the entries that stay: another owner may have seen a state between the two, and lose its disk.
        Map<Key, EntryState> updates = Entries.ofStored(set.key(), set.state(), indexes, cluster);
        EntryState absent = EntryState.absent(set.state().latestTime());
        Entries.ofStored(set.key(), before, indexes, cluster)
                .keySet()
                .forEach(entry -> updates.putIfAbsent(entry, absent));
        updates.forEach((entry, state) -> added.add(set.partition(), entry, state, null));
    }

    private VersionSet before(Mutation.SetState set) {
        VersionSet before = written.get(set.key());
        try {
            return before != null ? before : store.read(set.partition(), set.key());
        } catch (UnreadableException e) {
            // It was read a moment ago. The next pass finds the entries that are left over.
            return VersionSet.EMPTY;
        }
    }

    public void eventEnded() {
        written.clear();
    }

    /** Must come first in a tick, while the store shows all writes. */
    public void tick(EventContext event) {
        if (!isInUse) {
            return;
        }
        outbox.search(budget, event);
        delivery.tick(event);
        if (hasIndexes) {
            passes.tick(budget, event);
        }
        requests.sendAll(event);
        delivery.readContradicted(event);
    }

    /** Compares the indexes with their values now. {@code bucket} is null for all. */
    public void repair(@Nullable String bucket) {
        passes.repair(bucket);
    }

    public void asked(NodeId from, IndexRequest request, EventContext event) {
        EntryResponder.answer(from, request, self, store, outbox, event);
    }
}

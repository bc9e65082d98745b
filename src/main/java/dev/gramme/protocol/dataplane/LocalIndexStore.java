package dev.gramme.protocol.dataplane;

import dev.gramme.model.request.BucketPage;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.KeyPage;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.antientropy.ExchangeInitiator;
import dev.gramme.protocol.coordinator.dispatch.Coordinator;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.core.replica.IncompletePartitions;
import dev.gramme.protocol.index.IndexStore;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.replica.Replica;
import dev.gramme.protocol.replica.ReplicaStore;
import java.util.List;
import java.util.function.Consumer;

/**
 * Gives {@link dev.gramme.protocol.index.IndexUpkeep} access to the data of one data plane.
 *
 * <p>All methods only delegate. {@link #get} is a read from the key's replicas, like a client's.
 * {@link #merge} returns the ids of its log writes.
 */
final class LocalIndexStore implements IndexStore {
    private final Replica replica;
    private final ReplicaStore store;
    private final Coordinator coordinator;
    private final IncompletePartitions incomplete;
    private final ExchangeInitiator exchanges;

    LocalIndexStore(
            Replica replica,
            ReplicaStore store,
            Coordinator coordinator,
            IncompletePartitions incomplete,
            ExchangeInitiator exchanges) {
        this.replica = replica;
        this.store = store;
        this.coordinator = coordinator;
        this.incomplete = incomplete;
        this.exchanges = exchanges;
    }

    @Override
    public VersionSet read(int partition, Key key) {
        return store.read(partition, key);
    }

    @Override
    public KeyPage list(int partition, KeyRange range, int maxKeys, long wallMillis) {
        return store.list(partition, range, maxKeys, /* withStates= */ false, wallMillis);
    }

    @Override
    public BucketPage buckets(int partition, String after) {
        return store.buckets(partition, after);
    }

    @Override
    public boolean isIncomplete(int partition) {
        return incomplete.isIncomplete(partition);
    }

    /**
     * Whether anti-entropy has brought this node all that {@code owner} held at that time; if not, requests an
     * exchange. A check of an index sees only this node's entries, and would otherwise miss a wrong one that only the
     * other owner has.
     */
    @Override
    public boolean catchUpWith(NodeId owner, int partition, long sinceNanos) {
        return exchanges.catchUpWith(owner, partition, sinceNanos);
    }

    @Override
    public boolean isWritable() {
        return store.isWritable();
    }

    @Override
    public List<WriteId> merge(List<Message.KeyState> states, EventContext event) {
        return replica.partitionWriter().mergeAll(states, event.cluster(), event.now(), event.out());
    }

    @Override
    public void get(GetCommand command, Consumer<GetOutcome> then, EventContext event) {
        coordinator.get(then, command, event);
    }
}

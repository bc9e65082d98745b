package dev.gramme.node;

import dev.gramme.coordinator.Coordinator;
import dev.gramme.core.EventContext;
import dev.gramme.core.IncompletePartitions;
import dev.gramme.index.IndexStore;
import dev.gramme.replica.Replica;
import dev.gramme.replica.ReplicaStore;
import dev.gramme.ring.Key;
import dev.gramme.version.VersionSet;
import dev.gramme.wire.BucketPage;
import dev.gramme.wire.GetCommand;
import dev.gramme.wire.GetOutcome;
import dev.gramme.wire.KeyPage;
import dev.gramme.wire.KeyRange;
import dev.gramme.wire.Message;
import java.util.List;
import java.util.function.Consumer;

/** The parts of this plane that the upkeep of indexes uses. */
record LocalIndexStore(Replica replica, ReplicaStore store, Coordinator coordinator, IncompletePartitions incomplete)
        implements IndexStore {
    @Override
    public VersionSet read(int partition, Key key) {
        return store.read(partition, key);
    }

    @Override
    public KeyPage list(int partition, KeyRange range, int maxKeys, long wallMillis) {
        return store.list(partition, range, maxKeys, false, wallMillis);
    }

    @Override
    public BucketPage buckets(int partition, String after) {
        return store.buckets(partition, after);
    }

    @Override
    public boolean isIncomplete(int partition) {
        return incomplete.isIncomplete(partition);
    }

    @Override
    public boolean isWritable() {
        return store.isWritable();
    }

    @Override
    public List<Long> merge(List<Message.KeyState> states, EventContext event) {
        return replica.partitionWriter().mergeAll(states, event.cluster(), event.now(), event.out());
    }

    @Override
    public void get(GetCommand command, Consumer<GetOutcome> then, EventContext event) {
        coordinator.get(then, command, event);
    }
}

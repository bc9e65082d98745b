package dev.gramme.protocol.replica;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.Effects;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.core.replica.StateComparison;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.message.Message;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Merges many states from another node or a backup into this node's replica, in one log entry. The result is the same
 * as if they had arrived one by one.
 *
 * <p>Callers wait for the returned write ids before they report the states as stored.
 */
public final class PartitionWriter {
    private final NodeId self;
    private final PendingStateView stateView;
    private final StateMerger stateMerger;

    PartitionWriter(NodeId self, PendingStateView stateView, StateMerger stateMerger) {
        this.self = self;
        this.stateView = stateView;
        this.stateMerger = stateMerger;
    }

    /**
     * Compares the digests that another node offers with the states of this node. The result has the keys that this
     * node needs, because its state differs, and the pending writes of the other keys.
     *
     * @throws StoreBrokenException if the partition's store can't be read
     */
    public StateComparison compare(int partition, List<Message.KeyState> offers) {
        List<Key> keys = new ArrayList<>();
        Batch batch = new Batch();
        for (Message.KeyState offer : offers) {
            VersionSet owned = stateView.owned(partition, offer.key());
            if (StateDigest.of(owned) != offer.digest()) {
                keys.add(offer.key());
            } else {
                batch.waitFor(offer.key(), /* hintFor= */ null);
            }
        }
        return new StateComparison(keys, new ArrayList<>(batch.pendingWrites));
    }

    /**
     * Merges these states into those of this node, in one write. Ignores keys of other partitions. The caller has
     * checked only this one, and another may belong to another loop or owner.
     *
     * @return the ids of the writes to wait for
     * @throws StoreBrokenException if the partition's store can't be read; then nothing was done
     */
    public List<WriteId> merge(
            int partition, List<Message.KeyState> entries, ClusterState clusterState, Now now, Effects out) {
        return mergeAll(
                entries.stream()
                        .filter(entry -> clusterState.partitionOf(entry.key()) == partition)
                        .toList(),
                clusterState,
                now,
                out);
    }

    /** Like {@link #merge}, for keys of any partitions of this loop. */
    public List<WriteId> mergeAll(List<Message.KeyState> entries, ClusterState clusterState, Now now, Effects out) {
        Batch batch = new Batch();
        for (Message.KeyState entry : entries) {
            batch.observe(entry.state(), now);
            batch.merge(clusterState.partitionOf(entry.key()), entry, clusterState, now, out);
        }
        return new ArrayList<>(batch.write(out));
    }

    /** Collects one log entry. A state that is stored already is not written again, but its write is awaited. */
    final class Batch {
        private final List<Mutation> mutations = new ArrayList<>();
        private final Set<WriteId> pendingWrites = new LinkedHashSet<>();

        /** Moves this node's clock past the times of the state's versions. */
        void observe(VersionSet state, Now now) {
            stateMerger.observe(state, now);
        }

        void merge(int partition, Message.KeyState entry, ClusterState clusterState, Now now, Effects out) {
            Key key = entry.key();
            VersionSet owned = stateView.owned(partition, key);
            VersionSet merged = stateMerger.absorb(owned, key, entry.state(), new EventContext(clusterState, now, out));
            Mutation.SetState change = new Mutation.SetState(partition, key, merged);
            mutations.addAll(UnorderedWrites.save(self, change, List.of(owned, entry.state()), clusterState, out));
            if (owned.equals(merged)) {
                waitFor(key, /* hintFor= */ null);
            } else {
                mutations.add(change);
            }
        }

        void setHint(int partition, Key key, NodeId owner, VersionSet hint, Effects out) {
            if (hint.equals(stateView.hint(partition, key, owner))) {
                waitFor(key, owner);
            } else {
                out.count(MetricEvent.HINT_STORED);
                mutations.add(new Mutation.SetHint(partition, key, owner, hint));
            }
        }

        /**
         * Waits for the pending write, if any, of the hint for {@code hintFor}, or of the owned state if that is null.
         */
        private void waitFor(Key key, @Nullable NodeId hintFor) {
            WriteId writeId = stateView.pendingWrite(key, hintFor);
            if (writeId != null) {
                pendingWrites.add(writeId);
            }
        }

        /** Returns the ids of the writes to wait for. */
        Set<WriteId> write(Effects out) {
            if (!mutations.isEmpty()) {
                pendingWrites.add(stateView.write(mutations, out));
            }
            return pendingWrites;
        }
    }
}

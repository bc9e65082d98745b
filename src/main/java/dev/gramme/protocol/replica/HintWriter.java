package dev.gramme.protocol.replica;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.Effects;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.core.report.MetricEvent;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes the hints that this node keeps for other owners (DeCandia et al. 2007, 4.6). A hint is normally the whole
 * state of a key. If this node owns the key too, the hint is only a <i>pointer</i>: an empty state that means "send
 * that owner my own replica".
 *
 * <p>A change of the ring can turn a fallback into an owner, or the reverse. So a new hint continues the existing one:
 * a hint with a state keeps having one, and a pointer to data that this node no longer owns becomes a state.
 */
final class HintWriter {
    private final NodeId self;
    private final PendingStateView stateView;
    private final StateMerger stateMerger;
    private final HintFences hintFences;

    HintWriter(NodeId self, PendingStateView stateView, StateMerger stateMerger, HintFences hintFences) {
        this.self = self;
        this.stateView = stateView;
        this.stateMerger = stateMerger;
        this.hintFences = hintFences;
    }

    /**
     * Returns the hint to store, so that {@code owner} will receive {@code state} and all that it had yet to receive
     * before.
     *
     * @param pointer whether this node, as an owner, holds {@code state} too
     * @throws StoreBrokenException if the partition's store is needed for it and can't be read
     */
    VersionSet hint(int partition, Key key, NodeId owner, VersionSet state, boolean pointer, ConflictPolicy policy) {
        VersionSet existing = stateView.hint(partition, key, owner);
        if (existing == null) {
            return pointer ? VersionSet.EMPTY : state;
        }
        if (!existing.isEmpty()) {
            return UnorderedWrites.mergeHints(existing, state).applyPolicy(policy);
        }
        if (pointer) {
            return VersionSet.EMPTY;
        }
        // The pointer becomes a state, which includes this node's replica and is as old as that.
        hintFences.forget(key);
        return UnorderedWrites.mergeHints(stateView.owned(partition, key), state)
                .applyPolicy(policy);
    }

    /** Returns the mutation that stores the {@link #hint}. */
    Mutation setHint(int partition, Key key, NodeId owner, VersionSet state, boolean pointer, ConflictPolicy policy) {
        return new Mutation.SetHint(partition, key, owner, hint(partition, key, owner, state, pointer, policy));
    }

    /**
     * Stores {@code state} for {@code owner}, as a fallback. Returns the id of the write to wait for; null if it is
     * durable already.
     */
    @Nullable
    WriteId merge(int partition, Key key, VersionSet state, NodeId owner, ClusterState clusterState, Effects out) {
        ConflictPolicy policy = clusterState.policy(key);
        VersionSet existing = stateView.hint(partition, key, owner);
        VersionSet merged =
                hint(partition, key, owner, state, /* pointer= */ false, policy).applyPolicy(policy);
        // Nothing is new. An earlier write may still be pending.
        if (existing != null && existing.equals(merged)) {
            out.count(MetricEvent.REPLICA_WRITE_CHANGED_NOTHING);
            return stateView.pendingWrite(key, owner);
        }
        out.count(MetricEvent.HINT_STORED);
        return stateView.write(List.of(new Mutation.SetHint(partition, key, owner, merged)), out);
    }

    /**
     * Stores a hint, because {@code owner} must still receive {@code state}.
     *
     * @param isInReplica whether this node's own replica has {@code state}
     * @return the id of the write
     */
    WriteId keep(int partition, Key key, NodeId owner, VersionSet state, boolean isInReplica, EventContext event) {
        boolean pointer = isInReplica && event.cluster().owns(self, partition);
        Mutation hint =
                setHint(partition, key, owner, state, pointer, event.cluster().policy(key));
        event.out().count(MetricEvent.HINT_STORED);
        return stateView.write(List.of(hint), event.out());
    }

    /**
     * Replaces the hint for {@code owner} with hints for {@code recipients}, in one log entry. If this node is a
     * recipient, it merges the state.
     */
    void reassign(int partition, Key key, NodeId owner, VersionSet hint, List<NodeId> recipients, EventContext event) {
        ClusterState clusterState = event.cluster();
        Effects out = event.out();
        boolean pointer = hint.isEmpty();
        boolean owned = clusterState.owns(self, partition);
        VersionSet state = pointer ? stateView.owned(partition, key) : hint;
        if (pointer) {
            // The new hints may copy this node's replica, which is of unknown age.
            hintFences.forget(key);
        }
        List<Mutation> mutations = new ArrayList<>(recipients.size() + 1);
        // The hint may point to a state that this node no longer has. Then there is nothing to pass on.
        for (NodeId recipient : state.isEmpty() ? List.<NodeId>of() : recipients) {
            if (!recipient.equals(self)) {
                // A pointer is enough if this node's own replica has the state, already or by the merge below.
                boolean pointerSuffices = owned && (pointer || recipients.contains(self));
                mutations.add(setHint(partition, key, recipient, state, pointerSuffices, clusterState.policy(key)));
                out.count(MetricEvent.HINT_STORED);
            } else if (!pointer) {
                VersionSet held = stateView.owned(partition, key);
                Mutation.SetState merged =
                        new Mutation.SetState(partition, key, stateMerger.absorb(held, key, state, event));
                mutations.add(merged);
                mutations.addAll(UnorderedWrites.save(self, merged, List.of(held, state), clusterState, out));
            }
        }
        mutations.add(new Mutation.DropHint(partition, key, owner));
        stateView.write(mutations, out);
    }

    /**
     * Notes that a hint is about to be stored, and that its fence is at least {@code fence}. If this node later learns
     * that it has missed a purge, it keeps the hints that are known to be newer.
     */
    void recordFence(int partition, Key key, PurgeFence fence) {
        if (fence.isNone()) {
            // The state is older than any purge. A hint without an entry counts as old too, so save the memory.
            hintFences.forget(key);
            return;
        }
        boolean first = stateView.hinted(partition, key).isEmpty();
        hintFences.note(
                partition,
                key,
                first,
                fence,
                (p, other) -> !stateView.hinted(p, other).isEmpty());
    }
}

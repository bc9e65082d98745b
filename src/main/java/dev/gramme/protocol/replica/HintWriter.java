package dev.gramme.protocol.replica;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.Effects;
import dev.gramme.protocol.core.MetricEvent;
import dev.gramme.protocol.core.Mutation;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes the hints that this node keeps for other owners. A hint is a state, or a pointer (an empty state) if this
 * node's own data already has that state.
 *
 * <p>A change of the ring can make owners of fallbacks and fallbacks of owners. So a new hint continues the existing
 * one: a hint with a state keeps having one, and a pointer to data that this node no longer owns becomes a state.
 */
final class HintWriter {
    private final NodeId self;
    private final PendingStateView stateView;
    private final StateMerger stateMerger;

    HintWriter(NodeId self, PendingStateView stateView, StateMerger stateMerger) {
        this.self = self;
        this.stateView = stateView;
        this.stateMerger = stateMerger;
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
            return existing.mergeAndRemember(state).applyPolicy(policy);
        }
        return pointer
                ? VersionSet.EMPTY
                : stateView.owned(partition, key).mergeAndRemember(state).applyPolicy(policy);
    }

    /**
     * Returns what to write of the state that this node has made of a client's write, with hints for the owners that
     * have no other fallback.
     *
     * @param hintFor null if this node owns the key, else the owner for which it stores the state as a hint
     * @param unserved those owners
     */
    List<Mutation> withHints(
            int partition,
            Key key,
            VersionSet state,
            @Nullable NodeId hintFor,
            List<NodeId> unserved,
            ConflictPolicy policy,
            Effects out) {
        Mutation own = hintFor == null
                ? new Mutation.SetState(partition, key, state)
                : setHint(partition, key, hintFor, state, false, policy);
        if (unserved.isEmpty()) {
            return List.of(own);
        }
        List<Mutation> mutations = new ArrayList<>(1 + unserved.size());
        mutations.add(own);
        for (NodeId owner : unserved) {
            mutations.add(setHint(partition, key, owner, state, hintFor == null, policy));
            out.count(MetricEvent.HINT_STORED);
        }
        return mutations;
    }

    private Mutation setHint(
            int partition, Key key, NodeId owner, VersionSet state, boolean pointer, ConflictPolicy policy) {
        return new Mutation.SetHint(partition, key, owner, hint(partition, key, owner, state, pointer, policy));
    }

    /**
     * Stores {@code state} for {@code owner}, as a fallback. Returns the token of the write to wait for; null if it is
     * durable already.
     */
    @Nullable
    Long merge(int partition, Key key, VersionSet state, NodeId owner, ClusterState clusterState, Effects out) {
        ConflictPolicy policy = clusterState.policy(key);
        VersionSet existing = stateView.hint(partition, key, owner);
        VersionSet merged = hint(partition, key, owner, state, false, policy).applyPolicy(policy);
        if (existing != null && existing.equals(merged) && stateView.isStored(key, owner)) {
            out.count(MetricEvent.REPLICA_WRITE_CHANGED_NOTHING);
            return stateView.pendingToken(key, owner);
        }
        out.count(MetricEvent.HINT_STORED);
        return stateView.write(List.of(new Mutation.SetHint(partition, key, owner, merged)), out);
    }

    /**
     * Stores a hint, because {@code owner} must still receive {@code state}.
     *
     * @return the token of the write
     */
    long keep(int partition, Key key, NodeId owner, VersionSet state, ClusterState clusterState, Effects out) {
        boolean owned = clusterState.owns(self, partition);
        VersionSet hint = hint(partition, key, owner, state, owned, clusterState.policy(key));
        out.count(MetricEvent.HINT_STORED);
        return stateView.write(List.of(new Mutation.SetHint(partition, key, owner, hint)), out);
    }

    /**
     * Replaces the hint for {@code owner} with hints for {@code recipients}, in one record. If this node is a
     * recipient, it merges the state.
     */
    void reassign(
            int partition,
            Key key,
            NodeId owner,
            VersionSet hint,
            List<NodeId> recipients,
            ClusterState clusterState,
            Effects out) {
        boolean pointer = hint.isEmpty();
        boolean owned = clusterState.owns(self, partition);
        VersionSet state = pointer ? stateView.owned(partition, key) : hint;
        List<Mutation> mutations = new ArrayList<>(recipients.size() + 1);
        for (NodeId recipient : state.isEmpty() ? List.<NodeId>of() : recipients) {
            if (!recipient.equals(self)) {
                boolean pointerSuffices = owned && (pointer || recipients.contains(self));
                VersionSet next = hint(partition, key, recipient, state, pointerSuffices, clusterState.policy(key));
                mutations.add(new Mutation.SetHint(partition, key, recipient, next));
                out.count(MetricEvent.HINT_STORED);
            } else if (!pointer) {
                VersionSet merged = stateMerger.absorb(stateView.owned(partition, key), key, state, clusterState, out);
                mutations.add(new Mutation.SetState(partition, key, merged));
            }
        }
        mutations.add(new Mutation.DropHint(partition, key, owner));
        stateView.write(mutations, out);
    }
}

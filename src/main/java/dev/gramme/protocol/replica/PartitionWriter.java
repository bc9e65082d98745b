package dev.gramme.protocol.replica;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.Effects;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.StateComparison;
import dev.gramme.protocol.message.Message;
import java.util.ArrayList;
import java.util.List;

/** Merges many keys of one partition at a time, as an owner would merge them one by one. */
public final class PartitionWriter {
    private final PendingStateView stateView;
    private final StateMerger stateMerger;

    PartitionWriter(PendingStateView stateView, StateMerger stateMerger) {
        this.stateView = stateView;
        this.stateMerger = stateMerger;
    }

    /**
     * Compares the digests that another node offers with the states of this node.
     *
     * @throws StoreBrokenException if the partition's store can't be read
     */
    public StateComparison compare(int partition, List<Message.KeyState> offers) {
        List<Key> keys = new ArrayList<>();
        List<Long> pendingTokens = new ArrayList<>();
        for (Message.KeyState offer : offers) {
            VersionSet owned = stateView.owned(partition, offer.key());
            if (StateDigest.of(owned) != offer.digest() || !stateView.isStored(offer.key(), null)) {
                keys.add(offer.key());
            } else {
                addPendingToken(offer.key(), pendingTokens);
            }
        }
        return new StateComparison(keys, pendingTokens);
    }

    private void addPendingToken(Key key, List<Long> pendingTokens) {
        Long token = stateView.pendingToken(key, null);
        if (token != null && !pendingTokens.contains(token)) {
            pendingTokens.add(token);
        }
    }

    /**
     * Merges these states into those of this node, in one write. Ignores keys of other partitions.
     *
     * @return the tokens of the writes to wait for
     * @throws StoreBrokenException if the partition's store can't be read; then nothing was done
     */
    public List<Long> merge(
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
    public List<Long> mergeAll(List<Message.KeyState> entries, ClusterState clusterState, Now now, Effects out) {
        List<Mutation> mutations = new ArrayList<>(entries.size());
        List<Long> pendingTokens = new ArrayList<>();
        for (Message.KeyState entry : entries) {
            Key key = entry.key();
            int partition = clusterState.partitionOf(key);
            stateMerger.observe(entry.state(), now);
            VersionSet owned = stateView.owned(partition, key);
            VersionSet merged = stateMerger.absorb(owned, key, entry.state(), clusterState, out);
            if (owned.equals(merged) && stateView.isStored(key, null)) {
                addPendingToken(key, pendingTokens);
            } else {
                mutations.add(new Mutation.SetState(partition, key, merged));
            }
        }
        if (!mutations.isEmpty()) {
            pendingTokens.add(stateView.write(mutations, out));
        }
        return pendingTokens;
    }
}

package dev.gramme.protocol.replica;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.Effects;
import dev.gramme.protocol.core.MetricEvent;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.PurgeFences;
import dev.gramme.protocol.message.Message;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Stores states from a backup. In one write, this node merges the keys that it owns and stores a hint for every other
 * owner. So once that is durable, hinted handoff delivers the states to all owners, whichever of them are down now and
 * however the ring changes in the meantime.
 *
 * <p>The states are merged like any others. Restoring them twice has the same effect as once, and writes since the
 * backup stay: a state that covers a version of the backup has replaced it.
 *
 * <p>If a delete has replaced it, the tombstone may have been purged since. So a backup says how old it is, by its
 * {@linkplain PurgeFences fence}, and this node refuses states that are older than it accepts from any other source.
 * The states that it accepts are in hints, and no member promises a higher fence while it has hints. So they reach
 * their owners before a tombstone that had replaced them is purged.
 */
public final class BackupRestore {
    /** Notes that a hint with at least this fence is about to be stored. */
    interface HintFenceRecorder {
        void note(int partition, Key key, long fence, PurgeFences purgeFences);
    }

    private final NodeId self;
    private final PendingStateView stateView;
    private final StateMerger stateMerger;
    private final HintWriter hints;
    private final HintFenceRecorder hintFences;

    BackupRestore(
            NodeId self,
            PendingStateView stateView,
            StateMerger stateMerger,
            HintWriter hints,
            HintFenceRecorder hintFences) {
        this.self = self;
        this.stateView = stateView;
        this.stateMerger = stateMerger;
        this.hints = hints;
        this.hintFences = hintFences;
    }

    /** Whether this node joins the ring and does not know yet how old the data that it accepts may be. */
    public boolean isWaitingForFences(List<Message.KeyState> records, ClusterState clusterState) {
        return firstOutdatedPartition(records, PurgeFences.HIGHEST - 1, clusterState) >= 0;
    }

    /** Returns the first partition for which this node accepts nothing as old as {@code fence}; -1 if there is none. */
    public int firstOutdatedPartition(List<Message.KeyState> records, long fence, ClusterState clusterState) {
        PurgeFences purgeFences = clusterState.purgeFences();
        for (Message.KeyState entry : records) {
            int partition = clusterState.partitionOf(entry.key());
            boolean own = clusterState.owns(self, partition);
            if (fence < purgeFences.minimumHintFence(partition)
                    || (own && fence < purgeFences.minimumMergeFence(partition))) {
                return partition;
            }
        }
        return -1;
    }

    /**
     * Merges the states that this node owns, and stores hints for the other owners.
     *
     * @param fence the states are not older than this fence
     * @return the tokens of the writes to wait for
     * @throws StoreBrokenException if a partition's store is needed and can't be read; then nothing was done
     */
    public Set<Long> restore(
            List<Message.KeyState> records, long fence, ClusterState clusterState, Now now, Effects out) {
        List<Mutation> mutations = new ArrayList<>();
        Set<Long> pendingTokens = new LinkedHashSet<>();
        for (Message.KeyState entry : records) {
            stateMerger.observe(entry.state(), now);
            int partition = clusterState.partitionOf(entry.key());
            List<NodeId> owners = clusterState.view().topology().owners(partition);
            boolean own = owners.contains(self);
            if (own) {
                merge(partition, entry, clusterState, out, mutations, pendingTokens);
            }
            for (NodeId owner : owners) {
                if (!owner.equals(self)) {
                    hintFences.note(partition, entry.key(), fence, clusterState.purgeFences());
                    hint(partition, entry, owner, own, clusterState, out, mutations, pendingTokens);
                }
            }
        }
        if (!mutations.isEmpty()) {
            pendingTokens.add(stateView.write(mutations, out));
        }
        return pendingTokens;
    }

    private void merge(
            int partition,
            Message.KeyState entry,
            ClusterState clusterState,
            Effects out,
            List<Mutation> mutations,
            Set<Long> pendingTokens) {
        Key key = entry.key();
        VersionSet owned = stateView.owned(partition, key);
        VersionSet merged = stateMerger.absorb(owned, key, entry.state(), clusterState, out);
        if (owned.equals(merged) && stateView.isStored(key, null)) {
            waitFor(stateView.pendingToken(key, null), pendingTokens);
        } else {
            mutations.add(new Mutation.SetState(partition, key, merged));
        }
    }

    /** @param own whether this node is an owner too; then the hint only points to its own state */
    private void hint(
            int partition,
            Message.KeyState entry,
            NodeId owner,
            boolean own,
            ClusterState clusterState,
            Effects out,
            List<Mutation> mutations,
            Set<Long> pendingTokens) {
        Key key = entry.key();
        VersionSet existing = stateView.hint(partition, key, owner);
        VersionSet hint = hints.hint(partition, key, owner, entry.state(), own, clusterState.policy(key));
        if (existing != null && existing.equals(hint) && stateView.isStored(key, owner)) {
            waitFor(stateView.pendingToken(key, owner), pendingTokens);
        } else {
            out.count(MetricEvent.HINT_STORED);
            mutations.add(new Mutation.SetHint(partition, key, owner, hint));
        }
    }

    private static void waitFor(@Nullable Long token, Set<Long> pendingTokens) {
        if (token != null) {
            pendingTokens.add(token);
        }
    }
}

package dev.gramme.protocol.replica;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.Effects;
import dev.gramme.protocol.core.PurgeFences;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.message.Message;
import java.util.List;
import java.util.Set;

/**
 * Stores states from a backup. In one write, this node merges the keys that it owns and stores a hint for every other
 * owner. So once that is durable, hinted handoff delivers the states to all owners, whichever of them are down now and
 * however the ring changes in the meantime.
 *
 * <p>The states are merged like any others. Restoring them twice has the same effect as once, and writes since the
 * backup stay: a state that covers a version of the backup has replaced it.
 *
 * <p>A value that was deleted after the backup would come back if its tombstone has been purged since. So a backup says
 * how old it is by its fence, and the caller checks that with {@link #firstOutdatedPartition}. No later purge can
 * overtake the accepted states: they are in hints, and a purge waits until every member has delivered its hints for the
 * partition.
 */
public final class BackupRestore {

    private final NodeId self;
    private final PartitionWriter writer;
    private final HintWriter hints;

    BackupRestore(NodeId self, PartitionWriter writer, HintWriter hints) {
        this.self = self;
        this.writer = writer;
        this.hints = hints;
    }

    /** Whether this node joins the ring and does not know yet how old the data that it accepts may be. */
    public boolean isWaitingForFences(List<Message.KeyState> keyStates, ClusterState clusterState) {
        // A joining node doesn't know past purges yet, so it refuses all data. Detect that by offering the
        // second-highest fence, which every other node accepts.
        return firstOutdatedPartition(keyStates, PurgeFence.of(PurgeFence.HIGHEST.value() - 1), clusterState) >= 0;
    }

    /**
     * Returns the first partition for which this node accepts nothing as old as {@code fence}; -1 if there is none. An
     * owner merges the states besides keeping hints, so they must also be no older than its own last purge, or they
     * could bring deleted values back into its replica.
     */
    public int firstOutdatedPartition(List<Message.KeyState> keyStates, PurgeFence fence, ClusterState clusterState) {
        PurgeFences purgeFences = clusterState.purgeFences();
        for (Message.KeyState entry : keyStates) {
            int partition = clusterState.partitionOf(entry.key());
            boolean own = clusterState.owns(self, partition);
            PurgeFence restored = purgeFences.fenceOfRestored(partition, fence);
            if (restored.isOlderThan(purgeFences.minimumHintFence(partition))
                    || (own && restored.isOlderThan(purgeFences.minimumMergeFence(partition)))) {
                return partition;
            }
        }
        return -1;
    }

    /**
     * Merges the states that this node owns, and stores hints for the other owners.
     *
     * @param fence the states are not older than this fence
     * @return the ids of the writes to wait for
     * @throws StoreBrokenException if a partition's store is needed and can't be read; then nothing was done
     */
    public Set<WriteId> restore(
            List<Message.KeyState> keyStates, PurgeFence fence, ClusterState clusterState, Now now, Effects out) {
        PartitionWriter.Batch batch = writer.new Batch();
        for (Message.KeyState entry : keyStates) {
            Key key = entry.key();
            batch.observe(entry.state(), now);
            int partition = clusterState.partitionOf(key);
            List<NodeId> owners = clusterState.view().topology().owners(partition);
            boolean own = owners.contains(self);
            if (own) {
                batch.merge(partition, entry, clusterState, now, out);
            }
            for (NodeId owner : owners) {
                if (!owner.equals(self)) {
                    PurgeFences fences = clusterState.purgeFences();
                    hints.recordFence(partition, key, fences.fenceOfRestored(partition, fence));
                    // If this node is an owner too, the hint only points to its own state.
                    VersionSet hint = hints.hint(partition, key, owner, entry.state(), own, clusterState.policy(key));
                    batch.setHint(partition, key, owner, hint, out);
                }
            }
        }
        return batch.write(out);
    }
}

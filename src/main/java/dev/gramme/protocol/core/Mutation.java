package dev.gramme.protocol.core;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.replica.IncompletePartitions;
import dev.gramme.protocol.message.KeyDigest;
import dev.gramme.protocol.message.StateDelta;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One change to what a node stores; the unit of the commit log. Each holds a whole state, so the last one of a kind
 * wins.
 *
 * <p>In a purge, every node first promises the fence ({@link PromiseFence}), and then the owners carry the purge out
 * ({@link Purge}). An owner refuses data from before its purged fence.
 */
public sealed interface Mutation {
    int partition();

    /** A change to one key. */
    sealed interface KeyMutation extends Mutation {
        Key key();
    }

    /**
     * Stores the state that this node holds of the key as an owner.
     *
     * @param delta from the state that it replaces, which the log may write instead; null if there is none
     */
    record SetState(
            int partition,
            Key key,
            VersionSet state,
            @Nullable StateDelta delta) implements KeyMutation {
        public SetState(int partition, Key key, VersionSet state) {
            this(partition, key, state, /* delta= */ null);
        }
    }

    /**
     * Stores a hint for {@code owner}, in place of an earlier one for the same key and owner. An empty state points to
     * this node's own state of the key.
     */
    record SetHint(int partition, Key key, NodeId owner, VersionSet state) implements KeyMutation {}

    /** Removes a hint that was delivered, has expired, or was passed on to other nodes. */
    record DropHint(int partition, Key key, NodeId owner) implements KeyMutation {}

    /**
     * Adds an entry to the outbox, such as an update of an index, in place of an earlier one.
     *
     * @param partition of the value, not of the entry
     */
    record SetPendingUpdate(int partition, Key entry, VersionSet state) implements Mutation {}

    /** Removes an entry from the outbox. */
    record DropPendingUpdate(int partition, Key entry) implements Mutation {}

    /** Removes all that this node holds of the partition as an owner, because it no longer owns it. Hints stay. */
    record DropPartition(int partition) implements Mutation {}

    /**
     * Does as {@link DropPartition}, but moves the data to the quarantine on the disk, for an operator to look at. The
     * partition is marked incomplete ({@link IncompletePartitions}) before this is written. In the same atomic step the
     * purged fence of the partition rises to {@code purgedFence}, if it was lower.
     */
    record QuarantinePartition(int partition, PurgeFence purgedFence) implements Mutation {
        /** Leaves the purged fence as it is. */
        public QuarantinePartition(int partition) {
            this(partition, PurgeFence.NONE);
        }
    }

    /**
     * Changes nothing. When it is durable, so is everything written before it. A rebuild or a transfer waits for one
     * before it reports its end. It may have skipped keys that were equal only in memory, and a crash would lose those.
     */
    record Barrier(int partition) implements Mutation {}

    /**
     * Removes those of {@code keys} whose state still has the given digest when this is carried out. In the same atomic
     * step the purged fence of the partition rises to {@code purgedFence}, if it was lower. The digest spares a key
     * that was written again after the owners agreed to purge it.
     */
    record Purge(int partition, PurgeFence purgedFence, List<KeyDigest> keys) implements Mutation {}

    /**
     * Promises that this node keeps no hint of the partition that is older than {@code fence}. The highest promise
     * holds, even after the partition was dropped.
     *
     * @param isInternal whether the purge under this fence is known to remove nothing that a client wrote. Then the
     *     {@linkplain PurgeFences#restoreFence restore fence} stays as it is
     */
    record PromiseFence(int partition, PurgeFence fence, boolean isInternal) implements Mutation {
        public PromiseFence(int partition, PurgeFence fence) {
            this(partition, fence, /* isInternal= */ false);
        }
    }

    /**
     * Whether the log must be fsynced before this log entry, a list of mutations that is written atomically, is
     * reported as durable, whatever durability clients chose. That is so for promises, purges and Paxos votes on strong
     * keys (states with a register), because other nodes rely on them permanently.
     */
    static boolean mustBeFsynced(List<Mutation> logEntry) {
        for (int i = 0; i < logEntry.size(); i++) {
            Mutation mutation = logEntry.get(i);
            if (mutation instanceof PromiseFence
                    || mutation instanceof Purge
                    || (mutation instanceof SetState set && set.state().register() != null)) {
                return true;
            }
        }
        return false;
    }
}

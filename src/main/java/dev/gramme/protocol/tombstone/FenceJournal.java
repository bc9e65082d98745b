package dev.gramme.protocol.tombstone;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.core.Effects;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.message.KeyDigest;
import dev.gramme.protocol.message.PurgeRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Makes the steps of the purge protocol durable, for one data loop. It writes promises, purges and quarantines to the
 * commit log, and updates {@link PartitionFences} as the writes end. Each partition has at most one such log entry in
 * flight. Not thread-safe.
 */
final class FenceJournal {
    enum Kind {
        PROMISE,
        PURGE,
        /** Drops some hints, before the log entry that removes the rest. */
        DROP_HINTS,
        /** Quarantines data that may be older than a missed purge, and promises its fence. */
        QUARANTINE,
        /** A joining node's first promise. */
        FIRST_PROMISE,
        /** The purged fence of a partition that this node gains or rebuilds. */
        PURGED_FENCE
    }

    /**
     * A log entry on its way to the disk.
     *
     * @param waiter null if no leader of a round waits for it
     */
    record PendingWrite(
            Kind kind,
            int partition,
            PurgeFence fence,
            @Nullable Waiter waiter) {
        PendingWrite(Kind kind, int partition, PurgeFence fence) {
            this(kind, partition, fence, /* waiter= */ null);
        }
    }

    record Waiter(NodeId leader, long requestId) {}

    /** Is told when a log entry is durable, and then calls {@link #persisted}. */
    interface Listener {
        void persisted(PendingWrite write, EventContext event);
    }

    private final NodeId self;
    private final PurgeStore purgeStore;
    private final PartitionFences fences;
    private final Listener listener;
    private final PurgeWitnesses witnesses;
    /** By partition. */
    private final Map<Integer, PendingWrite> pending = new HashMap<>();
    /** The purged fences on the disk, of partitions that this node gains. */
    private final Map<Integer, PurgeFence> storedPurgedFences = new HashMap<>();

    FenceJournal(NodeId self, PurgeStore purgeStore, PartitionFences fences, Listener listener) {
        this.self = self;
        this.purgeStore = purgeStore;
        this.fences = fences;
        this.listener = listener;
        this.witnesses = new PurgeWitnesses(self, purgeStore, fences);
    }

    PurgeWitnesses witnesses() {
        return witnesses;
    }

    boolean isWriting(int partition) {
        return pending.containsKey(partition);
    }

    /** Writes a promise for which {@code requester} waits. */
    void promise(NodeId requester, PurgeRequest.Raise raise, Effects out) {
        write(
                List.of(new Mutation.PromiseFence(raise.partition(), raise.fence(), raise.isInternal())),
                new PendingWrite(Kind.PROMISE, raise.partition(), raise.fence(), new Waiter(requester, raise.id())),
                out);
    }

    /** Writes a purge for which {@code requester} waits. */
    void purge(NodeId requester, long id, int partition, PurgeFence fence, List<KeyDigest> keys, Effects out) {
        witnesses.carriedOut(partition, fence);
        write(
                List.of(new Mutation.Purge(partition, fence, keys)),
                new PendingWrite(Kind.PURGE, partition, fence, new Waiter(requester, id)),
                out);
    }

    private void write(List<Mutation> logEntry, PendingWrite write, Effects out) {
        pending.put(write.partition, write);
        out.await(out.persist(logEntry), (writeId, event) -> listener.persisted(write, event));
    }

    /** Notes that a log entry is durable. */
    void persisted(PendingWrite write) {
        int p = write.partition;
        pending.remove(p);
        switch (write.kind) {
            case PROMISE -> fences.promiseStored(p, write.fence);
            case QUARANTINE -> fences.quarantineStored(p, write.fence);
            case FIRST_PROMISE -> {
                fences.promiseStarted(p, write.fence, /* isInternal= */ false);
                fences.promiseStored(p, write.fence);
                fences.accept(p, write.fence);
            }
            case PURGED_FENCE -> storedPurgedFences.merge(p, write.fence, PurgeFence::max);
            case PURGE, DROP_HINTS -> {}
        }
    }

    /** Promises the fence of a missed purge that the owners have not confirmed, and removes nothing. */
    void promiseAndKeep(int p, PurgeFence purgedFence, Effects out) {
        witnesses.overruled(p, purgedFence);
        fences.promiseStarted(p, purgedFence, /* isInternal= */ false);
        write(List.of(new Mutation.PromiseFence(p, purgedFence)), new PendingWrite(Kind.PROMISE, p, purgedFence), out);
    }

    /** Whether a log entry that quarantines data is on its way. */
    boolean isQuarantining() {
        return pending.values().stream()
                .anyMatch(write -> write.kind == Kind.QUARANTINE || write.kind == Kind.DROP_HINTS);
    }

    /**
     * Quarantines the whole partition, whether this node owns it or not, and drops the hints that may be older than the
     * purge. One log entry holds that, the promise and the purged fence, so it is done completely or not at all.
     *
     * @return false if it must be tried again later: some hints have to be dropped first, or the partition can't be
     *     marked incomplete
     */
    boolean quarantine(int p, PurgeFence purgedFence, EventContext event) {
        Topology topology = event.cluster().view().topology();
        // This node is outside the ring, so purges may have gone on without it since it took even its latest hints.
        if (!event.cluster().view().serves(self)) {
            purgeStore.forgetHintFences();
        }
        boolean holds = purgeStore.holds(p);
        PurgeStore.HintDrops hints = purgeStore.hintDrops(p, purgedFence);
        if (!hints.complete()) {
            dropHintsFirst(p, hints, event.out());
            return false;
        }
        // Before anything is removed, the partition must be marked incomplete, so that this node's answers stop
        // counting for reads. A settled owner needs the marker even if it holds nothing.
        if ((holds || topology.settled().owns(self, p)) && !purgeStore.prepareQuarantine(p)) {
            return false;
        }
        boolean owns = topology.owns(self, p);
        List<Mutation> logEntry = new ArrayList<>(hints.mutations());
        logEntry.add(new Mutation.PromiseFence(p, purgedFence));
        if (holds) {
            // Only an owner takes over the purged fence; NONE leaves it as it is.
            logEntry.add(new Mutation.QuarantinePartition(p, owns ? purgedFence : PurgeFence.NONE));
        } else if (owns) {
            // A purge without keys only raises the purged fence.
            logEntry.add(new Mutation.Purge(p, purgedFence, List.of()));
        }
        fences.quarantining(p, purgedFence);
        write(logEntry, new PendingWrite(Kind.QUARANTINE, p, purgedFence), event.out());
        return true;
    }

    /**
     * Drops some hints in a log entry of their own, because not all can be dropped together with the promise. The
     * caller tries again later: the promise must not reach the disk while an outdated hint is left.
     */
    private void dropHintsFirst(int p, PurgeStore.HintDrops hints, Effects out) {
        if (!hints.mutations().isEmpty()) {
            write(hints.mutations(), new PendingWrite(Kind.DROP_HINTS, p, PurgeFence.NONE), out);
        }
    }

    /** Whether this node has hints or states of the partition. */
    boolean keepsAnything(int partition) {
        return purgeStore.keepsHints(partition) || purgeStore.holds(partition);
    }

    /**
     * Makes the first promise of a joining node, which accepts nothing yet. The fence is one that an owner uses, so no
     * purge has a higher one. The log entry also drops or quarantines what the node still holds from an earlier
     * membership. Once it is durable, the node accepts data that is not older.
     *
     * @return whether the node's data was read, which is enough work for one event
     */
    boolean promiseFirst(int p, PurgeFence fence, Effects out) {
        if (!fences.acceptsNothing(p) || isWriting(p)) {
            return false;
        }
        // The disk has this promise already, as after a restart during the join. So nothing here is older.
        if (!fences.isUnpromised(p, fence)) {
            fences.accept(p, fence);
            return false;
        }
        if (!purgeStore.isWritable()) {
            return false;
        }
        PurgeStore.HintDrops hints = purgeStore.hintDrops(p, PurgeFence.HIGHEST);
        if (!hints.complete()) {
            dropHintsFirst(p, hints, out);
            return true;
        }
        boolean holds = purgeStore.holds(p);
        if (holds && !purgeStore.prepareQuarantine(p)) {
            return true;
        }
        List<Mutation> logEntry = new ArrayList<>(hints.mutations());
        logEntry.add(new Mutation.PromiseFence(p, fence));
        if (holds) {
            logEntry.add(new Mutation.QuarantinePartition(p));
        }
        write(logEntry, new PendingWrite(Kind.FIRST_PROMISE, p, fence), out);
        return true;
    }

    /**
     * Whether this node's disk has {@code purgedFence}, the highest that any owner reported. If not, starts to write
     * it.
     *
     * @param gains whether this node gains the partition, so that the fence becomes its own purged fence
     */
    boolean isStored(int partition, PurgeFence purgedFence, boolean gains, Effects out) {
        if (fences.isUnpromised(partition, purgedFence)) {
            // An owner has reported a purge that this node has not promised on its disk. That is handled like any
            // missed purge, which ends with the promise, so wait for it.
            return false;
        }
        if (!gains || purgedFence.isAtMost(storedPurgedFences.getOrDefault(partition, PurgeFence.NONE))) {
            return true;
        }
        raisePurgedFence(partition, purgedFence, out);
        return false;
    }

    /** Takes over a purge that this node has promised and not carried out, unless the log can't take that now. */
    void raisePurgedFence(int partition, PurgeFence purgedFence, Effects out) {
        if (!isWriting(partition) && purgeStore.isWritable()) {
            write(
                    List.of(new Mutation.Purge(partition, purgedFence, List.of())),
                    new PendingWrite(Kind.PURGED_FENCE, partition, purgedFence),
                    out);
        }
    }

    /** Forgets how old the hints are that this node took as a non-member: they may be older than it thinks. */
    void becomesMember() {
        purgeStore.forgetHintFences();
    }

    /** Forgets which fences were stored for the last change of the ring. They say nothing about the next one. */
    void topologyChanged() {
        storedPurgedFences.clear();
    }
}

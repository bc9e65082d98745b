package dev.gramme.protocol.tombstone;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.core.Effects;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.message.KeyDigest;
import dev.gramme.protocol.message.PurgeRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Makes the steps of the purge protocol durable, for one data loop. It writes promises, purges and quarantines
 * ({@link #quarantineOutdatedData}) to the commit log, and updates {@link PartitionFences} as the writes end. Each
 * partition has at most one such log entry in flight. Not thread-safe.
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
        /** The purged fence of a partition that this node gains. */
        PURGED_FENCE
    }

    /**
     * A log entry on its way to the disk.
     *
     * @param requester the node that waits for it; null if none does
     * @param id of the requester's request; 0 if there is none
     */
    record PendingWrite(Kind kind, @Nullable NodeId requester, long id, int partition, PurgeFence fence) {}

    /** Is told when a log entry is durable or has failed, and then calls {@link #writeEnded}. */
    interface Listener {
        void writeEnded(PendingWrite write, boolean durable, EventContext event);
    }

    /**
     * A missed purge that this node must react to later.
     *
     * @param purgedFence the fence of the purge
     * @param retryNanos the earliest time for the next attempt
     */
    private record Retry(PurgeFence purgedFence, long retryNanos) {}

    /** A partition that could not be quarantined is tried again after this time. */
    private static final int RETRY_MILLIS = 1_000;

    private final NodeId self;
    private final PurgeStore purgeStore;
    private final PartitionFences fences;
    private final Listener listener;
    private final PurgeWitnesses witnesses;
    /** By partition. */
    private final Map<Integer, PendingWrite> pending = new HashMap<>();
    /** The purged fences on the disk, of partitions that this node gains. */
    private final Map<Integer, PurgeFence> storedPurgedFences = new HashMap<>();
    /** By partition, missed purges that this node can't react to yet. */
    private final SortedMap<Integer, Retry> retries = new TreeMap<>();
    /** The partition that was quarantined, or tried, last. */
    private int lastPartition = -1;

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

    /** Whether a quarantine waits for a search, which advances with each tick. */
    boolean isSearching() {
        return retries.containsKey(lastPartition) && purgeStore.isFindingOwnVersions(lastPartition);
    }

    boolean isWriting(int partition) {
        return pending.containsKey(partition);
    }

    /** Writes a promise for which {@code requester} waits. */
    void promise(NodeId requester, PurgeRequest.Raise raise, Effects out) {
        write(
                List.of(new Mutation.PromiseFence(raise.partition(), raise.fence(), raise.isInternal())),
                new PendingWrite(Kind.PROMISE, requester, raise.id(), raise.partition(), raise.fence()),
                out);
    }

    /** Writes a purge for which {@code requester} waits. */
    void purge(NodeId requester, long id, int partition, PurgeFence fence, List<KeyDigest> keys, Effects out) {
        witnesses.carriedOut(partition, fence);
        write(
                List.of(new Mutation.Purge(partition, fence, keys)),
                new PendingWrite(Kind.PURGE, requester, id, partition, fence),
                out);
    }

    private void write(List<Mutation> logEntry, PendingWrite write, Effects out) {
        pending.put(write.partition, write);
        out.await(out.persist(logEntry), (writeId, event) -> listener.writeEnded(write, /* durable= */ true, event));
    }

    /** Notes that a log entry is durable or has failed. */
    void writeEnded(PendingWrite write, boolean durable, EventContext event) {
        int p = write.partition;
        pending.remove(p);
        switch (write.kind) {
            case PROMISE -> {
                if (durable) {
                    fences.promiseStored(p, write.fence);
                }
            }
            case QUARANTINE -> {
                if (!durable) {
                    // The log has refused the entry, so the outdated data is visible again. A rebuild that ran
                    // meanwhile did not see that data, and must not make the partition complete. Try again after a
                    // pause.
                    purgeStore.quarantineFailed(p);
                    remember(p, write.fence, event.nanosIn(RETRY_MILLIS));
                }
                fences.quarantineFinished(p, write.fence, durable);
            }
            case FIRST_PROMISE -> {
                if (durable) {
                    fences.promiseStarted(p, write.fence, /* isInternal= */ false);
                    fences.promiseStored(p, write.fence);
                    fences.accept(p, write.fence);
                } else {
                    purgeStore.quarantineFailed(p);
                }
            }
            case PURGED_FENCE -> {
                if (durable) {
                    storedPurgedFences.merge(p, write.fence, PurgeFence::max);
                }
            }
            case PURGE, DROP_HINTS -> {}
        }
    }

    /**
     * Reacts to purges that this node has missed: quarantines older data, if the {@link PurgeWitnesses} agree.
     *
     * <p>Owners purge only what every node has promised. If this node hears of a purge that it has not promised, its
     * disk was restored to an earlier state or replaced, or it was not a member at that time. So it quarantines what it
     * holds of the partition, whether it owns it or not, and the other owners send it again. It also drops hints that
     * may be older.
     *
     * <p>One log entry holds all of that, the promise and the purged fence, so it is done completely or not at all.
     * Only if there are very many hints, most of them are dropped by earlier entries; they must go in any case. One
     * partition is handled per event, and the next one only after its entry is finished: the log's queue has room for
     * the largest entry, not for one of every partition.
     *
     * <p>Versions that this node created in this boot stay, because it may have acknowledged them and no other node
     * need hold them. They bring nothing back. A purge removes only states that all owners confirmed before any node
     * promised. This node's promise came before this boot, or the node would remember it, and it makes no other promise
     * until it has reacted. So no purged state contains a version of this boot. The context kept with these versions
     * covers none of the versions that are quarantined. All others that it covers were replaced, which no purge
     * changes.
     *
     * <p>Versions of other nodes are quarantined. Their creators hold them, and so do the nodes that they were
     * replicated to.
     */
    void quarantineOutdatedData(EventContext event) {
        SortedMap<Integer, PurgeFence> missed = fences.takeMissedPurges();
        if (missed.isEmpty()) {
            return;
        }
        // A purge whose fence this node has promised in the meantime was not missed after all.
        missed.entrySet().removeIf(each -> !fences.isUnpromised(each.getKey(), each.getValue()));
        missed.entrySet().removeIf(each -> !isWitnessed(each.getKey(), each.getValue(), event));
        // A write of this event that the store does not show yet would be missing from the versions to keep, and be
        // quarantined with the rest. So wait for a later event.
        Map.Entry<Integer, PurgeFence> next =
                isQuarantining() || purgeStore.hasUnappliedWrites() || !purgeStore.isWritable()
                        ? null
                        : choosePartition(missed, event);
        if (next != null) {
            lastPartition = next.getKey();
            // The versions that this node has created in this boot must survive the quarantine. While another thread is
            // still searching for them, come back with the next tick.
            if (purgeStore.holds(lastPartition) && !purgeStore.findOwnVersions(lastPartition, event)) {
                remember(lastPartition, next.getValue(), event.nanos());
            } else if (quarantine(lastPartition, next.getValue(), event)) {
                event.out().count(MetricEvent.COLLECTION_UNKNOWN_HERE);
            } else {
                remember(lastPartition, next.getValue(), event.nanosIn(RETRY_MILLIS));
            }
        }
        // takeMissedPurges() has emptied the list, so keep the other partitions for the next tick.
        missed.forEach((p, purgedFence) -> {
            if (next == null || p != lastPartition) {
                remember(p, purgedFence, event.nanos());
            }
        });
    }

    /**
     * Returns whether to quarantine the partition. If the owners' answers say to keep the data, this starts the promise
     * of the fence instead. Until that promise is durable, the missed purge is judged again with each tick.
     */
    private boolean isWitnessed(int p, PurgeFence purgedFence, EventContext event) {
        PurgeWitnesses.Decision decision = witnesses.judge(p, purgedFence, event);
        if (decision == PurgeWitnesses.Decision.QUARANTINE) {
            return true;
        }
        if (decision == PurgeWitnesses.Decision.KEEP && !isWriting(p) && purgeStore.isWritable()) {
            witnesses.overruled(p, purgedFence);
            fences.promiseStarted(p, purgedFence, /* isInternal= */ false);
            write(
                    List.of(new Mutation.PromiseFence(p, purgedFence)),
                    new PendingWrite(Kind.PROMISE, /* requester= */ null, /* id= */ 0, p, purgedFence),
                    event.out());
            event.out().count(MetricEvent.PURGE_OVERRULED);
        }
        remember(p, purgedFence, event.nanos());
        return false;
    }

    /** Whether a log entry that quarantines data is on its way. It may take up much of the log's queue. */
    private boolean isQuarantining() {
        return pending.values().stream()
                .anyMatch(write -> write.kind == Kind.QUARANTINE || write.kind == Kind.DROP_HINTS);
    }

    /** Chooses the one partition to handle in this event: the one that is being searched, or else each in turn. */
    private Map.@Nullable Entry<Integer, PurgeFence> choosePartition(
            SortedMap<Integer, PurgeFence> missed, EventContext event) {
        Map.Entry<Integer, PurgeFence> next = null;
        for (Map.Entry<Integer, PurgeFence> each : missed.entrySet()) {
            int p = each.getKey();
            Retry retry = retries.get(p);
            boolean paused = retry != null && event.nanos() - retry.retryNanos < 0;
            // A joining node that accepts nothing yet removes its old data with its first promise, which comes first.
            if (!paused && !fences.acceptsNothing(p) && !isWriting(p)) {
                if (purgeStore.isFindingOwnVersions(p) && purgeStore.holds(p)) {
                    return each;
                }
                if (next == null || (next.getKey() <= lastPartition && p > lastPartition)) {
                    next = each;
                }
            }
        }
        return next;
    }

    /** Schedules another reaction to a missed purge. Of two for one partition, the higher fence and later time win. */
    private void remember(int p, PurgeFence purgedFence, long retryNanos) {
        retries.merge(
                p,
                new Retry(purgedFence, retryNanos),
                (a, b) -> new Retry(
                        PurgeFence.max(a.purgedFence, b.purgedFence),
                        a.retryNanos - b.retryNanos > 0 ? a.retryNanos : b.retryNanos));
    }

    /**
     * Reports the missed purges whose retry is due to the fences again, for {@link #quarantineOutdatedData} to find.
     */
    void tick(EventContext event) {
        retries.entrySet().removeIf(each -> {
            boolean due = event.nanos() - each.getValue().retryNanos >= 0;
            if (due) {
                fences.observe(each.getKey(), /* fence= */ PurgeFence.NONE, each.getValue().purgedFence);
            }
            return due;
        });
    }

    /**
     * Starts the log entry that quarantines the partition. Returns false if that must be tried again later: some hints
     * have to be dropped first, or the store can't be read or marked incomplete.
     */
    private boolean quarantine(int p, PurgeFence purgedFence, EventContext event) {
        Topology topology = event.cluster().view().topology();
        boolean holds = purgeStore.holds(p);
        List<Mutation> ownVersions = holds ? purgeStore.ownVersionsToKeep(p) : List.of();
        PurgeStore.HintDrops hints = purgeStore.hintDrops(p, purgedFence, /* keepOwnVersions= */ true);
        if (!hints.complete()) {
            dropHintsFirst(p, hints, event.out());
            return false;
        }
        // Before anything is removed, the partition must be marked incomplete, so that this node's answers stop
        // counting for reads. A settled owner needs the marker even if it holds nothing.
        if (ownVersions == null || ((holds || topology.settled().owns(self, p)) && !purgeStore.prepareQuarantine(p))) {
            return false;
        }
        boolean owns = topology.owns(self, p);
        List<Mutation> logEntry = new ArrayList<>(hints.mutations());
        logEntry.add(new Mutation.PromiseFence(p, purgedFence));
        if (holds) {
            // Only an owner takes over the purged fence; NONE leaves it as it is.
            logEntry.add(new Mutation.QuarantinePartition(p, owns ? purgedFence : PurgeFence.NONE));
            logEntry.addAll(ownVersions);
        } else if (owns) {
            // A purge without keys only raises the purged fence.
            logEntry.add(new Mutation.Purge(p, purgedFence, List.of()));
        }
        fences.quarantining(p, purgedFence);
        write(
                logEntry,
                new PendingWrite(Kind.QUARANTINE, /* requester= */ null, /* id= */ 0, p, purgedFence),
                event.out());
        return true;
    }

    /**
     * Drops some hints in a log entry of their own, because not all can be dropped together with the promise. The
     * caller tries again later: the promise must not reach the disk while an outdated hint is left.
     */
    private void dropHintsFirst(int p, PurgeStore.HintDrops hints, Effects out) {
        if (!hints.mutations().isEmpty()) {
            write(
                    hints.mutations(),
                    new PendingWrite(Kind.DROP_HINTS, /* requester= */ null, /* id= */ 0, p, PurgeFence.NONE),
                    out);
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
        PurgeStore.HintDrops hints = purgeStore.hintDrops(p, PurgeFence.HIGHEST, /* keepOwnVersions= */ false);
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
        write(logEntry, new PendingWrite(Kind.FIRST_PROMISE, /* requester= */ null, /* id= */ 0, p, fence), out);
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
        if (!isWriting(partition) && purgeStore.isWritable()) {
            write(
                    List.of(new Mutation.Purge(partition, purgedFence, List.of())),
                    new PendingWrite(Kind.PURGED_FENCE, /* requester= */ null, /* id= */ 0, partition, purgedFence),
                    out);
        }
        return false;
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

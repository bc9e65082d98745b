package dev.gramme.protocol.tombstone;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.core.PurgeFences;
import java.util.Arrays;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The current, promised and purged fence of each partition of one data loop.
 *
 * <p>Promised fences are on the disk. A current fence above the promised one is only in memory, and a restart falls
 * back to the promise. Every node promises a fence before the owners purge. So a node that hears of a purge above its
 * promise has <i>missed</i> it, and quarantines its replica of the partition.
 */
public final class PartitionFences implements PurgeFences {
    /** The promises of this node for one partition, and the limits of what it accepts there. */
    private static final class State {
        /** A current fence that is not promised yet. */
        PurgeFence adopted = PurgeFence.NONE;
        /** The highest fence that another node has named. */
        PurgeFence reported = PurgeFence.NONE;
        /** The highest purged fence that another node has named. */
        PurgeFence reportedPurge = PurgeFence.NONE;
        /** The promised fence, on the disk or on its way there. */
        PurgeFence promised;
        /** The promised fence on the disk. */
        PurgeFence stored;

        /** The highest promise for a purge that may remove clients' data. Older backups are refused. */
        PurgeFence restore;

        /** The fence below which data is being quarantined, by a log entry that also promises it; else NONE. */
        PurgeFence quarantining = PurgeFence.NONE;
        /**
         * While this node is still asking the owners for their fences, the lowest fence of a state that it merges;
         * otherwise NONE. The purged fence is a lower limit in any case.
         */
        PurgeFence mergeFloor = PurgeFence.NONE;
        /** The same for hints. */
        PurgeFence hintFloor = PurgeFence.NONE;

        /** Whether this node had no states or hints of the partition when it started. */
        boolean startedEmpty;
        /** Whether no other owner has told this node its fences since it started. */
        boolean awaitsOwners;

        State(PurgeFence promised, PurgeFence restore) {
            this.restore = restore;
            this.promised = promised;
            this.stored = promised;
        }

        PurgeFence promisedFence() {
            return PurgeFence.max(promised, quarantining);
        }
    }

    private final NodeId self;
    private final PurgeStore purgeStore;
    /** By partition. */
    private final State[] states;
    /** By partition, purges that this node has heard of and never promised. */
    private SortedMap<Integer, PurgeFence> missed = new TreeMap<>();

    /** By partition, see {@link #inheritedPurges}. */
    private final SortedMap<Integer, PurgeFence> inherited = new TreeMap<>();

    private Topology topology;

    public PartitionFences(NodeId self, Topology topology, PurgeStore purgeStore) {
        this.self = self;
        this.topology = topology;
        this.purgeStore = purgeStore;
        this.states = new State[topology.settled().partitions()];
        Arrays.setAll(
                states,
                partition -> new State(purgeStore.promisedFence(partition), purgeStore.restoreFence(partition)));
    }

    /** @param asksOwners whether this node asks the other owners for their fences */
    void started(int partition, boolean asksOwners) {
        State state = states[partition];
        state.startedEmpty = !purgeStore.holds(partition) && !purgeStore.keepsHints(partition);
        state.awaitsOwners = asksOwners;
    }

    boolean startedEmpty(int partition) {
        return states[partition].startedEmpty;
    }

    @Override
    public boolean awaitsOwners(int partition) {
        return states[partition].awaitsOwners
                && !topology.remainingOwners(partition, self).isEmpty();
    }

    /** Notes that another owner has told its fences, or that there is none to ask. */
    void stopAwaitingOwners(int partition) {
        states[partition].awaitsOwners = false;
    }

    @Override
    public boolean hasMissedPurge(int partition) {
        return isUnpromised(partition, states[partition].reportedPurge);
    }

    /**
     * Forgets a current fence that is not promised yet in each partition that this node gains. Owners may use a fence
     * only if they have confirmed the keys of its purge, and this node has not.
     */
    void topologyChanged(Topology next) {
        for (int partition = 0; partition < states.length; partition++) {
            boolean ownedThroughout =
                    topology.settled().owns(self, partition) && next.settled().owns(self, partition);
            if (!ownedThroughout && next.owns(self, partition)) {
                states[partition].adopted = PurgeFence.NONE;
            }
        }
        topology = next;
    }

    @Override
    public PurgeFence fence(int partition) {
        State state = states[partition];
        return PurgeFence.max(state.adopted, state.promised);
    }

    @Override
    public PurgeFence forwardingFence(int partition) {
        return PurgeFence.max(fence(partition), states[partition].reported);
    }

    @Override
    public PurgeFence promisedFence(int partition) {
        return states[partition].promisedFence();
    }

    @Override
    public PurgeFence restoreFence(int partition) {
        return PurgeFence.max(states[partition].restore, states[partition].quarantining);
    }

    @Override
    public PurgeFence minimumHintFence(int partition) {
        State state = states[partition];
        return PurgeFence.max(state.promisedFence(), state.hintFloor);
    }

    @Override
    public PurgeFence purgedFence(int partition) {
        return purgeStore.purgedFence(partition);
    }

    @Override
    public PurgeFence minimumMergeFence(int partition) {
        State state = states[partition];
        PurgeFence minimum = PurgeFence.max(purgeStore.purgedFence(partition), state.mergeFloor);
        // An owner that has promised a fence and not purged relies on its tombstones to defeat older copies. This one
        // has lost them, and the others may have purged theirs.
        return state.stored.isNewerThan(minimum) && isRefilling(partition) ? state.stored : minimum;
    }

    private boolean isRefilling(int partition) {
        return purgeStore.isRebuildingDamage(partition)
                && !topology.remainingOwners(partition, self).isEmpty();
    }

    /**
     * Takes note of another node's fences, each NONE if unknown. A purged fence above this node's promise reveals a
     * missed purge, to which {@link MissedPurges} reacts.
     *
     * <p>A fence exists only after all owners have confirmed the keys of its purge. So a node that does not own the
     * partition adopts a higher current fence at once. An owner waits until the purge's leader asks it, because it may
     * have lost what it confirmed.
     */
    @Override
    public void observe(int partition, PurgeFence fence, PurgeFence purgedFence) {
        if (partition >= states.length) {
            return;
        }
        State state = states[partition];
        // A promise that is not durable yet was reported to nobody, so no purge can rest on it: compare with the stored
        // one. A purge that is being dealt with already is not noted again.
        if (purgedFence.isNewerThan(state.stored) && purgedFence.isNewerThan(state.quarantining)) {
            missed.merge(partition, purgedFence, PurgeFence::max);
        }
        if (purgedFence.isNewerThan(purgedFence(partition))
                && purgedFence.isAtMost(state.stored)
                && isRefilling(partition)) {
            inherited.merge(partition, purgedFence, PurgeFence::max);
        }
        state.reported = PurgeFence.max(state.reported, PurgeFence.max(fence, purgedFence));
        state.reportedPurge = PurgeFence.max(state.reportedPurge, purgedFence);
        if (fence.isNewerThan(state.adopted) && !topology.owns(self, partition)) {
            state.adopted = fence;
        }
    }

    /** Whether this node's disk has no promise of this fence or a higher one. */
    boolean isUnpromised(int partition, PurgeFence purgedFence) {
        return purgedFence.isNewerThan(states[partition].stored);
    }

    /** The number of partitions with a missed purge that is not settled yet. */
    public int missedPurges() {
        return missed.size();
    }

    boolean hasMissedPurges() {
        return !missed.isEmpty();
    }

    /** Returns the missed purges that this node has heard of since the last call. */
    SortedMap<Integer, PurgeFence> takeMissedPurges() {
        SortedMap<Integer, PurgeFence> taken = missed;
        if (!taken.isEmpty()) {
            missed = new TreeMap<>();
        }
        return taken;
    }

    /**
     * Returns the purges that this owner has promised and not carried out, of partitions that it rebuilds from owners
     * that have. Their tombstones will not return, so their fences must become its purged ones.
     */
    SortedMap<Integer, PurgeFence> inheritedPurges() {
        if (!inherited.isEmpty()) {
            inherited
                    .entrySet()
                    .removeIf(each -> each.getValue().isAtMost(purgedFence(each.getKey()))
                            || !topology.owns(self, each.getKey()));
        }
        return inherited;
    }

    /** Raises the current fence, without promising it yet. */
    void adopt(int partition, PurgeFence fence) {
        State state = states[partition];
        state.adopted = PurgeFence.max(state.adopted, fence);
        state.reported = PurgeFence.max(state.reported, fence);
    }

    /** Notes that a promise is about to be written. It must already hold. */
    void promiseStarted(int partition, PurgeFence fence, boolean isInternal) {
        State state = states[partition];
        state.promised = PurgeFence.max(state.promised, fence);
        if (!isInternal) {
            state.restore = PurgeFence.max(state.restore, fence);
        }
    }

    /** Notes that a promise that was started is on the disk. */
    void promiseStored(int partition, PurgeFence fence) {
        State state = states[partition];
        state.stored = PurgeFence.max(state.stored, fence);
    }

    /** Notes that data below this fence is being quarantined. A crash may undo that until it is stored. */
    void quarantining(int partition, PurgeFence fence) {
        states[partition].quarantining = fence;
    }

    /** Notes that the log entry of {@link #quarantining} is durable. */
    void quarantineStored(int partition, PurgeFence fence) {
        states[partition].quarantining = PurgeFence.NONE;
        promiseStarted(partition, fence, /* isInternal= */ false);
        promiseStored(partition, fence);
    }

    /**
     * Limits what this node accepts until it knows the fences of the owners.
     *
     * @param joiningNode whether the node was not a member, so that its own promises say nothing. Otherwise nothing was
     *     purged that it has not promised
     */
    void restrict(int partition, boolean joiningNode) {
        State state = states[partition];
        state.mergeFloor = joiningNode ? PurgeFence.HIGHEST : state.promisedFence();
        state.hintFloor = joiningNode ? PurgeFence.HIGHEST : PurgeFence.NONE;
    }

    /** Accepts data with this fence or a higher one: no earlier purge has a higher fence. */
    void accept(int partition, PurgeFence fence) {
        State state = states[partition];
        state.mergeFloor = PurgeFence.min(state.mergeFloor, fence);
        state.hintFloor = PurgeFence.min(state.hintFloor, fence);
    }

    /** Whether this node joins and has not made its first promise for the partition. */
    boolean acceptsNothing(int partition) {
        return states[partition].hintFloor.equals(PurgeFence.HIGHEST);
    }

    /** Ends {@link #restrict}: this node knows the fences of all owners. */
    void unrestrict(int partition) {
        State state = states[partition];
        state.mergeFloor = PurgeFence.NONE;
        state.hintFloor = PurgeFence.NONE;
    }
}

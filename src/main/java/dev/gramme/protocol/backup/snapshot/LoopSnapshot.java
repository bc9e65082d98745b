package dev.gramme.protocol.backup.snapshot;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.text.Rejection;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.BackupPage;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.UnreadableException;
import dev.gramme.protocol.core.replica.IncompletePartitions;
import dev.gramme.protocol.index.Entries;
import dev.gramme.protocol.message.KeyDigest;
import dev.gramme.protocol.replica.ReplicaStore;
import dev.gramme.protocol.transaction.Sweep;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One data loop's snapshot of its strong keys. From the cut on, it saves each strong key's state before its first
 * change (copy on write), and {@linkplain #atCut replaces} the states in the pages that the backup reads by the saved
 * ones.
 *
 * <p>The cuts of all loops fit together if no transaction was writing its keys between the first and the last. A
 * transaction does that while its transaction status is decided. So the backup leads all loops through the
 * {@linkplain SnapshotStep steps} {@code WATCH}, {@code CUT} and {@code CONFIRM}, and a loop must hold no decided
 * status from the first of these to the last. The {@link Sweep} knows those that it holds.
 *
 * <p>A loop gives up if it sees such a status, or if the ring changes or data is lost. The backup learns the reason
 * with its next step. A loop has at most one snapshot at a time. Not thread-safe.
 */
public final class LoopSnapshot {
    /**
     * Each step renews the snapshot's <em>lease</em> for this long, so that a backup that has died frees its memory.
     */
    public static final int LEASE_MILLIS = 20_000;

    private static final String LOST_DATA = "partitions are being rebuilt";

    private enum State {
        /** There is no snapshot, or it has been given up. */
        NONE,
        /** Before the cut. Gives up if a transaction's decided status is stored or replaced. */
        WATCHING,
        /** Still watching, and saving states. */
        CUT,
        /** Only saving states. */
        CONFIRMED
    }

    private final ReplicaStore store;
    private final IncompletePartitions incomplete;
    private final Sweep sweep;
    private final NodeId self;
    private final int[] partitions;

    private State state = State.NONE;
    private SavedStates saved = new SavedStates();
    private long id;
    /** Why there is no snapshot; empty while there is one. */
    private Optional<Rejection> failure = Rejection.of("it has no snapshot");

    /** The topology's epoch when the snapshot began. */
    private long epoch;
    /** The result of {@link #generations(Topology)} when the snapshot began. */
    private long generations;

    private long maxBytes;
    private long leaseEndNanos;

    /** @param partitions those of this loop */
    public LoopSnapshot(
            NodeId self, ReplicaStore store, IncompletePartitions incomplete, Sweep sweep, IntStream partitions) {
        this.self = self;
        this.store = store;
        this.incomplete = incomplete;
        this.sweep = sweep;
        this.partitions = partitions.toArray();
    }

    /**
     * Carries out one step of a backup. The reply names the obstacle, which is empty if the step has succeeded. {@code
     * HOLD} only asks whether a snapshot could begin now, and {@code WATCH} begins it. {@code KEEP} checks that it is
     * still valid, and renews the lease.
     *
     * @param snapshot the id that the backup has chosen
     * @param allowedBytes the heap that the saved states of this loop may take
     */
    public SnapshotReply step(long snapshot, SnapshotStep step, long allowedBytes, EventContext event) {
        Topology topology = event.cluster().view().topology();
        Optional<Rejection> obstacle;
        if (state != State.NONE && snapshot != id) {
            obstacle = Rejection.of("another consistent backup is running");
        } else if (step == SnapshotStep.HOLD) {
            obstacle = obstacle(topology);
        } else if (snapshot != id && step != SnapshotStep.WATCH) {
            obstacle = Rejection.of("the snapshot was lost in a restart");
        } else {
            if (snapshot != id) {
                watch(snapshot, allowedBytes, topology);
            }
            advance(step, topology);
            leaseEndNanos = event.nanosIn(LEASE_MILLIS);
            obstacle = failure;
        }
        return new SnapshotReply(
                obstacle,
                topology.settled().version(),
                Ring.majorityOf(topology.settled().ownersPerPartition()));
    }

    /** Returns why no snapshot can begin now, such as a decided transaction that is still writing; empty if one can. */
    private Optional<Rejection> obstacle(Topology topology) {
        if (topology.target() != null) {
            return Rejection.of(SnapshotReply.RING_CHANGES);
        }
        if (isRebuilding(topology)) {
            return Rejection.of(LOST_DATA);
        }
        return sweep.mayKnowDecision() ? Rejection.of(SnapshotReply.BUSY) : Optional.empty();
    }

    private void watch(long snapshot, long allowedBytes, Topology topology) {
        id = snapshot;
        maxBytes = allowedBytes;
        epoch = topology.epoch();
        generations = generations(topology);
        failure = obstacle(topology);
        state = failure.isEmpty() ? State.WATCHING : State.NONE;
    }

    private void advance(SnapshotStep step, Topology topology) {
        if (step == SnapshotStep.END) {
            giveUp("the snapshot has ended");
        } else if (topology.epoch() != epoch) {
            giveUp(SnapshotReply.RING_CHANGES);
        } else if (isRebuilding(topology) || generations(topology) != generations) {
            giveUp(LOST_DATA);
        } else if (step == SnapshotStep.CUT && state == State.WATCHING) {
            state = State.CUT;
        } else if (step == SnapshotStep.CONFIRM && state == State.CUT) {
            state = State.CONFIRMED;
        }
    }

    private IntStream owned(Topology topology) {
        return IntStream.of(partitions).filter(partition -> topology.settled().owns(self, partition));
    }

    private boolean isRebuilding(Topology topology) {
        return owned(topology).anyMatch(incomplete::isIncomplete);
    }

    /** Grows whenever states change without a write, such as by the loss of a file. */
    private long generations(Topology topology) {
        return owned(topology).mapToLong(store::generation).sum();
    }

    /**
     * Must see each entry of the commit log before the store does. It saves the old states of strong keys, which are
     * those with a register.
     */
    public void beforeWrite(List<Mutation> logEntry) {
        for (int i = 0; state != State.NONE && i < logEntry.size(); i++) {
            if (logEntry.get(i) instanceof Mutation.SetState set && set.state().register() != null) {
                try {
                    beforeWrite(set, () -> store.read(set.partition(), set.key()));
                } catch (UnreadableException e) {
                    giveUp("a partition can't be read");
                }
            } else if (logEntry.get(i) instanceof Mutation.Purge purge
                    && purge.keys().stream()
                            .map(KeyDigest::key)
                            .anyMatch(key -> !Entries.isHidden(key.bucket()) && saved.hadValue(key))) {
                // A key that had a value at the cut has been deleted, and is now purged. Pages are made from the keys
                // that the store still has, so the backup would miss the saved value.
                giveUp("a key was deleted and purged during the backup");
            }
        }
    }

    /** A decided status that is replaced counts like one that is stored: its transaction was writing until now. */
    private void beforeWrite(Mutation.SetState set, Supplier<VersionSet> before) {
        if (state != State.CONFIRMED
                && (Sweep.isDecision(set.key(), set.state()) || Sweep.isDecision(set.key(), before.get()))) {
            giveUp(SnapshotReply.BUSY);
        } else if (state != State.WATCHING) {
            saved.saveOnce(set.key(), before);
            if (saved.sizeBytes() > maxBytes) {
                giveUp("more strong keys changed during the backup than fit into an eighth of the heap");
            }
        }
    }

    /** Returns a page as it was at the cut; null if there is no snapshot. The page must have been read just now. */
    public @Nullable BackupPage atCut(BackupPage page) {
        BackupPage earlier = saved.atCut(page);
        // Right after a start or a rebuild, the sweep does not know every transaction status, so a decided one may
        // first show up in this page. Its transaction may have been writing at the cut, so give up.
        if (earlier.keyStates().stream().anyMatch(keyState -> Sweep.isDecision(keyState.key(), keyState.state()))) {
            giveUp(SnapshotReply.BUSY);
        }
        return state == State.CONFIRMED ? earlier : null;
    }

    public void tick(EventContext event) {
        if (event.nanos() - leaseEndNanos > 0) {
            giveUp("the backup was silent for too long");
        }
    }

    private void giveUp(String why) {
        if (state != State.NONE) {
            state = State.NONE;
            failure = Rejection.of(why);
            saved = new SavedStates();
        }
    }
}

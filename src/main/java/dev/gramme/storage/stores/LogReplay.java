package dev.gramme.storage.stores;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateDeltas;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.storage.file.NeededSegments;
import dev.gramme.storage.log.LogRecovery;
import dev.gramme.storage.log.LoggedDelta;
import dev.gramme.storage.partition.StateStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Restores the memtables after a crash, from the mutations that {@link LogRecovery} reads. Mutations before the first
 * segment that their file needs are skipped. Both {@code replay} methods return whether they applied anything.
 *
 * <p>For a large state, the log may hold only a delta, which can't be applied unless the key's state is its base.
 * That is harmless if the stored state is already as new, because a checkpoint writes the newest states while the log
 * goes on; if the log later has a whole state of the key, or drops the partition; or if the key was deleted and its
 * tombstone purged. Otherwise a write is lost, and {@link #partitionsWithLostBases} reports the partition, so that it
 * is rebuilt.
 */
public final class LogReplay implements LogRecovery.Replay {
    private final StateStore states;
    private final MutationApplier applier;
    private final NeededSegments needed;
    /** {@link #needed} numbers the files: 0 to Q - 1 for the partitions, and this number, Q, for the hints. */
    private final int hintFile;

    /** By partition and key, the time of the latest delta that is neither applied nor superseded. */
    private final SortedMap<Integer, Map<Key, Long>> unapplied = new TreeMap<>();

    /** By partition, the failure that kept a base from being read from its file. */
    private final Map<Integer, StoreBrokenException> unreadable = new HashMap<>();

    public LogReplay(StateAndHintStores stores, NeededSegments needed) {
        this.states = stores.states();
        this.applier = new MutationApplier(states, stores.hints());
        this.needed = needed;
        this.hintFile = stores.context().partitions();
    }

    @Override
    public boolean replay(long segment, Mutation mutation) {
        if (segment < needed.firstOf(fileOf(mutation))) {
            return false;
        }
        // A later state of the key, or a drop of the partition, supersedes a delta that could not be applied.
        Map<Key, Long> keys = unapplied.get(mutation.partition());
        if (keys != null && mutation instanceof Mutation.SetState set) {
            keys.remove(set.key());
        } else if (mutation instanceof Mutation.DropPartition || mutation instanceof Mutation.QuarantinePartition) {
            unapplied.remove(mutation.partition());
        }
        return applier.replay(mutation);
    }

    @Override
    public boolean replay(long segment, LoggedDelta logged) {
        int partition = logged.partition();
        if (segment < needed.firstOf(partition)) {
            return false;
        }
        VersionSet held = read(partition, logged.key());
        if (StateDeltas.apply(logged.delta(), held) instanceof VersionSet state) {
            return replay(segment, new Mutation.SetState(partition, logged.key(), state));
        }
        if (!logged.delta().isSupersededBy(held)) {
            // The key's state is not the delta's base, and does not supersede it either. The write may be lost, but a
            // later mutation can still make it irrelevant, so decide at the end of the replay.
            unapplied
                    .computeIfAbsent(partition, first -> new HashMap<>())
                    .put(logged.key(), logged.delta().time());
        }
        return false;
    }

    /** Returns the file that stores the mutation. The hint file also holds the pending updates of the outbox. */
    private int fileOf(Mutation mutation) {
        return switch (mutation) {
            case Mutation.SetHint hint -> hintFile;
            case Mutation.DropHint hint -> hintFile;
            case Mutation.SetPendingUpdate update -> hintFile;
            case Mutation.DropPendingUpdate update -> hintFile;
            case Mutation.SetState set -> set.partition();
            case Mutation.Purge purge -> purge.partition();
            case Mutation.DropPartition drop -> drop.partition();
            case Mutation.QuarantinePartition quarantine -> quarantine.partition();
            case Mutation.PromiseFence promise -> promise.partition();
            case Mutation.Barrier barrier -> barrier.partition();
        };
    }

    /**
     * Reads the key's state. It tries twice, because a read that finds damage fails once. If the second try fails too,
     * it notes that in {@link #unreadable} and returns an empty state.
     */
    private VersionSet read(int partition, Key key) {
        try {
            return states.readBase(partition, key);
        } catch (StoreBrokenException alreadyReported) {
            // If that read found the file damaged, the next one sees only its intact states.
        }
        try {
            return states.readBase(partition, key);
        } catch (StoreBrokenException unavailable) {
            unreadable.put(partition, unavailable);
            return VersionSet.EMPTY;
        }
    }

    /**
     * Returns the partitions that have lost a write because its delta could not be applied. Call this after the whole
     * log is replayed.
     *
     * @throws StoreBrokenException if a base may be in a file that can't be read now but is not damaged. The start then
     *     fails, because a later one may still replay the delta
     */
    public List<Integer> partitionsWithLostBases() {
        List<Integer> lost = new ArrayList<>();
        unapplied.forEach((partition, keys) -> {
            if (!keys.isEmpty() && unreadable.get(partition) instanceof StoreBrokenException unavailable) {
                throw unavailable;
            }
            if (!keys.entrySet().stream().allMatch(key -> isPurged(partition, key.getKey(), key.getValue()))) {
                lost.add(partition);
            }
        });
        return lost;
    }

    /**
     * Whether a purge removed the key after this hybrid logical time, so that it is absent or newly written. The log
     * may lack the purge, but the last checkpoint has saved its fence, which is later than all purged tombstones. If
     * damage removed the key instead, the partition is marked incomplete already.
     */
    private boolean isPurged(int partition, Key key, long time) {
        PurgeFence fence = states.purgedFence(partition);
        VersionSet held = read(partition, key);
        // A strong key that was purged and written again has a later ballot, which would have superseded the delta. So
        // one that still has a register was not purged, and has lost the write.
        return !fence.isNone()
                && HybridLogicalClock.millis(time) <= fence.millis()
                && held.register() == null
                && (held.isEmpty() || held.latestTime() > time);
    }
}

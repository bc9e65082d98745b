package dev.gramme.sim.disk;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.controlplane.automatic.LastAttempt;
import dev.gramme.protocol.controlplane.rollback.SavedDiskEpochs;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Holdings;
import dev.gramme.storage.log.MutationCodec;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One node's disk: a commit log. An entry is visible as soon as it is appended. It is durable when an fsync has ended
 * that began after the append.
 *
 * <p>A crash keeps a prefix of the entries that were not yet fsynced, and never an entry without those before it. On a
 * full disk, entries wait until there is room, and a crash keeps none of them.
 */
public final class SimDisk {
    private static final long UNSYNCED_ACKNOWLEDGEMENT_NANOS = 50 * Timeline.MICRO;
    private static final long LAG_NANOS = 40 * Timeline.MILLI;

    private record Appended(List<Mutation> mutations, Runnable durable, Runnable broken) {}

    private final Timeline timeline;
    private final Randomness random;
    private final long intervalNanos;
    private final boolean acknowledgesBeforeFsync;
    private final Consumer<DiskContents> dataLossListener;
    private final Deque<Appended> unsynced = new ArrayDeque<>();
    /** The entries that follow those, for which the disk has no room. */
    private final Deque<Appended> waiting = new ArrayDeque<>();

    private DiskContents durable = new DiskContents();
    private DiskContents visible = new DiskContents();
    private DiskContents snapshot = new DiskContents();
    /** The writes whose states this disk has purged since its snapshot. It knows of them only by its purge fences. */
    private final Map<Key, CausalContext> purgedSinceSnapshot = new HashMap<>();

    private SavedDiskEpochs epochs = SavedDiskEpochs.NONE;
    private SavedDiskEpochs snapshotMarks = SavedDiskEpochs.NONE;
    private Optional<LastAttempt> attempt = Optional.empty();
    private long fsyncs;
    private final QuickEvents quickEvents = new QuickEvents();
    private final CorruptStates corruptStates = new CorruptStates();
    private final SimReadErrors readErrors = new SimReadErrors();
    private SimIncompletePartitions incompletePartitions = new SimIncompletePartitions();
    private SimIncompletePartitions snapshotIncompletePartitions = new SimIncompletePartitions();
    private final Map<Integer, Integer> generations = new HashMap<>();
    private boolean fsyncing;
    private boolean full;
    private boolean knownFull;
    private boolean breaksAtNextFsync;
    private boolean hasLostHints;
    private long slowdown = 1;
    private long stalledUntilNanos;
    private long lagsUntilNanos;
    private long lagNanos;
    private int bootId;
    private long bytesPerSecond;
    private long writtenBytes;
    private @Nullable StoreRecording recording;

    /**
     * @param intervalNanos time between fsyncs at durability {@code interval}; 0 at {@code sync}
     * @param acknowledgesBeforeFsync a flaw that only a mutant has
     * @param dataLossListener receives the visible data from before each event that may have lost some of it
     */
    public SimDisk(
            Timeline timeline,
            Randomness random,
            long intervalNanos,
            boolean acknowledgesBeforeFsync,
            Consumer<DiskContents> dataLossListener) {
        this.timeline = timeline;
        this.random = random;
        this.intervalNanos = intervalNanos;
        this.acknowledgesBeforeFsync = acknowledgesBeforeFsync;
        this.dataLossListener = dataLossListener;
    }

    public void beginRecording() {
        recording = new StoreRecording(visible);
    }

    public Optional<StoreRecording> recording() {
        return Optional.ofNullable(recording);
    }

    private void changedWithoutLog() {
        if (recording != null) {
            recording.replaced(visible);
        }
    }

    public QuickEvents quickEvents() {
        return quickEvents;
    }

    /** Returns the data that the node reads now. */
    public DiskContents visible() {
        return visible;
    }

    /** Returns the data that survives a crash. */
    public DiskContents durable() {
        return durable;
    }

    /** Returns the writes that the disk holds now in some partitions. */
    public Holdings holdings(IntPredicate partitions) {
        Map<Key, CausalContext> contexts = new HashMap<>();
        durable.addContexts(partitions, contexts);
        visible.addContexts(partitions, contexts);
        return new Holdings(contexts);
    }

    /**
     * Returns the writes in the durable states of some partitions, without those partitions whose quarantine waits for
     * its fsync. Their states are still durable, but the node has given them up.
     */
    public Holdings keptStates(IntPredicate partitions) {
        List<Integer> quarantined = notDurable()
                .filter(Mutation.QuarantinePartition.class::isInstance)
                .map(Mutation::partition)
                .toList();
        return durable.states(partition -> partitions.test(partition) && !quarantined.contains(partition));
    }

    /**
     * Returns the keys that {@link #rollBack} changes, and their writes. A key that was written and purged since the
     * snapshot is among them: the disk forgets the purge, and accepts the deleted value again from any older copy.
     *
     * @param purged the writes of a key whose tombstones were purged, which a snapshot may bring back
     */
    public Holdings undoneByRollback(Function<Key, CausalContext> purged) {
        Map<Key, CausalContext> kept = new HashMap<>();
        snapshot.addContexts(partition -> true, kept);
        Map<Key, CausalContext> held = new HashMap<>();
        kept.keySet().forEach(key -> held.put(key, purged.apply(key)));
        durable.addContexts(partition -> true, held);
        visible.addContexts(partition -> true, held);
        held.keySet().removeIf(key -> durable.hasSame(key, snapshot) && visible.hasSame(key, snapshot));
        purgedSinceSnapshot.forEach((key, context) -> held.merge(key, context, CausalContext::join));
        return new Holdings(held, kept);
    }

    /** Returns how often the partition has changed by other means than writes and purges of keys. */
    public int generation(int partition) {
        return generations.getOrDefault(partition, 0);
    }

    private void nextGeneration(int partition) {
        generations.merge(partition, 1, Integer::sum);
    }

    public SimReadErrors readErrors() {
        return readErrors;
    }

    public CorruptStates corruptStates() {
        return corruptStates;
    }

    /** Replaces a stored state without leaving a trace of it, as faulty memory would. */
    public void corruptSilently(Mutation.SetState set) {
        nextGeneration(set.partition());
        durable.apply(set);
        visible.apply(set);
        changedWithoutLog();
    }

    /** Returns whether there is room for a file transfer, and no replay of the log could drop it. */
    public boolean canInstall(int partition) {
        return !full
                && notDurable()
                        .filter(mutation -> mutation.partition() == partition)
                        .noneMatch(mutation -> mutation instanceof Mutation.DropPartition
                                || mutation instanceof Mutation.QuarantinePartition);
    }

    /**
     * Puts the states of a file transfer beneath the stored ones, without the log. Returns those that become visible.
     *
     * @param isOnTop a flaw that only a mutant has
     */
    public List<Mutation> install(int partition, SortedMap<Key, VersionSet> states, boolean isOnTop) {
        nextGeneration(partition);
        List<Mutation> shown = new ArrayList<>();
        states.forEach((key, state) -> {
            Mutation set = new Mutation.SetState(partition, key, state);
            if (isOnTop || durable.state(key).isEmpty()) {
                durable.apply(set);
                if (isOnTop || visible.state(key).isEmpty()) {
                    visible.apply(set);
                    shown.add(set);
                }
            }
        });
        changedWithoutLog();
        return shown;
    }

    /** Sets the damaged file of a partition aside. Only the entries of the log that are not yet fsynced remain. */
    public void quarantine(int partition) {
        DiskContents before = visible.copy();
        incompletePartitions.markDamaged(partition);
        corruptStates.removePartition(partition);
        nextGeneration(partition);
        durable.apply(new Mutation.QuarantinePartition(partition));
        visible.apply(new Mutation.QuarantinePartition(partition));
        notDurable()
                .filter(mutation -> mutation instanceof Mutation.SetState set && set.partition() == partition)
                .forEach(visible::apply);
        changedWithoutLog();
        dataLossListener.accept(before);
    }

    /** Returns the partitions that may have lost data. Changes of this set are durable at once. */
    public SimIncompletePartitions incompletePartitions() {
        return incompletePartitions;
    }

    /** Returns whether the node knows that the disk is full. It may learn this from a write that must wait. */
    public boolean isKnownFull() {
        return knownFull;
    }

    /** Returns whether a write would have to wait for room. */
    public boolean isFull() {
        return full;
    }

    /** The node refuses values from now on, but its writes still succeed. */
    public void fillUpToReserve() {
        knownFull = true;
    }

    public void fill() {
        full = true;
    }

    public void free() {
        full = false;
        knownFull = false;
        while (!waiting.isEmpty()) {
            write(waiting.remove());
        }
    }

    private Stream<Mutation> notDurable() {
        return Stream.concat(unsynced.stream(), waiting.stream()).flatMap(entry -> entry.mutations().stream());
    }

    /** Returns whether a crash could bring back hints of this partition that are no longer visible. */
    public boolean mayBringBackHints(int partition) {
        return dropsHint(unsynced, partition) || dropsHint(waiting, partition);
    }

    private static boolean dropsHint(Deque<Appended> entries, int partition) {
        for (Appended appended : entries) {
            for (Mutation mutation : appended.mutations()) {
                if (mutation instanceof Mutation.DropHint drop && drop.partition() == partition) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Makes the next fsync fail. Its entries are not durable, and the node must stop. */
    public void breakAtNextFsync() {
        breaksAtNextFsync = true;
    }

    /** Records the start of an fsync, or of a read of a client's key, that takes this long. */
    public void takes(long nanos) {
        if (nanos > LAG_NANOS) {
            lagNanos = timeline.nowNanos() < lagsUntilNanos ? Math.max(lagNanos, nanos) : nanos;
            lagsUntilNanos = Math.max(lagsUntilNanos, timeline.nowNanos() + nanos);
        }
    }

    /** Whether a slow fsync or read is in progress, or the next fsync fails. */
    public boolean lags() {
        return breaksAtNextFsync || timeline.nowNanos() < lagsUntilNanos;
    }

    /** If the disk {@link #lags}, returns how long its slowest fsync or read takes; empty if the next fsync fails. */
    public OptionalLong lagMillis() {
        return breaksAtNextFsync ? OptionalLong.empty() : OptionalLong.of(lagNanos / Timeline.MILLI);
    }

    /** Lets no fsync end within this time. */
    public void stall(long nanos) {
        stalledUntilNanos = timeline.nowNanos() + nanos;
    }

    /** Returns whether an fsync may take longer than the deadline of a request. */
    public boolean isSlow() {
        return slowdown > 1 || stalledUntilNanos > timeline.nowNanos();
    }

    /** Limits how fast the log is written, for the rest of the run. */
    public void limitBandwidth(long bytesPerSecond) {
        this.bytesPerSecond = bytesPerSecond;
    }

    /** Returns the size of the entries that were fsynced since the bandwidth was limited. */
    public long writtenBytes() {
        return writtenBytes;
    }

    /** Returns the size of the entries that wait for a disk with a limited bandwidth. */
    public long queuedBytes() {
        return bytesPerSecond == 0
                ? 0
                : unsynced.stream()
                        .mapToLong(record -> MutationCodec.sizeHint(record.mutations()))
                        .sum();
    }

    public void slowdown(long factor) {
        slowdown = factor;
    }

    /** Ends all faults of the disk. Lost data stays lost. */
    public void repair() {
        readErrors.failVolume(false);
        slowdown = 1;
        stalledUntilNanos = 0;
        breaksAtNextFsync = false;
    }

    /**
     * Appends one entry.
     *
     * @param durable runs when the entry is durable, or at durability {@code interval} shortly after the append
     * @param broken runs if the fsync fails
     */
    public void append(List<Mutation> mutations, Runnable durable, Runnable broken) {
        mutations.forEach(visible::apply);
        mutations.forEach(corruptStates::apply);
        if (recording != null) {
            recording.appended(mutations);
        }
        for (Mutation mutation : mutations) {
            if (mutation instanceof Mutation.DropPartition || mutation instanceof Mutation.QuarantinePartition) {
                nextGeneration(mutation.partition());
                readErrors.removeBadSector(mutation.partition());
            }
        }
        Appended entry = new Appended(mutations, durable, broken);
        if (full) {
            knownFull = true;
            waiting.add(entry);
        } else {
            write(entry);
        }
    }

    private void write(Appended entry) {
        if ((intervalNanos > 0 && !Mutation.mustBeFsynced(entry.mutations)) || acknowledgesBeforeFsync) {
            unsynced.add(new Appended(entry.mutations, () -> {}, entry.broken));
            inThisBoot(UNSYNCED_ACKNOWLEDGEMENT_NANOS, entry.durable);
        } else {
            unsynced.add(entry);
        }
        if (!fsyncing) {
            fsyncing = true;
            inThisBoot(intervalNanos, this::fsync);
        }
    }

    /** Returns how long an fsync takes that begins now. */
    long fsyncNanos(Randomness dice) {
        long nanos = slowdown * (100 * Timeline.MICRO + dice.exponential(Timeline.MILLI));
        return Math.max(nanos, stalledUntilNanos - timeline.nowNanos());
    }

    /** Fsyncs all entries that were appended before the fsync began, as one group. */
    private void fsync() {
        int covered = unsynced.size();
        long bytes = queuedBytes();
        writtenBytes += bytes;
        long nanos = fsyncNanos(random) + (bytes == 0 ? 0 : bytes * Timeline.SECOND / bytesPerSecond);
        takes(nanos);
        inThisBoot(nanos, () -> {
            List<Appended> batch = new ArrayList<>();
            for (int i = 0; i < covered; i++) {
                batch.add(unsynced.remove());
            }
            fsyncing = !unsynced.isEmpty();
            if (breaksAtNextFsync) {
                breaksAtNextFsync = false;
                batch.forEach(a -> a.broken().run());
                return;
            }
            batch.forEach(a -> a.mutations().forEach(this::makeDurable));
            fsyncs++;
            batch.forEach(a -> a.durable().run());
            if (fsyncing) {
                inThisBoot(intervalNanos, this::fsync);
            }
        });
    }

    private void makeDurable(Mutation mutation) {
        if (mutation instanceof Mutation.Purge purge) {
            durable.purgedBy(purge)
                    .forEach((key, state) -> purgedSinceSnapshot.merge(key, state.context(), CausalContext::join));
        }
        durable.apply(mutation);
    }

    /** Ends the process without warning. A random prefix of the unsynced entries survives. */
    public void crash() {
        bootId++;
        int survivors = random.below(unsynced.size() + 1);
        for (int i = 0; i < survivors; i++) {
            unsynced.remove().mutations().forEach(this::makeDurable);
        }
        reopen();
    }

    /**
     * Writes out everything and ends the process.
     *
     * @return false if the disk was full, so that the process only crashed
     */
    public boolean close() {
        if (full) {
            crash();
            return false;
        }
        bootId++;
        durable = visible;
        reopen();
        return true;
    }

    /** Replaces the disk by an empty one. */
    public void wipe() {
        epochs = SavedDiskEpochs.NONE;
        attempt = Optional.empty();
        durable = new DiskContents();
        purgedSinceSnapshot.clear();
        corruptStates.clear();
        incompletePartitions = new SimIncompletePartitions();
        reopen();
    }

    /** Copies the durable data for {@link #rollBack}. */
    public void takeSnapshot() {
        snapshotMarks = epochs;
        snapshot = durable.copy();
        purgedSinceSnapshot.clear();
        snapshotIncompletePartitions = incompletePartitions.copy();
    }

    /** Returns whether the durable data differs from the last snapshot. */
    public boolean hasChangedSinceSnapshot() {
        return !durable.hasSameData(snapshot);
    }

    /** Replaces the data by the last snapshot. */
    public void rollBack() {
        epochs = snapshotMarks;
        durable = snapshot.copy();
        purgedSinceSnapshot.clear();
        corruptStates.clear();
        incompletePartitions = snapshotIncompletePartitions.copy();
        reopen();
    }

    public long fsyncs() {
        return fsyncs;
    }

    public SavedDiskEpochs marksOfSnapshot() {
        return snapshotMarks;
    }

    public SavedDiskEpochs epochs() {
        return epochs;
    }

    /** @param done receives whether the epochs are durable; never runs if the process ends first */
    public void saveMarks(SavedDiskEpochs next, Consumer<Boolean> done) {
        inThisBoot(fsyncNanos(random), () -> {
            epochs = full ? epochs : next;
            done.accept(!full);
        });
    }

    public Optional<LastAttempt> attempt() {
        return attempt;
    }

    /** The write is lost if the disk is full, or the process ends within a millisecond. */
    public void saveAttempt(LastAttempt next) {
        inThisBoot(Timeline.MILLI, () -> attempt = full ? attempt : Optional.of(next));
    }

    /** Returns an action that gives a disk what is durable here now. */
    public Consumer<SimDisk> image() {
        DiskContents contents = durable.copy();
        SimIncompletePartitions incomplete = incompletePartitions.copy();
        SavedDiskEpochs saved = epochs;
        return disk -> {
            disk.epochs = saved;
            disk.durable = contents.copy();
            disk.incompletePartitions = incomplete.copy();
            disk.reopen();
        };
    }

    /** Replaces the states of some partitions by what is left of their truncated files, while the process is down. */
    public void truncate(SortedMap<Integer, SortedMap<Key, VersionSet>> left) {
        left.forEach((partition, states) -> {
            quarantine(partition);
            states.forEach((key, state) -> durable.apply(new Mutation.SetState(partition, key, state)));
        });
        reopen();
    }

    /** Loses the hint file, which also holds the outbox. Like the real storage, the next process notices it. */
    public void dropAllHints() {
        durable.dropAllHints();
        hasLostHints = true;
        reopen();
    }

    boolean takeLossOfHints() {
        boolean result = hasLostHints;
        hasLostHints = false;
        return result;
    }

    private void reopen() {
        readErrors.processEnded();
        unsynced.clear();
        waiting.clear();
        fsyncing = false;
        breaksAtNextFsync = false;
        DiskContents before = visible;
        visible = durable.copy();
        changedWithoutLog();
        dataLossListener.accept(before);
    }

    private void inThisBoot(long delayNanos, Runnable action) {
        int now = bootId;
        timeline.after(delayNanos, () -> {
            if (bootId == now) {
                action.run();
            }
        });
    }
}

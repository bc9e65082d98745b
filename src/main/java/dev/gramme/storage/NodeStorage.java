package dev.gramme.storage;

import dev.gramme.protocol.antientropy.MerkleTrees;
import dev.gramme.protocol.controlplane.ActorReuse;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.background.BackgroundBudgets;
import dev.gramme.protocol.core.background.BackgroundWork;
import dev.gramme.protocol.hints.Hints;
import dev.gramme.protocol.outbox.OutboxStore;
import dev.gramme.protocol.replica.DotSource;
import dev.gramme.protocol.replica.ReplicaStore;
import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.storage.compaction.FileStatus;
import dev.gramme.storage.directory.DataDirectory;
import dev.gramme.storage.directory.DataDirectoryException;
import dev.gramme.storage.directory.Disk;
import dev.gramme.storage.directory.IncompletePartitionsFile;
import dev.gramme.storage.directory.SavedRing;
import dev.gramme.storage.directory.SmallFile;
import dev.gramme.storage.file.BackgroundReads;
import dev.gramme.storage.file.MemtableEntry;
import dev.gramme.storage.hint.StoredOutbox;
import dev.gramme.storage.log.FsyncTimes;
import dev.gramme.storage.log.LogEntry;
import dev.gramme.storage.log.LogPause;
import dev.gramme.storage.log.PersistCallback;
import dev.gramme.storage.migration.Migration;
import dev.gramme.storage.scrub.Scrub;
import dev.gramme.storage.settings.StorageSettings;
import dev.gramme.storage.stores.MutationApplier;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Everything that a node keeps on its disk. {@link #store}, {@link #merkleTrees}, {@link #hints}, {@link #dots} and
 * {@link #incompletePartitions} are the ports through which the replication core reads it; {@link #persist} writes.
 */
public final class NodeStorage implements AutoCloseable {
    private static final String VERSION_HOLD = "version-hold";

    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final StorageSettings settings;
    final StorageEngine engine;
    private final MutationApplier applier;
    private volatile @Nullable BackgroundBudgets budgets;

    private NodeStorage(StorageSettings settings, DataDirectory directory, Disk disk) throws IOException {
        this.settings = settings;
        this.engine = new StorageEngine(settings, directory, disk, () -> listeners.forEach(Runnable::run));
        this.applier = new MutationApplier(engine.stores.states(), engine.stores.hints());
    }

    /**
     * Opens or creates the directory, converts what an earlier release has left in it, and replays its log.
     *
     * @throws DataDirectoryException if the directory is in use, belongs to another node or cluster, was made for
     *     another Q, has a newer format, or can't be read
     */
    public static NodeStorage open(StorageSettings settings) {
        return open(settings, Disk.REAL);
    }

    public static NodeStorage open(StorageSettings settings, Disk disk) {
        DataDirectory directory = Migration.openDirectory(settings, disk);
        NodeStorage storage = null;
        try {
            storage = new NodeStorage(settings, directory, disk);
            storage.engine.start();
            return storage;
        } catch (StoreBrokenException unavailable) {
            throw new DataDirectoryException(String.valueOf(unavailable.getMessage()), unavailable);
        } catch (IOException | UncheckedIOException failure) {
            throw MetadataFiles.unavailable(directory, failure);
        } finally {
            if (storage == null) {
                directory.close();
            }
        }
    }

    /**
     * Applies mutations, so that readers see them when this returns, and queues them for the log. It never waits for
     * the log. It may be called from any thread, but the mutations of one partition must come one after the other.
     *
     * <p>Nothing is refused here, so the caller must first ask the {@link #store} whether it has room. On a full disk,
     * {@code done} may have to wait until space is freed.
     *
     * @param mutations must not change any more
     * @param done called once, on the log's thread; or in this call, if the log is broken
     */
    public void persist(List<Mutation> mutations, PersistCallback done) {
        LogEntry logEntry = LogEntry.of(mutations);
        // A replay can apply a delta only to the state from which it was made, its base. A purge or a drop may have
        // removed that since, and then the whole state is logged. Checked first, because applying the entry replaces
        // the base.
        if (logEntry.hasDeltas()) {
            engine.checkpointer.deltasLogged(
                    logEntry.states().stream().mapToLong(MemtableEntry::size).sum());
            logEntry = applier.hasBases(logEntry) ? logEntry : logEntry.whole();
        }
        if (!logEntry.hasParts()) {
            applyAndAppend(logEntry, done);
            return;
        }
        engine.log.beginApplying(logEntry);
        try {
            applyAndAppend(logEntry, done);
        } finally {
            engine.log.endApplying(logEntry);
        }
    }

    private void applyAndAppend(LogEntry logEntry, PersistCallback done) {
        // From here on every outcome must go to this callback, not to done: it also confirms drops.
        PersistCallback callback = applier.apply(logEntry, done);
        engine.checkpointer.wake();
        if (engine.isBroken()) {
            callback.persisted(PersistCallback.Outcome.BROKEN);
        } else {
            engine.log.append(logEntry, callback);
        }
    }

    /** See {@link dev.gramme.storage.log.CommitLog#reportGroupsIn}. */
    public void reportGroupsIn(Executor together) {
        engine.log.reportGroupsIn(together);
    }

    /** How many bytes of mutations may wait for the log before the store stops admitting large values. */
    public long maxQueuedBytes() {
        return settings.memory().queuedBytes();
    }

    /** Opens the partition files, unless that takes too long. Otherwise each is opened when it is first needed. */
    public void openFiles() {
        engine.stores
                .partitionFiles()
                .openAll(engine.stores.states()::hidesFile, System.nanoTime() + TimeUnit.SECONDS.toNanos(5));
    }

    /** From now on, restores the files that other programs delete or replace: see {@link FileWatch}. */
    public void watchFiles() {
        engine.fileWatch.start();
    }

    public SmallFile lastBackupFile() {
        return engine.stores.context().directory().smallFile(DataDirectory.LAST_BACKUP);
    }

    public ReplicaStore store() {
        return engine.stores.states();
    }

    /** The Merkle trees over {@link #store}. */
    public MerkleTrees merkleTrees() {
        return engine.stores.states().trees();
    }

    public Hints hints() {
        return engine.stores.hints();
    }

    public OutboxStore outboxStore() {
        return new StoredOutbox(engine.stores.hints());
    }

    public DotSource dots() {
        return engine.actorCounters;
    }

    /** After a clean shutdown, writes as a provisional actor until {@link #settleActor}. Call it before any write. */
    public void suspendActor() {
        // After a crash, or in a copied directory, the node has new actors already.
        if (status().keepsActors()) {
            engine.actorCounters.suspend();
        }
    }

    /** Does nothing if the actor has been renewed meanwhile. May wait for the disk. */
    public void settleActor(ActorReuse actorReuse) {
        engine.actorCounters.settle(actorReuse);
    }

    public IncompletePartitionsFile incompletePartitions() {
        return engine.stores.incomplete();
    }

    public Scrub scrub() {
        return engine.scrub;
    }

    public FileErasure erasure() {
        return engine.erasure;
    }

    public FileStatus fileStatus() {
        return engine.compactor.status();
    }

    /** How often the commit log has been fsynced since the start. Never blocks. */
    public long logFsyncs() {
        return engine.logFsyncs();
    }

    /** How long writes have been waiting without any being completed. Never blocks. */
    public long writesStalledNanos() {
        return engine.log.stalledNanos();
    }

    /** How long the commit log has held writes back for this reason since the start. Never blocks. */
    public long logPausedNanos(LogPause reason) {
        return engine.log.pausedNanos(reason);
    }

    public FsyncTimes fsyncTimes() {
        return engine.fsyncTimes();
    }

    public StorageStatus status() {
        return engine.status();
    }

    /**
     * Estimates how many bytes of states this node holds as an owner, after compression. For a file that was not opened
     * since the start, it takes the file's size, which may be twice as large. From any thread.
     */
    public long storedBytes() {
        return engine.stores.states().bytes();
    }

    /** The same for one partition. */
    public long storedBytes(int partition) {
        return engine.stores.states().bytes(partition);
    }

    /**
     * Calls {@code listener}, on any thread, when {@link StorageStatus#writable}, {@link StorageStatus#logFailure} or
     * {@link StorageStatus#damage} has changed. It must not wait.
     */
    public void onStatusChange(Runnable listener) {
        listeners.add(listener);
    }

    /**
     * Runs a checkpoint as soon as a rebuild ends, because until then a crash makes its partitions incomplete again.
     *
     * @param isLast tells whether the partition that has just become complete was the last one
     */
    public void checkpointAfterRebuild(IntPredicate isLast) {
        incompletePartitions().onComplete(partition -> {
            if (isLast.test(partition)) {
                engine.checkpointer.requestUrgently();
            }
        });
    }

    /** Lets checkpoints and merges give way to clients, from now on. */
    public void setBackgroundBudgets(BackgroundBudgets budgets) {
        engine.checkpointer.pacedBy(budgets);
        engine.compactor.pacedBy(budgets);
        this.budgets = budgets;
    }

    /** Runs a read, counts what it takes from the files for this work, and charges that to the throttle. */
    public void readFor(BackgroundWork work, Runnable read) {
        try (BackgroundReads.Scope scope = backgroundReads().of(work)) {
            read.run();
            // A read that was served from memory has not competed with clients for the disk, and costs nothing.
            if (scope.bytes() > 0 && budgets instanceof BackgroundBudgets throttle) {
                throttle.chargeRead(work, scope.bytes(), System.nanoTime());
            }
        }
    }

    /** How many bytes this work has read from the files since the start. */
    public long readBytes(BackgroundWork work) {
        // The scrub opens the files a second time, past the shared counters, and counts for itself.
        return work == BackgroundWork.SCRUB
                ? scrub().status().bytes()
                : backgroundReads().bytes(work);
    }

    private BackgroundReads backgroundReads() {
        return engine.stores.context().buffers().backgroundReads();
    }

    /**
     * Saves the buckets' properties, in place of those saved before. Waits for the disk.
     *
     * @throws UncheckedIOException if they can't be written. Then the old ones stay
     */
    public void saveBuckets(byte[] blob) {
        engine.metadataFiles.saveTwice("buckets", blob);
    }

    /**
     * Returns what {@link #saveBuckets} saved last; null if nothing was saved, or if no copy of the file is intact.
     * Damage is reported.
     *
     * @throws DataDirectoryException if the system refuses access
     */
    public byte @Nullable [] loadBuckets() {
        return engine.metadataFiles.loadEither("buckets");
    }

    /** Saves recent changes of the buckets' properties in the file with this number, as {@link #saveBuckets} does. */
    public void saveBucketChanges(int number, byte[] blob) {
        engine.metadataFiles.saveTwice("buckets-" + number, blob);
    }

    /** Returns what {@link #saveBucketChanges} saved last, as {@link #loadBuckets} does. */
    public byte @Nullable [] loadBucketChanges(int number) {
        return engine.metadataFiles.loadEither("buckets-" + number);
    }

    /** Saves this node's last automatic ring change, like {@link #saveBuckets} but without a second copy. */
    public void saveAutomaticChange(byte[] blob) {
        engine.metadataFiles.save("automatic-change", blob);
    }

    /** Returns what {@link #saveAutomaticChange} saved last, as {@link #loadBuckets} does. */
    public byte @Nullable [] loadAutomaticChange() {
        return engine.metadataFiles.load("automatic-change", () -> {});
    }

    /** Saves the disk epochs by which rollbacks are detected, like {@link #saveBuckets} but without a second copy. */
    public void saveEpochs(byte[] blob) {
        engine.metadataFiles.save("marks", blob);
    }

    /** Returns what {@link #saveEpochs} saved last, as {@link #loadBuckets} does. */
    public byte @Nullable [] loadEpochs() {
        return engine.metadataFiles.load("marks", () -> {});
    }

    /** Saves the access keys, like {@link #saveBuckets} but without a second copy. */
    public void saveAccessKeys(byte[] blob) {
        engine.metadataFiles.save("access-keys", blob);
    }

    /**
     * Returns what {@link #saveAccessKeys} saved last, as {@link #loadBuckets} does.
     *
     * @param onDamage called if the file is damaged, so that there may have been keys
     */
    public byte @Nullable [] loadAccessKeys(Runnable onDamage) {
        return engine.metadataFiles.load("access-keys", onDamage);
    }

    /**
     * Lets the previous release open this directory, or makes it refuse, which must come before anything is stored that
     * it can't read. Only a change waits for the disk.
     *
     * @throws UncheckedIOException if the file {@code identity} can't be written
     */
    public void allowPreviousRelease(boolean isAllowed) {
        DataDirectory directory = engine.stores.context().directory();
        try {
            directory.allowPreviousRelease(isAllowed);
        } catch (IOException failure) {
            throw new UncheckedIOException(directory.identityFile() + " could not be written", failure);
        }
    }

    /** Whether an operator holds the cluster version. The previous release ignores this file. */
    public boolean isVersionHeld() {
        return Arrays.equals(engine.metadataFiles.load(VERSION_HOLD, () -> {}), new byte[] {1});
    }

    /** Saves what {@link #isVersionHeld} returns, unless it does so already. */
    public void holdVersion(boolean isHeld) {
        if (isHeld != isVersionHeld()) {
            engine.metadataFiles.save(VERSION_HOLD, new byte[] {(byte) (isHeld ? 1 : 0)});
        }
    }

    /** Saves the topology, like {@link #saveBuckets} but without a second copy. */
    public void saveTopology(byte[] blob) {
        engine.metadataFiles.save(SavedRing.NAME, blob);
    }

    /**
     * Returns what {@link #saveTopology} saved last, as {@link #loadBuckets} does. If the file is damaged, all
     * partitions are incomplete, because this node may have been an owner in a ring that it does not know any more.
     */
    public byte @Nullable [] loadTopology() {
        return engine.metadataFiles.load(SavedRing.NAME, engine.stores.incomplete()::markAllIncomplete);
    }

    /**
     * Writes everything to the stores, and marks the directory as shut down cleanly. If that fails, it logs this, and
     * the next start is as after a crash.
     */
    @Override
    public void close() {
        engine.close();
    }

    /** Runs a checkpoint now, and returns whether it was complete. For tests, which can't wait until one is due. */
    public boolean checkpoint() {
        return engine.checkpointer.checkpoint(/* all= */ true, /* paced= */ false);
    }

    /** Stops as in a crash: nothing more is written to the stores. For tests. */
    public void crash() {
        engine.crash();
    }
}

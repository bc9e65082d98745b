package dev.gramme.storage;

import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.storage.background.ThreadShutdown;
import dev.gramme.storage.checkpoint.Checkpointer;
import dev.gramme.storage.compaction.Compactor;
import dev.gramme.storage.directory.DamageReport;
import dev.gramme.storage.directory.DataDirectory;
import dev.gramme.storage.directory.Disk;
import dev.gramme.storage.file.NeededSegments;
import dev.gramme.storage.file.StorageContext;
import dev.gramme.storage.file.UnavailableFiles;
import dev.gramme.storage.log.CommitLog;
import dev.gramme.storage.log.FsyncTimes;
import dev.gramme.storage.log.LogPause;
import dev.gramme.storage.log.LogRecovery;
import dev.gramme.storage.log.LogWriter;
import dev.gramme.storage.migration.OldPartitionFiles;
import dev.gramme.storage.partition.AdmittedWrites;
import dev.gramme.storage.scrub.Scrub;
import dev.gramme.storage.scrub.ScrubParts;
import dev.gramme.storage.settings.StorageSettings;
import dev.gramme.storage.space.SpaceMonitor;
import dev.gramme.storage.stores.LogReplay;
import dev.gramme.storage.stores.StartFiles;
import dev.gramme.storage.stores.StateAndHintStores;
import java.io.IOException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a node's storage. This class wires them together, replays the log when it opens the directory, and shuts
 * them down in order. The commit log, the {@link Checkpointer}, the {@link dev.gramme.storage.compaction.Compactor},
 * the {@link Scrub} and the {@link FileWatch} each have a thread of their own.
 */
final class StorageEngine {
    private static final System.Logger LOG = System.getLogger(StorageEngine.class.getName());

    private final StorageSettings settings;
    private final DataDirectory directory;
    private final DamageReport damageReport;
    private final AtomicBoolean closed = new AtomicBoolean();
    private final ExecutorService background;
    final ActorCounters actorCounters;
    final MetadataFiles metadataFiles;
    final StateAndHintStores stores;
    final CommitLog log;
    final Checkpointer checkpointer;
    final Compactor compactor;
    final SpaceMonitor space;
    final Scrub scrub;
    final FileWatch fileWatch;
    final FileErasure erasure;
    private final LogRecovery.Result recovered;
    final LogWriter writer;
    private final Thread checkpointThread;
    private final Thread scrubThread;

    /** @param onStatusChange called when {@link #status} has changed in what other parts of the node need to know */
    StorageEngine(StorageSettings settings, DataDirectory directory, Disk disk, Runnable onStatusChange)
            throws IOException {
        this.settings = settings;
        this.directory = directory;
        this.damageReport = new DamageReport(onStatusChange);
        StorageContext context = new StorageContext(settings, directory, disk);
        UnavailableFiles unavailableFiles = context.unavailableFiles();
        unavailableFiles.preloadClasses(directory, disk);
        this.background = Executors.newSingleThreadExecutor(task -> daemon(task, "gramme-storage-" + settings.node()));
        this.actorCounters = new ActorCounters(directory, background, unavailableFiles);
        if (directory.isIdentityFromCopy()) {
            damageReport.report(directory.identityFile() + " was damaged, and its copy was used");
        }
        StartFiles found = StartFiles.read(directory, settings.partitions(), this::dataDamaged);
        StartFiles start = found.with(
                new OldPartitionFiles(context, found.incomplete(), this::dataDamaged).convert(found.checkpoint()));
        this.metadataFiles = new MetadataFiles(directory, damageReport);
        this.stores =
                StateAndHintStores.open(context, start, this::dataDamaged, this::hintsDamaged, this::admittedWrites);

        try {
            this.recovered = recover(disk, start);
        } catch (StoreBrokenException unavailable) {
            stores.close();
            throw unavailable;
        }
        this.writer = new LogWriter(
                disk,
                directory.logDirectory(),
                settings,
                directory.identity().logSalt(),
                start.logEnd(),
                unavailableFiles,
                recovered);

        this.log = new CommitLog(writer, settings, this::logPause, onStatusChange);
        this.space = new SpaceMonitor(stores, writer, log, onStatusChange);
        this.compactor = new Compactor(stores, writer, space);
        stores.partitionFiles().writer().onFailedWrite(what -> {
            writer.breakDown(what);
            log.wake();
        });
        this.checkpointer = new Checkpointer(
                stores,
                writer,
                log,
                space,
                recovered.damagedSegments(),
                start.checkpoint().needed());
        this.checkpointThread = daemon(checkpointer, "gramme-checkpoint-" + settings.node());
        ScrubParts parts =
                new ScrubParts(stores, writer, start.logEnd(), checkpointer, damageReport, metadataFiles.contents());
        this.scrub = new Scrub(directory, parts.count(), parts::exists, parts::task);
        this.scrubThread = daemon(scrub, "gramme-scrub-" + settings.node());
        this.fileWatch = new FileWatch(stores, writer, log, start.logEnd(), checkpointer, damageReport);
        this.erasure = new FileErasure(this);
    }

    private static Thread daemon(Runnable task, String name) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }

    private LogRecovery.Result recover(Disk disk, StartFiles start) throws IOException {
        NeededSegments needed = start.checkpoint().needed();
        LogReplay replay = new LogReplay(stores, needed);
        stores.partitionFiles().setReplaying(true);
        LogRecovery.Result result = new LogRecovery(
                        disk,
                        directory.logDirectory(),
                        directory.identity().logSalt(),
                        settings.partitions(),
                        start.logEnd(),
                        replay)
                .recover(needed.first());
        stores.partitionFiles().setReplaying(false);
        stores.states().replayEnded();
        if (!result.damage().isEmpty()) {
            // All partitions share the log, so the lost frames may have had writes to any of them.
            stores.incomplete().markAllDamaged();
            result.damage().forEach(this::dataDamaged);
        }
        // Only now, because the log may have dropped a partition whose file is gone, and that is no loss.
        stores.states().reportMissingFiles();
        for (int partition : replay.partitionsWithLostBases()) {
            stores.incomplete().markDamaged(partition);
            dataDamaged("the log changes a key of partition " + partition + " whose earlier state is lost");
        }
        if (result.mutations() > 0 || result.cutBytes() > 0) {
            LOG.log(
                    System.Logger.Level.INFO,
                    "{0} was not shut down cleanly: replayed {1} mutations from its log, cut {2} bytes of an unfinished"
                            + " write",
                    directory.root(),
                    result.mutations(),
                    result.cutBytes());
        }
        return result;
    }

    void start() {
        stores.partitionFiles().quarantine().start();
        space.start();
        log.start();
        checkpointThread.start();
        scrubThread.start();
        compactor.start();
    }

    /**
     * Reports damage, and takes a new actor. The node may have lost its own writes, and a later write by the same actor
     * would make other replicas discard them as overwritten.
     */
    private void dataDamaged(String sentence) {
        actorCounters.renewActor();
        damageReport.report(sentence);
    }

    private void hintsDamaged(String sentence) {
        actorCounters.renewHintActor();
        damageReport.report(sentence);
    }

    /**
     * Why the log must stop writing for a moment, which slows clients down; null if it need not. It never pauses while
     * a checkpoint depends on a queued entry, such as the drop of a partition: the memtables can't be emptied until the
     * log has written that entry, so the pause would never end.
     */
    private @Nullable LogPause logPause() {
        // On a full disk, the memtables may not fit until deletes have freed space. Pausing the log would hold back
        // those very deletes.
        boolean isBacklogged = settings.mustPauseLog(bytesForCheckpoints()) && !space.isFull();
        LogPause pause = isBacklogged ? LogPause.MEMTABLES : compactor.logPause();
        return pause == null || stores.states().flusher().awaitsLog() ? null : pause;
    }

    /**
     * A full disk still admits deletes, which free it. Overload (a full queue, or full memtables) admits none, because
     * tombstones take memory too.
     */
    private AdmittedWrites admittedWrites() {
        if (!isWritable()
                || log.isQueueFull()
                || settings.mustRefuseWrites(bytesForCheckpoints())
                || !space.takesDeletes()) {
            return AdmittedWrites.NONE;
        }
        if (!space.takesValues()) {
            return AdmittedWrites.DELETES;
        }
        return log.takesLargeValues() ? AdmittedWrites.ALL : AdmittedWrites.SMALL_VALUES;
    }

    /** The memory that a checkpoint could free. One file that can't be used must not stop the writes to all others. */
    private long bytesForCheckpoints() {
        return stores.unflushedBytes() - stores.states().flusher().stuckBytes();
    }

    private boolean isWritable() {
        return writer.isWritable() && !closed.get();
    }

    /** Whether nothing can become durable any more. */
    boolean isBroken() {
        return !writer.broken().isEmpty() || closed.get();
    }

    long logFsyncs() {
        return writer.fsyncs();
    }

    FsyncTimes fsyncTimes() {
        return writer.fsyncTimes();
    }

    StorageStatus status() {
        return new StorageStatus(
                isWritable() && !space.isFull(),
                space.isFull(),
                writer.broken(),
                directory.cleanStart(),
                writer.fsyncs(),
                writer.bytes(),
                writer.writtenBytes() + stores.context().buffers().writtenBytes(),
                log.queuedMutations(),
                stores.unflushedBytes(),
                stores.partitionFiles().openCount(),
                checkpointer.checkpoints(),
                recovered.mutations(),
                recovered.cutBytes(),
                stores.context().unavailableFiles().describe(),
                damageReport.found());
    }

    /** @see NodeStorage#close */
    void close() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        fileWatch.stopAfterLastCheck();
        stopThreads();
        boolean clean = writer.broken().isEmpty() && checkpointer.checkpoint(/* all= */ true, /* paced= */ false);
        // A write that arrived during that checkpoint is only in memory. The next boot forgets it, and so must not
        // continue with this actor.
        clean = clean && stores.unflushedBytes() == 0;
        writer.deleteSpares();
        stores.close();
        background.shutdown();
        try {
            if (clean) {
                stores.incomplete().rewriteIfChanged();
                erasure.saveCleanMark();
                actorCounters.close();
                directory.markClosed();
            }
        } catch (IOException failure) {
            clean = false;
            LOG.log(System.Logger.Level.WARNING, "The clean shutdown could not be marked", failure);
        } finally {
            directory.close();
        }
        if (!clean) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "{0} could not be shut down cleanly; the next start replays its log",
                    directory.root());
        }
    }

    private void stopThreads() {
        scrub.stop();
        space.stop();
        checkpointer.stop();
        compactor.stop();
        stores.partitionFiles().quarantine().stop();
        ThreadShutdown.await(scrubThread);
        ThreadShutdown.await(checkpointThread);
        checkpointer.awaitHintCompaction();
        // Drain the log before the last checkpoint. Otherwise queued mutations could reach it afterwards, and the next
        // start could replay them over newer states in the files.
        log.close();
    }

    /** @see NodeStorage#crash */
    void crash() {
        closed.set(true);
        fileWatch.stop();
        stopThreads();
        stores.close();
        background.shutdown();
        directory.close();
    }
}

package dev.gramme.storage;

import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.storage.background.ThreadShutdown;
import dev.gramme.storage.checkpoint.Checkpointer;
import dev.gramme.storage.directory.DamageReport;
import dev.gramme.storage.directory.DataDirectory;
import dev.gramme.storage.directory.DataDirectoryException;
import dev.gramme.storage.directory.Disk;
import dev.gramme.storage.directory.FileStamp;
import dev.gramme.storage.directory.LogEndMarker;
import dev.gramme.storage.log.CommitLog;
import dev.gramme.storage.log.LogWriter;
import dev.gramme.storage.partition.files.PartitionFileRescue;
import dev.gramme.storage.stores.StateAndHintStores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The thread that notices when another program deletes or replaces the node's files. Writes and fsyncs to a deleted
 * file succeed, so nothing else would notice before a restart.
 *
 * <p>Metadata files are written again from memory, data files are copied back from their open descriptors, and a
 * checkpoint makes lost log segments unnecessary. The node stops if the whole directory is gone, if another process has
 * its lock, or if the repairs keep failing. A failed check proves nothing, and is repeated in the next round.
 */
final class FileWatch {
    private static final System.Logger LOG = System.getLogger(FileWatch.class.getName());
    private static final int INTERVAL_MILLIS = 2_000;
    static final int MAX_FAILED_ROUNDS = 15;
    /**
     * While their directory is unchanged, a round checks only this many partition files. It must check some, because
     * truncating a file does not change its directory.
     */
    private static final int PARTITIONS_PER_ROUND = 16;

    private interface Check {
        boolean isLost() throws IOException;
    }

    private interface Repair {
        void run() throws IOException;
    }

    private record Loss(Path file, Repair repair) {}

    private final StateAndHintStores stores;
    private final DataDirectory directory;
    private final LogWriter writer;
    private final CommitLog log;
    private final LogEndMarker logEnd;
    private final Checkpointer checkpointer;
    private final DamageReport damageReport;
    final Thread thread;
    private volatile boolean stopping;

    private final List<Loss> losses = new ArrayList<>();
    /** The segments that this class has sent to the quarantine, as long as the log still needs them. */
    private final Set<Path> lostSegments = new HashSet<>();

    /** The directory of the partition files, as last seen. Deleting or replacing one of them changes it. */
    private @Nullable FileStamp partitionsStamp;
    /** In how many more rounds all partition files are checked. */
    private int fullRounds;

    private int nextPartition;

    /** The consecutive rounds in which a repair has failed. */
    private int failedRounds;

    FileWatch(
            StateAndHintStores stores,
            LogWriter writer,
            CommitLog log,
            LogEndMarker logEnd,
            Checkpointer checkpointer,
            DamageReport damageReport) {
        this.stores = stores;
        this.directory = stores.context().directory();
        this.writer = writer;
        this.log = log;
        this.logEnd = logEnd;
        this.checkpointer = checkpointer;
        this.damageReport = damageReport;
        this.thread = Thread.ofPlatform()
                .name("gramme-files-" + stores.context().settings().node())
                .daemon()
                .unstarted(this::run);
    }

    void start() {
        thread.start();
    }

    void stop() {
        stopping = true;
        ThreadShutdown.await(thread);
    }

    /** Checks once more, because a shutdown closes the files, and a deleted one can be copied back only while open. */
    void stopAfterLastCheck() {
        if (thread.isAlive()) {
            stop();
            runRound();
        }
    }

    private void run() {
        while (!stopping) {
            runRound();
            if (!stopping) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(INTERVAL_MILLIS));
            }
        }
    }

    /** One thread at a time may call this. */
    void runRound() {
        try {
            if (ownsDirectory()) {
                findLosses();
                repairLosses();
            }
        } catch (IOException | RuntimeException | Error failure) {
            // This thread must survive any failure. If the disk is at fault, its readers and writers report that.
            LOG.log(System.Logger.Level.DEBUG, "The files could not be checked", failure);
        }
    }

    /**
     * Returns false once the node is stopping after a failure: repairs could then overwrite another process's files.
     */
    private boolean ownsDirectory() throws IOException {
        if (!directory.isInPlace()) {
            stopNode("the data directory " + directory.root()
                    + " was deleted, replaced or unmounted while the node was running");
        }
        return writer.broken().isEmpty();
    }

    /** Lists them in the order of their repairs: each needs the earlier ones, and the slow ones come last. */
    private void findLosses() throws IOException {
        losses.clear();
        check(directory.lockFile(), directory::hasLostLock, directory::lockAgain);
        for (Path folder : List.of(directory.partitionsDirectory(), directory.logDirectory())) {
            check(folder, () -> !Disk.exists(folder), () -> {
                Files.createDirectory(folder);
                Disk.fsyncRealDirectory(directory.root());
            });
        }
        Stream.concat(
                        directory.smallFiles().stream(),
                        Stream.of(logEnd.file(), stores.incomplete().file()))
                .forEach(file -> check(file.path(), file::isLost, () -> file.restore(directory.quarantine())));
        List<Path> segments = writer.files();
        lostSegments.retainAll(segments);
        for (Path segment : segments) {
            check(
                    segment,
                    () -> lostSegments.contains(segment) || writer.isLost(segment, checkpointer.isDamaged(segment)),
                    () -> retire(segment));
        }
        check(directory.hintsFile(), stores.hintFile()::check, stores.hintFile()::restore);
        checkPartitions();
    }

    private void checkPartitions() throws IOException {
        FileStamp stamp = FileStamp.of(directory.partitionsDirectory());
        // After a failed repair, all files are checked too, or this round could miss the file that is still lost.
        if (failedRounds > 0 || !Objects.equals(stamp, partitionsStamp)) {
            // Twice, because a second change within the resolution of the file system's clock leaves the same stamp.
            fullRounds = 2;
            partitionsStamp = stamp;
        }
        int partitions = stores.context().partitions();
        int count = fullRounds > 0 ? partitions : Math.min(partitions, PARTITIONS_PER_ROUND);
        fullRounds = Math.max(0, fullRounds - 1);
        PartitionFileRescue rescue = stores.partitionFiles().rescue();
        for (int i = 0; i < count; i++) {
            int partition = nextPartition;
            nextPartition = (partition + 1) % partitions;
            if (stores.states().hasFile(partition) && isLost(() -> rescue.check(partition))) {
                losses.add(new Loss(directory.partitionFile(partition), () -> rescue.restore(partition)));
            }
        }
    }

    private void check(Path file, Check check, Repair repair) {
        if (isLost(check)) {
            losses.add(new Loss(file, repair));
        }
    }

    private static boolean isLost(Check check) {
        try {
            return check.isLost();
        } catch (IOException | StoreBrokenException failure) {
            LOG.log(System.Logger.Level.DEBUG, "A file could not be checked", failure);
            return false;
        }
    }

    /** Moves the log past a lost segment. Its mutations are still in memory, so a checkpoint saves them. */
    private void retire(Path segment) throws IOException {
        // A checkpoint may have dropped the segment since the check, or it may be only prepared and have no frames.
        // Then nothing needs saving.
        if (!writer.files().contains(segment) || writer.discardIfPrepared(segment)) {
            return;
        }
        if (lostSegments.add(segment)) {
            checkpointer.quarantineSegment(segment);
        }
        checkpointer.checkpointNow();
        if (writer.files().contains(segment)) {
            throw new IOException("a checkpoint could not write its contents to the data files");
        }
    }

    private void repairLosses() throws IOException {
        // After a failed round, the same losses are found again, and have been reported already.
        if (!losses.isEmpty() && failedRounds == 0) {
            report();
        }
        String failed = "";
        for (Loss loss : losses) {
            if (!ownsDirectory()) {
                return;
            }
            try {
                loss.repair().run();
            } catch (DataDirectoryException locked) {
                stopNode(loss.file() + " was deleted or replaced, and another process now uses the data directory");
                return;
            } catch (IOException | RuntimeException failure) {
                failed = loss.file() + " was deleted or replaced, and could not be restored: " + failure;
            }
        }
        failedRounds = failed.isEmpty() ? 0 : failedRounds + 1;
        if (failedRounds >= MAX_FAILED_ROUNDS) {
            stopNode(failed);
        } else if (failedRounds == 1) {
            LOG.log(System.Logger.Level.WARNING, failed);
        } else if (failedRounds == 0 && !losses.isEmpty()) {
            LOG.log(System.Logger.Level.INFO, "The contents of the deleted or replaced files are durable again");
        }
    }

    private void report() {
        damageReport.report(
                "another program deleted or replaced " + losses.getFirst().file()
                        + (losses.size() > 1 ? " (and " + (losses.size() - 1) + " more)" : "")
                        + " while the node was running. Exclude " + directory.root()
                        + " from clean-up jobs and log rotation",
                "This node still has the contents, and writes them again.");
    }

    private void stopNode(String reason) {
        writer.breakDown(reason);
        log.wake();
    }
}

package dev.gramme.storage;

import dev.gramme.storage.hint.HintFile;
import dev.gramme.storage.log.LogWriter;
import dev.gramme.storage.partition.PartitionCompaction;
import dev.gramme.storage.partition.PartitionFiles;
import dev.gramme.storage.record.StoreCopy;
import java.io.IOException;
import java.util.BitSet;
import java.util.concurrent.TimeUnit;

/**
 * Reclaims the space of obsolete pages, one file at a time, between checkpoints. A copy costs as much as several
 * checkpoints of the file. So while clients write, only files that are several times as large as their live data are
 * compacted, and files from which much was deleted. The others follow when clients are quiet, or when they could free
 * more space than the disk has left. The log's spare files are also deleted when clients are quiet.
 */
final class Compaction {
    private static final System.Logger LOG = System.getLogger(Compaction.class.getName());
    static final double TIMES_WHEN_BUSY = 4;
    private static final double TIMES_WHEN_QUIET_OR_SHORT = 1.25;
    /** Clients count as quiet while they write less than this. */
    private static final int QUIET_BYTES = 256 << 10;

    private static final int RETRY_MILLIS = 60_000;

    private final PartitionFiles files;
    private final PartitionCompaction partitions;
    private final HintFile hints;
    private final LogWriter log;
    private final CheckpointPace pace;
    private long busyNanos = System.nanoTime();
    private long loggedBytes;
    private long notBeforeNanos = System.nanoTime();
    /** Partitions whose files could not be compacted or opened. They wait until all others are done. */
    private final BitSet postponed = new BitSet();

    Compaction(StateAndHintStores stores, LogWriter log, CheckpointPace pace) {
        this.files = stores.partitionFiles();
        this.partitions = files.compaction();
        this.hints = stores.hintFile();
        this.log = log;
        this.pace = pace;
    }

    /** For how long clients have written next to nothing. */
    long quietMillis() {
        long now = System.nanoTime();
        long logged = log.loggedBytes();
        if (logged - loggedBytes > QUIET_BYTES) {
            loggedBytes = logged;
            busyNanos = now;
        }
        return TimeUnit.NANOSECONDS.toMillis(now - busyNanos);
    }

    /** Compacts the file that has most to free. Returns whether there may be others. */
    boolean next() {
        if (mustWait()) {
            return false;
        }
        boolean isQuiet = quietMillis() >= StorageSettings.QUIET_MILLIS;
        if (isQuiet && !log.deleteSpares()) {
            waitBeforeRetry();
        }
        try {
            boolean isShort = partitions.freeableBytes() > partitions.room(false);
            boolean isMore = compact(isQuiet || isShort ? TIMES_WHEN_QUIET_OR_SHORT : TIMES_WHEN_BUSY)
                    || (isQuiet && openUnknown());
            if (!isMore && !mustWait()) {
                postponed.clear();
            }
            return isMore;
        } catch (IOException | RuntimeException | Error failure) {
            // If the file is damaged, its next reader reports it. Checkpoints must go on after any failure.
            LOG.log(System.Logger.Level.WARNING, "A file could not be compacted: {0}", failure.toString());
            waitBeforeRetry();
            return false;
        }
    }

    /**
     * Compacts one file that is {@code times} as large as its live data.
     *
     * @return whether it did
     */
    boolean compact(double times) throws IOException {
        boolean wasFull = log.isFull();
        StoreCopy.Pace whileRoom = bytes -> pace.restInCompaction(bytes) && (wasFull || !log.isFull());
        long room = partitions.room(wasFull);
        int partition = partitions.mostToFree(times, room, postponed);
        boolean done;
        if (partition >= 0) {
            postponed.set(partition);
            // A large file is closed after each checkpoint.
            files.query(partition, file -> file);
            done = partitions.compact(partition, whileRoom);
            postponed.set(partition, !done);
        } else {
            if (!hints.isWorthCompacting(times) || hints.liveBytes() > room) {
                return false;
            }
            done = hints.compact(whileRoom);
        }
        if (!done) {
            waitBeforeRetry();
        }
        return done;
    }

    private boolean mustWait() {
        return System.nanoTime() - notBeforeNanos < 0;
    }

    private void waitBeforeRetry() {
        notBeforeNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS);
    }

    /** Opens a file that was not used since the start, to learn how much it has to free. */
    private boolean openUnknown() {
        int partition = partitions.firstUnknown(postponed);
        if (partition >= 0) {
            postponed.set(partition);
            files.query(partition, file -> file);
            postponed.clear(partition);
        }
        return partition >= 0;
    }
}

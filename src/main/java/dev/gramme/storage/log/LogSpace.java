package dev.gramme.storage.log;

import dev.gramme.storage.directory.Disk;
import dev.gramme.storage.directory.StoreFailure;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;

/**
 * Watches the free space on the log's disk. Below a minimum the log is <em>full</em>: the node admits no writes until a
 * probe finds room again, and those that it has admitted are written only if they {@linkplain #fits fit}. The log's
 * thread uses it; {@link #isFull} and {@link #setFull} may be called from any thread.
 */
final class LogSpace {
    private static final int CHECK_BYTES = 512 << 10;
    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long FULL_AT_LEAST_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /**
     * How many files a probe creates at once. A full log has just deleted its spare segments, so with fewer, the probe
     * would succeed on their inodes alone.
     */
    private static final int PROBE_FILES = 8;

    /** A large backlog must leave so many times the minimum, which is more than deletes need. */
    private static final int ROOM_FOR_DELETES = 3;

    /** At the log's pace of retries, about half a minute. */
    static final int MAX_BLOCKED_ATTEMPTS = 120;

    private final Disk disk;
    private final Path directory;
    private final long minFreeBytes;
    private long checkedNanos;
    private int blockedAttempts;

    /** Starts high, so that the first frame asks the disk. */
    private long bytesSinceCheck = Long.MAX_VALUE / 2;

    private volatile boolean full;
    private volatile long fullSinceNanos;

    LogSpace(Disk disk, Path directory, long minFreeBytes) {
        this.disk = disk;
        this.directory = directory;
        this.minFreeBytes = minFreeBytes;
    }

    boolean isFull() {
        return full;
    }

    void setFull() {
        fullSinceNanos = System.nanoTime();
        full = true;
    }

    void written(int bytes) {
        bytesSinceCheck += bytes;
        blockedAttempts = 0;
    }

    /** Whether a frame may be written. Asks the disk once in a second, or after half a megabyte. */
    boolean hasRoom() {
        long now = System.nanoTime();
        if (bytesSinceCheck < CHECK_BYTES && now - checkedNanos < CHECK_NANOS) {
            return true;
        }
        bytesSinceCheck = 0;
        checkedNanos = now;
        return hasRoomNow();
    }

    /** Asks the disk now. */
    boolean hasRoomNow() {
        return usableBytes() >= minFreeBytes;
    }

    /**
     * Whether a full log may write its backlog. A small one may take half of the minimum, and leaves the rest to the
     * metadata files. A large one must not take the room that the ballast has freed for deletes. The drop of a
     * partition frees space, so it may use the last byte.
     */
    boolean fits(long queuedBytes, boolean dropsPartition) {
        boolean isLarge = queuedBytes > minFreeBytes;
        long leftBytes = usableBytes() - queuedBytes;
        if (dropsPartition) {
            // The segment may have preallocated room, which only an attempt shows.
            return !isLarge || leftBytes >= 0;
        }
        return leftBytes >= (isLarge ? ROOM_FOR_DELETES * minFreeBytes : minFreeBytes / 2);
    }

    /**
     * Counts an attempt with a backlog that does not fit. Returns whether the node must stop, because the disk has long
     * had room, and only the backlog keeps deletes and checkpoints from using it.
     */
    boolean isBlockedBy(long queuedBytes) {
        boolean isInTheWay = queuedBytes > minFreeBytes && usableBytes() > minFreeBytes;
        blockedAttempts = isInTheWay ? blockedAttempts + 1 : 0;
        return blockedAttempts >= MAX_BLOCKED_ATTEMPTS;
    }

    private long usableBytes() {
        try {
            return disk.usableBytes(directory);
        } catch (IOException unknown) {
            // If something is wrong with the disk, the next write shows it.
            return Long.MAX_VALUE;
        }
    }

    /**
     * While the log is full, checks whether there is room again. It requires room for the backlog, and 25% more than
     * the minimum, so that the log does not alternate between full and not full.
     */
    void probe(long queuedBytes) {
        if (!full || System.nanoTime() - fullSinceNanos < FULL_AT_LEAST_NANOS) {
            return;
        }
        if (usableBytes() < minFreeBytes + minFreeBytes / 4 || !fits(queuedBytes, /* dropsPartition= */ false)) {
            return;
        }
        if (!canCreate(PROBE_FILES)) {
            fullSinceNanos = System.nanoTime();
        } else {
            bytesSinceCheck = 0;
            checkedNanos = System.nanoTime();
            full = false;
        }
    }

    /** The free space does not show a lack of inodes, descriptors or quota. Only an attempt does. */
    private boolean canCreate(int files) {
        try (FileChannel file = FileChannel.open(
                directory.resolve("probe-" + files),
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE)) {
            file.write(ByteBuffer.allocate(1));
            return files == 1 || canCreate(files - 1);
        } catch (IOException failure) {
            // Any other failure is left to the next write, which stops the node and reports it.
            return !Disk.isFull(failure) && StoreFailure.of(failure) != StoreFailure.UNAVAILABLE;
        }
    }
}

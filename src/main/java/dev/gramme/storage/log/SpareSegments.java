package dev.gramme.storage.log;

import dev.gramme.storage.directory.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Recycles the files of the commit log: a segment that a checkpoint has made unnecessary becomes a later one. An fsync
 * is fast if the file doesn't have to grow. A new file has to be filled with zeros for that, and so each byte is
 * written twice. PostgreSQL recycles the segments of its log for the same reason.
 *
 * <p>The old frames stay in the file. Recovery ignores them, because each segment has its own salt.
 *
 * <p>All methods may be called from any thread.
 */
final class SpareSegments {
    /**
     * This much of a spare file is overwritten with zeros: the header, and the start of the first frame. Otherwise
     * recovery would take a recycled file without new frames for a misnamed segment, or replay unsalted old frames.
     */
    private static final int ERASED_BYTES = 4 << 10;
    /** The most spare files that are kept: as many as a checkpoint usually drops. */
    private static final int MOST = 4;

    /** @param bytes the file's size */
    private record Spare(Path file, long bytes) {}

    /**
     * A file for a new segment.
     *
     * @param bytes the file's size; 0 if it was just created and is still empty
     * @param writtenBytes how many zeros were written to prepare it, for the metrics
     */
    record Blank(Disk.LogFile file, long bytes, int writtenBytes) {}

    private final Disk disk;
    private final SegmentFiles inUse;
    private final List<Spare> spares = new ArrayList<>();
    private boolean isRecycling = true;

    SpareSegments(Disk disk, SegmentFiles inUse) {
        this.inUse = inUse;
        this.disk = disk;
    }

    /** Deletes the spare files that an unclean shutdown has left. */
    static void deleteLeft(Path directory) throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            for (Path file : all.filter(file -> file.toString().endsWith(LogFormat.SPARE_SUFFIX))
                    .toList()) {
                Files.delete(file);
            }
        }
    }

    /** Keeps the file of a segment that nobody needs any more, or deletes it if there are enough. */
    synchronized void add(LogRecovery.Segment old) throws IOException {
        if (!isRecycling || spares.size() >= MOST || !Disk.exists(old.file())) {
            Files.deleteIfExists(old.file());
            return;
        }
        Path file = Path.of(old.file() + LogFormat.SPARE_SUFFIX);
        // Renamed first: a scrub that reads the segment must not take the erased header for damage.
        Files.move(old.file(), file, StandardCopyOption.ATOMIC_MOVE);
        try (Disk.LogFile open = disk.open(file)) {
            open.write(ByteBuffer.allocate(ERASED_BYTES), 0);
            open.fsync();
            spares.add(new Spare(file, Files.size(file)));
        } catch (IOException unusable) {
            // Nothing needs the file. If the disk is failing, the log's next fsync shows it.
            Files.deleteIfExists(file);
        }
    }

    /** Returns a file of this name: a spare one, or a new one if there is none. */
    synchronized Blank open(Path file) throws IOException {
        Blank blank = recycleOrCreate(file);
        try {
            inUse.add(file);
        } catch (IOException failure) {
            blank.file().close();
            throw failure;
        }
        return blank;
    }

    /** Deletes a file from {@link #open} that has no frames. */
    void deleteUnused(Path file) throws IOException {
        inUse.forget(file);
        Files.deleteIfExists(file);
    }

    private Blank recycleOrCreate(Path file) throws IOException {
        Spare spare = takeLargest();
        // Another program may have deleted the spare file, which loses nothing.
        if (spare == null || !Disk.exists(spare.file())) {
            return new Blank(disk.create(file), /* bytes= */ 0, /* writtenBytes= */ 0);
        }
        Files.move(spare.file(), file, StandardCopyOption.ATOMIC_MOVE);
        return new Blank(disk.open(file), spare.bytes(), ERASED_BYTES);
    }

    private @Nullable Spare takeLargest() {
        Spare largest =
                spares.stream().max(Comparator.comparingLong(Spare::bytes)).orElse(null);
        spares.remove(largest);
        return largest;
    }

    synchronized void setRecycling(boolean recycles) {
        isRecycling = recycles;
    }

    /** Deletes all, to make room on the disk. */
    synchronized void clear() throws IOException {
        for (Spare spare : spares) {
            Files.deleteIfExists(spare.file());
        }
        spares.clear();
    }
}

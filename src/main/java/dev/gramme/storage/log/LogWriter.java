package dev.gramme.storage.log;

import dev.gramme.storage.directory.Disk;
import dev.gramme.storage.directory.LogEndMarker;
import dev.gramme.storage.directory.LogSalt;
import dev.gramme.storage.directory.StoreFailure;
import dev.gramme.storage.file.UnavailableFiles;
import dev.gramme.storage.settings.StorageSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Commits frames to the commit log, and knows whether the log can take more. {@link OpenSegment} does the writing. This
 * class also lists the finished segments until a checkpoint has written their changes to the data files and takes them.
 * Only the log's thread uses it, except for the methods that say otherwise.
 *
 * <p>If there is no room for a frame, the writer cuts off what was written of it, and the log is <em>full</em> until a
 * probe finds room again. The same happens if the system refuses to create a new segment. After any other failure, and
 * any failure of an fsync, the log is <em>broken</em> permanently, because after a failed fsync nobody knows what is on
 * the disk (Rebello et al. 2020, "Can Applications Recover from fsync Failures?").
 */
public final class LogWriter {
    /** The result of an attempt to write a frame. */
    enum Commit {
        WRITTEN,
        /** Nothing of the frame is on the disk, and it must be tried again. */
        NO_ROOM,
        BROKEN
    }

    private final Path directory;
    private final UnavailableFiles unavailableFiles;
    private final LogSpace space;
    private final SegmentFiles files = new SegmentFiles();
    private final LogSalt salt;
    private final SpareSegments spares;
    private final NextSegment nextSegment;
    private final OpenSegment open;
    private final FsyncTimes fsyncTimes = new FsyncTimes();

    /** The segments that get no more frames, oldest first. */
    private final List<LogRecovery.Segment> segments;

    /** When the oldest frame that still needs an fsync was written. */
    private long firstUnsyncedNanos;

    private volatile long fsyncs;
    private volatile String broken = "";

    public LogWriter(
            Disk disk,
            Path directory,
            StorageSettings settings,
            LogSalt salt,
            LogEndMarker endMarker,
            UnavailableFiles unavailableFiles,
            LogRecovery.Result recovered)
            throws IOException {
        this.directory = directory;
        this.salt = salt;
        this.unavailableFiles = unavailableFiles;
        this.space = new LogSpace(disk, directory, settings.logFloorBytes());
        this.segments = new CopyOnWriteArrayList<>(recovered.segments());
        for (LogRecovery.Segment segment : segments) {
            files.add(segment.file());
        }
        this.spares = new SpareSegments(disk, files);
        this.nextSegment = new NextSegment(
                spares,
                directory,
                endMarker,
                (int) Math.min(OpenSegment.AHEAD_BYTES, settings.segmentBytes()),
                recovered.nextSegment());
        this.open = new OpenSegment(
                directory, settings.segmentBytes(), salt, endMarker, unavailableFiles, spares, nextSegment, recovered);
    }

    /** Whether the disk has no room. From any thread. */
    public boolean isFull() {
        return space.isFull();
    }

    /** Whether new writes may be admitted. From any thread. */
    public boolean isWritable() {
        return !isFull() && broken.isEmpty();
    }

    /** Why the log accepts nothing more; empty if it works. From any thread. */
    public String broken() {
        return broken;
    }

    /** How often the log was fsynced since the node started. From any thread. */
    public long fsyncs() {
        return fsyncs;
    }

    /** From any thread. */
    public FsyncTimes fsyncTimes() {
        return fsyncTimes;
    }

    /** Bytes of all frames since the node started. From any thread. */
    public long loggedBytes() {
        return open.loggedBytes();
    }

    /**
     * Bytes written to the disk since the node started, in whole blocks, including the zeros that preallocate room.
     * From any thread.
     */
    public long writtenBytes() {
        return open.writtenBytes();
    }

    /** Creates the next segment, so that the log's thread need not. From any thread. */
    public void prepareSegment() {
        if (isWritable()) {
            nextSegment.prepare();
        }
    }

    /** The number of the segment that the next frame goes to. */
    long segment() {
        return open.number();
    }

    /** Bytes in all segments. From any thread. */
    public long bytes() {
        return open.bytes()
                + segments.stream().mapToLong(LogRecovery.Segment::bytes).sum();
    }

    boolean hasUnsynced() {
        return open.hasUnsynced();
    }

    long firstUnsyncedNanos() {
        return firstUnsyncedNanos;
    }

    /**
     * Whether to try the next frame. A broken log says yes, so that the attempt reports the failure.
     *
     * @param queuedBytes of all entries that wait
     * @param dropsPartition whether one of them lets a checkpoint delete a file
     */
    boolean hasRoomFor(long queuedBytes, boolean dropsPartition) {
        probe(queuedBytes);
        // Before it calls the disk full, the log gives up the files that it keeps for reuse, and looks again.
        if (isWritable() && !space.hasRoom() && !(deleteSpares() && space.hasRoomNow())) {
            setFull();
        }
        if (!isFull() || !broken.isEmpty() || space.fits(queuedBytes, dropsPartition)) {
            return true;
        }
        if (space.isBlockedBy(queuedBytes)) {
            breakDown("it is full, and the " + queuedBytes + " bytes of unacknowledged writes that wait for it would"
                    + " leave no room for deletes; a restart discards them");
        }
        return !broken.isEmpty();
    }

    /** Writes the buffered mutations as one frame, and fsyncs it if {@code fsync} is set. */
    Commit commit(FrameBuffer buffer, boolean fsync) {
        if (!broken.isEmpty()) {
            return Commit.BROKEN;
        }
        if (open.wouldOverflow(buffer)) {
            roll();
        }
        // Writing the frame changes the position of the buffer, from which its size is derived.
        int frameBytes = buffer.frameBytes();
        try {
            open.write(buffer, /* preallocates= */ !isFull());
            space.written(frameBytes);
        } catch (IOException failure) {
            return writeFailed(failure);
        }
        if (!broken.isEmpty()) {
            return Commit.BROKEN;
        }
        if (!hasUnsynced()) {
            firstUnsyncedNanos = System.nanoTime();
        }
        open.countFrame();
        return !fsync || fsync() ? Commit.WRITTEN : Commit.BROKEN;
    }

    /** Fsyncs all frames. Returns whether that succeeded. */
    boolean fsync() {
        if (!open.hasFile() || !broken.isEmpty()) {
            return broken.isEmpty();
        }
        fsyncTimes.begin(System.nanoTime());
        try {
            open.fsync();
        } catch (IOException failure) {
            breakDown("fsync of " + open.path() + " failed: " + failure);
            return false;
        } finally {
            fsyncTimes.end(System.nanoTime());
        }
        fsyncs++;
        open.markFsynced();
        return true;
    }

    private Commit writeFailed(IOException failure) {
        // If the system refuses a new segment, nothing was written. It is tried again, as on a full disk.
        boolean refused = open.position() == 0 && StoreFailure.of(failure) == StoreFailure.UNAVAILABLE;
        if (refused) {
            unavailableFiles.report(directory, failure);
        } else if (!Disk.isFull(failure)) {
            breakDown("writing " + open.path() + " at byte " + open.position() + " failed: " + failure);
            return Commit.BROKEN;
        }
        try {
            open.cutOff();
        } catch (IOException cut) {
            cut.addSuppressed(failure);
            breakDown("a partial write could not be truncated from " + open.path() + ": " + cut);
            return Commit.BROKEN;
        }
        setFull();
        return Commit.NO_ROOM;
    }

    /** While the log is full, checks whether there is room again. */
    void probe(long queuedBytes) {
        space.probe(queuedBytes);
    }

    /** The log, or a store, found no room on the disk. From any thread. */
    public void setFull() {
        // A checkpoint may be adding a spare file right now. With the flag set first, either this call deletes that
        // file, or reuse() sees the flag and does.
        space.setFull();
        deleteSpares();
    }

    /** From now on the log accepts nothing. If it is broken already, the first reason stays. From any thread. */
    public synchronized void breakDown(String reason) {
        if (broken.isEmpty()) {
            broken = reason;
            System.getLogger(LogWriter.class.getName())
                    .log(
                            System.Logger.Level.ERROR,
                            "The disk failed: {0}. This node acknowledges no more writes and must be stopped. Check the"
                                    + " disk, then restart the node; it continues as a new actor.",
                            reason);
        }
    }

    /**
     * Finishes the open segment, if it has frames. The next frame begins a new one. It fsyncs first, because recovery
     * takes a broken frame in any but the last segment for damage.
     */
    void roll() {
        if (!open.hasFile() || open.position() == 0) {
            return;
        }
        if (hasUnsynced() && !fsync()) {
            return;
        }
        try {
            open.finish();
        } catch (IOException failure) {
            breakDown("closing " + open.path() + " failed: " + failure);
            return;
        }
        segments.add(new LogRecovery.Segment(open.number(), open.path(), open.position()));
        open.beginNext();
    }

    /** Removes the segments before {@code number} from the log, and returns them. Only checkpoints call this. */
    public List<LogRecovery.Segment> takeBefore(long number) {
        List<LogRecovery.Segment> old =
                segments.stream().filter(each -> each.number() < number).toList();
        segments.removeAll(old);
        old.forEach(segment -> files.forget(segment.file()));
        return old;
    }

    /**
     * Keeps the file of a segment that was taken from the log, as room for a later one. While the log is full, deletes
     * it, because only free space ends that. From any thread.
     */
    public void reuse(LogRecovery.Segment old) throws IOException {
        spares.add(old);
        if (isFull()) {
            deleteSpares();
        }
    }

    /** While recycling is off, a segment that is taken from the log is deleted with its old frames. From any thread. */
    public void setRecycling(boolean recycles) {
        spares.setRecycling(recycles);
    }

    /** Frees the room that the log keeps for later segments. Returns whether that succeeded. From any thread. */
    public boolean deleteSpares() {
        return nextSegment.freeRoom();
    }

    /** All segments with the bytes of their frames, the open one included. From any thread. */
    public List<LogRecovery.Segment> written() {
        List<LogRecovery.Segment> all = new ArrayList<>(segments);
        long number = open.number();
        long bytes = open.bytes();
        // If the number has changed, the open segment was finished meanwhile, and the bytes may be the next one's.
        if (bytes > 0 && number == open.number()) {
            all.add(new LogRecovery.Segment(number, LogFormat.file(directory, number), bytes));
        }
        return all;
    }

    /** The files of all segments, the prepared one included, newest first. From any thread. */
    public List<Path> files() {
        return files.newestFirst();
    }

    /**
     * Whether the log still needs this file, and another program has deleted, replaced or emptied it. From any thread.
     *
     * @param isDamaged whether its contents are already known to be wrong. Then only its name is checked, so that the
     *     same damage is not reported again as a loss
     */
    public boolean isLost(Path file, boolean isDamaged) throws IOException {
        for (LogRecovery.Segment closed : segments) {
            if (closed.file().equals(file)) {
                files.acceptIfIntact(closed, salt);
            }
        }
        long bytes = written().stream()
                .filter(segment -> !isDamaged && segment.file().equals(file))
                .mapToLong(LogRecovery.Segment::bytes)
                .min()
                .orElse(0);
        return files.isLost(file, bytes);
    }

    /** Gives up this file if it is only prepared for the next segment. Returns whether it was. From any thread. */
    public boolean discardIfPrepared(Path file) throws IOException {
        return nextSegment.discard(LogFormat.numberOf(file));
    }

    void close() {
        roll();
        deleteSpares();
        try {
            // The log may be broken because another process has taken over the directory. The prepared segment's name
            // may then be in use there, so a broken log leaves that file alone.
            nextSegment.close(/* deletes= */ broken.isEmpty());
        } catch (IOException failure) {
            breakDown("deleting the empty log segment after " + open.number() + " failed: " + failure);
        }
    }
}

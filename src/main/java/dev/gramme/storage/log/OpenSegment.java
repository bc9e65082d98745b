package dev.gramme.storage.log;

import dev.gramme.storage.directory.Disk;
import dev.gramme.storage.directory.LogEndMarker;
import dev.gramme.storage.directory.LogSalt;
import dev.gramme.storage.file.UnavailableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The end of the commit log: the segment file that frames are being appended to. It knows the position in that file,
 * numbers the frames, and moves on to the next file. {@link LogWriter} decides when to write, fsync or begin a new
 * segment, and what a failure means.
 *
 * <p>If a small frame would make the file grow, zeros are written behind it, as room for the next frames. So most
 * fsyncs change only the file's contents and not its size, which on ext4 takes a median of 150 µs instead of 290 µs.
 * Recovery tells these zeros from a torn write.
 *
 * <p>Only the log's thread changes it. Any thread may read the segment's number and the byte counts.
 */
final class OpenSegment {
    /** How many zeros are written behind a frame that makes the file grow. */
    static final int AHEAD_BYTES = 1 << 20;
    /** Larger frames make the file grow: to write them twice, first as zeros, would take longer than it saves. */
    private static final int LARGE_FRAME_BYTES = 16 << 10;

    private static final int BLOCK_BYTES = 4 << 10;

    private final Path directory;
    private final long maxSegmentBytes;
    private final LogSalt salt;
    private final LogEndMarker endMarker;
    private final UnavailableFiles unavailableFiles;
    private final SpareSegments spares;
    private final NextSegment nextSegment;

    /** Null until the segment's first frame is written. */
    private Disk.@Nullable LogFile file;
    /** Whether the file came from {@link NextSegment}, so that its name is durable already. */
    private boolean isPrepared;
    /** Where the next frame goes; 0 if the file has none. */
    private long position;
    /** The file's size, with the zeros behind the last frame. */
    private long allocated;

    private long segmentSalt;
    /** The number of the next frame. */
    private long frame;
    /** The number of this segment's first frame. */
    private long firstFrame;
    /** The number of the last frame that was fsynced. */
    private long fsyncedFrame;

    private volatile long segment;
    private volatile long openBytes;
    private volatile long loggedBytes;
    private volatile long writtenBytes;

    OpenSegment(
            Path directory,
            long maxSegmentBytes,
            LogSalt salt,
            LogEndMarker endMarker,
            UnavailableFiles unavailableFiles,
            SpareSegments spares,
            NextSegment nextSegment,
            LogRecovery.Result recovered) {
        this.directory = directory;
        this.maxSegmentBytes = maxSegmentBytes;
        this.salt = salt;
        this.endMarker = endMarker;
        this.unavailableFiles = unavailableFiles;
        this.spares = spares;
        this.nextSegment = nextSegment;
        this.segment = recovered.nextSegment();
        this.frame = recovered.nextFrame();
        this.fsyncedFrame = frame - 1;
    }

    long number() {
        return segment;
    }

    Path path() {
        return LogFormat.file(directory, segment);
    }

    /** Where the next frame goes; 0 if the segment has none. */
    long position() {
        return position;
    }

    /** The size of this segment's header and frames. */
    long bytes() {
        return openBytes;
    }

    /** The size of all frames since the node started. */
    long loggedBytes() {
        return loggedBytes;
    }

    /** The bytes written to the disk since the node started, in whole blocks and including the zeros. */
    long writtenBytes() {
        return writtenBytes;
    }

    boolean hasFile() {
        return file != null;
    }

    boolean hasUnsynced() {
        return fsyncedFrame < frame - 1;
    }

    boolean wouldOverflow(FrameBuffer buffer) {
        return file != null && position + buffer.frameBytes() > maxSegmentBytes;
    }

    /**
     * Appends a frame, and creates the file if there is none. {@link #countFrame} must follow if this succeeds.
     *
     * @param preallocates whether the disk has room for zeros behind the frame
     */
    void write(FrameBuffer buffer, boolean preallocates) throws IOException {
        Disk.LogFile open = file;
        boolean isNew = position == 0;
        Disk.LogFile target = open == null ? create() : open;
        firstFrame = isNew ? frame : firstFrame;
        int frameBytes = buffer.frameBytes();
        // Sealing fills in the frame's header, and for the first frame the segment's too. A later frame names the last
        // fsynced frame of this segment, or 0 if there is none.
        ByteBuffer sealed = isNew
                ? buffer.sealFirst(segment, segmentSalt, frame)
                : buffer.seal(segmentSalt, frame, fsyncedFrame < firstFrame ? 0 : fsyncedFrame);
        long end = position + sealed.remaining();
        target.write(sealed, position);
        writtenBytes += (end + BLOCK_BYTES - 1) / BLOCK_BYTES * BLOCK_BYTES - position / BLOCK_BYTES * BLOCK_BYTES;
        loggedBytes += frameBytes;
        if (end > allocated) {
            growTo(target, end, preallocates && frameBytes < LARGE_FRAME_BYTES);
        }
        if (isNew) {
            // The file's name must be durable before the end marker names it, or a crash could look like a lost
            // segment.
            if (!isPrepared) {
                Disk.fsyncRealDirectory(directory);
                endMarker.write(segment);
                nextSegment.created();
            }
            unavailableFiles.used(directory);
        }
        position = end;
        openBytes = end;
    }

    private Disk.LogFile create() throws IOException {
        SpareSegments.Blank ready = nextSegment.take(segment);
        SpareSegments.Blank created = ready == null ? spares.open(LogFormat.file(directory, segment)) : ready;
        file = created.file();
        isPrepared = ready != null;
        segmentSalt = salt.ofSegment(segment);
        position = 0;
        allocated = created.bytes();
        writtenBytes += created.writtenBytes();
        return created.file();
    }

    private void growTo(Disk.LogFile target, long end, boolean preallocates) throws IOException {
        long ahead = preallocates ? Math.min(AHEAD_BYTES, maxSegmentBytes - end) : 0;
        if (ahead > 0) {
            target.writeZeros((int) ahead, end);
            writtenBytes += ahead;
        }
        allocated = end + Math.max(0, ahead);
    }

    /** Uses up the number of the frame that was just written. */
    void countFrame() {
        frame++;
    }

    /** Fsyncs the file, which must exist. {@link #markFsynced} must follow if this succeeds. */
    void fsync() throws IOException {
        Objects.requireNonNull(file).fsync();
    }

    /** Notes that all frames are durable, and writes the fsync marker that tells recovery so. */
    void markFsynced() {
        fsyncedFrame = frame - 1;
        LogFormat.writeMarker(Objects.requireNonNull(file), position, segmentSalt, fsyncedFrame);
    }

    /**
     * Removes what was written of a frame that found no room. The file stays if it has earlier frames, or if it was
     * prepared, because the end marker names it then. Otherwise it is deleted, and the next frame creates it again.
     */
    void cutOff() throws IOException {
        Disk.LogFile open = file;
        if (open != null && (position > 0 || isPrepared)) {
            open.truncate(position);
            allocated = position;
            // The failed frame began where the fsync marker was.
            if (position > 0 && fsyncedFrame >= firstFrame) {
                LogFormat.writeMarker(open, position, segmentSalt, fsyncedFrame);
            }
            return;
        }
        if (open != null) {
            open.close();
            file = null;
        }
        spares.deleteUnused(LogFormat.file(directory, segment));
        nextSegment.giveBack(segment);
    }

    /** Closes the file, which must have frames. {@link #beginNext} must follow if this succeeds. */
    void finish() throws IOException {
        Disk.LogFile open = Objects.requireNonNull(file);
        // Unused zeros are cut off, because many short segments may pile up while a partition's file is unavailable.
        // A recycled file with much room left keeps it for a later segment.
        if (allocated - position <= AHEAD_BYTES) {
            open.truncate(position + LogFormat.MARKER_BYTES);
        }
        open.close();
        openBytes = 0;
    }

    /** Moves on to the next segment, whose file is opened by its first frame. */
    void beginNext() {
        file = null;
        position = 0;
        segment++;
    }
}

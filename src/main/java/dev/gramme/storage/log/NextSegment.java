package dev.gramme.storage.log;

import dev.gramme.storage.directory.Disk;
import dev.gramme.storage.directory.LogEndMarker;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Creates the file of the commit log's next segment ahead of time, so that clients' writes don't wait for that. The log
 * normally fsyncs once per frame. The first frame of an unprepared file takes four fsyncs: the file, its directory, and
 * two to replace the end marker. This class does that work in advance.
 *
 * <p>The end marker ({@link LogEndMarker}) must never name a file that a crash can take away, or recovery would report
 * damage. So it is raised after the new file is durable, and lowered before the file is deleted. Recovery itself
 * deletes a prepared segment that got no frames.
 *
 * <p>The thread that runs a checkpoint calls {@link #prepare}. The log's thread calls {@link #take}, {@link #giveBack}
 * and {@link #close}, and creates the file itself if none is prepared. Any thread may call {@link #freeRoom}.
 */
final class NextSegment {
    private final SpareSegments spares;
    private final Path directory;
    private final LogEndMarker endMarker;
    private final int bytes;
    /** The number of the prepared segment, or of the one to prepare if there is none. */
    private long number;

    /** The prepared file; null if there is none. */
    private SpareSegments.@Nullable Blank file;

    /**
     * Whether the log's thread is creating a segment itself. The following one must wait, because an end marker that
     * names it vouches for all earlier ones too.
     */
    private boolean isLogCreating;

    private boolean closed;

    /** @param bytes the size of a new file */
    NextSegment(SpareSegments spares, Path directory, LogEndMarker endMarker, int bytes, long number) {
        this.spares = spares;
        this.directory = directory;
        this.endMarker = endMarker;
        this.bytes = bytes;
        this.number = number;
    }

    /**
     * Creates the segment, unless it is there already. A failure is not reported: the log's thread then tries to create
     * the file itself, and reports its own failure.
     */
    synchronized void prepare() {
        if (file == null && !isLogCreating && !closed) {
            try {
                file = create();
            } catch (IOException failure) {
                try {
                    delete();
                } catch (IOException left) {
                    // The log's thread can't create the file then, and reports it.
                }
            }
        }
    }

    /**
     * Recycles the file of an old segment, or fills a new one with zeros so that frames don't make it grow. In the
     * result, {@code bytes} is the file's size, and {@code writtenBytes} is how much was written to prepare it, which
     * only the metrics use.
     */
    private SpareSegments.Blank create() throws IOException {
        SpareSegments.Blank created = spares.open(LogFormat.file(directory, number));
        try {
            // Size 0 means a new file. A recycled one has its space already, and was fsynced when it became a spare.
            if (created.bytes() == 0) {
                created.file().writeZeros(bytes, 0);
                created.file().fsync();
            }
            Disk.fsyncRealDirectory(directory);
            endMarker.write(number);
            return created.bytes() > 0 ? created : new SpareSegments.Blank(created.file(), bytes, bytes);
        } catch (IOException failure) {
            created.file().close();
            throw failure;
        }
    }

    /**
     * Hands over the file of segment {@code wanted}, which the caller then owns. Returns null if that segment is not
     * prepared; the caller then creates the file itself, and calls {@link #created} or {@link #giveBack}.
     */
    synchronized SpareSegments.@Nullable Blank take(long wanted) {
        SpareSegments.Blank taken = file;
        isLogCreating = taken == null;
        file = null;
        number = wanted + 1;
        return taken;
    }

    /** The segment that the log's thread has begun is durable, and the end marker names it. */
    synchronized void created() {
        isLogCreating = false;
    }

    /** The log's thread could not create segment {@code refused}, so {@link #prepare} may try. */
    synchronized void giveBack(long refused) {
        number = refused;
        isLogCreating = false;
    }

    /**
     * Frees disk space: deletes the files that wait to be recycled, and truncates the prepared file to the size of a
     * new one. Returns whether that succeeded.
     */
    synchronized boolean freeRoom() {
        try {
            spares.clear();
            shrink();
            return true;
        } catch (IOException failure) {
            System.getLogger(NextSegment.class.getName())
                    .log(System.Logger.Level.WARNING, "Unused files of the log in " + directory + " remain", failure);
            return false;
        }
    }

    private void shrink() throws IOException {
        SpareSegments.Blank large = file;
        if (large != null && large.bytes() > bytes) {
            large.file().truncate(bytes);
            file = new SpareSegments.Blank(large.file(), bytes, large.writtenBytes());
        }
    }

    /** Deletes this segment unless the log's thread has taken it. Returns whether it did. */
    synchronized boolean discard(long segment) throws IOException {
        // The log's thread has moved on to this segment, or is still creating the one before, so nothing is prepared.
        if (segment != number || isLogCreating) {
            return false;
        }
        closeFile();
        delete();
        return true;
    }

    /** @param deletes whether to delete the segment if it was not taken; otherwise the next start does */
    synchronized void close(boolean deletes) throws IOException {
        closed = true;
        if (closeFile() && deletes) {
            delete();
        }
    }

    private boolean closeFile() throws IOException {
        SpareSegments.Blank unused = file;
        file = null;
        if (unused != null) {
            unused.file().close();
        }
        return unused != null;
    }

    private void delete() throws IOException {
        // The marker first: after a crash in between, it must not name a missing file.
        endMarker.endBefore(number);
        spares.deleteUnused(LogFormat.file(directory, number));
    }
}

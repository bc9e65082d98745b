package dev.gramme.storage.hint;

import dev.gramme.model.version.Invariants;
import dev.gramme.storage.file.BrokenFileException;
import dev.gramme.storage.file.MemtableEntry;
import dev.gramme.storage.file.StateCursor;
import dev.gramme.storage.file.StateFile;
import dev.gramme.storage.file.StateFormat;
import dev.gramme.storage.file.StorageContext;
import dev.gramme.storage.file.StoreRewrite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A rewrite of the hint file that is being written, part by part in the order of the keys. Checkpoints go on between
 * the parts, and also apply their changes to the keys that the rewrite has passed. So the rewrite has nothing to catch
 * up with at its end. The lock of the {@link HintFile} guards it.
 */
final class HintRewrite implements AutoCloseable {
    private static final int PART_BYTES = 1 << 20;
    /**
     * A part is larger by this many times what checkpoints have written since the last one. So however busy they are,
     * they add only a fraction of the live data to the original before the rewrite ends.
     */
    private static final int COPIED_PER_WRITTEN = 3;

    private final StateFile original;
    private final Path path;
    private final StateFile newFile;

    /** The lowest key that is not copied yet; null when all are. */
    private byte @Nullable [] next = {};

    /**
     * A failure to apply a checkpoint's changes to the new file. The next part throws it, because the checkpoint would
     * take it for a failure of the original.
     */
    private @Nullable Throwable failure;

    private long writtenToOriginal;

    HintRewrite(StateFile original, StorageContext context) throws IOException {
        this.original = original;
        this.writtenToOriginal = original.writtenBytes();
        this.path = StoreRewrite.of(original.file());
        // An earlier attempt may have left this file, and MVStore would open it and add to it.
        Files.deleteIfExists(path);
        this.newFile = StateFile.open(
                path,
                context.disk().storeName(path),
                StateFile.FileVersion.UNKNOWN,
                /* cacheMegabytes= */ 0,
                HintFile.ROWS,
                context.buffers());
        newFile.countOnFrom(StoreRewrite.UNFINISHED);
    }

    Path path() {
        return path;
    }

    boolean isComplete() {
        return next == null;
    }

    /** Copies and fsyncs the next part. Returns its size. */
    long rewritePart() throws IOException {
        if (failure != null) {
            throw new IOException("a checkpoint could not write to " + path + ": " + failure, failure);
        }
        long dueBytes = PART_BYTES + COPIED_PER_WRITTEN * (original.writtenBytes() - writtenToOriginal);
        writtenToOriginal = original.writtenBytes();
        long bytes = 0;
        while (bytes < dueBytes && !isComplete()) {
            bytes += copyAndCommit();
        }
        return bytes;
    }

    private long copyAndCommit() {
        long bytes = 0;
        StateCursor hints = original.cursor(Objects.requireNonNull(next));
        for (next = hints.next(); next != null && bytes < PART_BYTES; next = hints.next()) {
            MemtableEntry hint = MemtableEntry.of(hints.state());
            // The state was altered in memory before its checksum was computed. Copying it would give it a matching
            // digest, and hide the damage.
            if (hint.digest() != hints.digest()) {
                throw new BrokenFileException(
                        original.file(),
                        "has a state that does not match its digest at key " + StateFormat.fingerprint(next));
            }
            newFile.put(next, hint);
            bytes += next.length + hint.bytes().length;
        }
        commit();
        return bytes;
    }

    /** Repeats a change of the original, if the rewrite has passed that key already. {@link #committed} must follow. */
    void changed(byte[] key, MemtableEntry hint) {
        if (next != null && Arrays.compareUnsigned(key, next) < 0) {
            follow(() -> newFile.put(key, hint));
        }
    }

    void committed() {
        follow(this::commit);
    }

    private void follow(Runnable change) {
        try {
            if (failure == null) {
                change.run();
            }
        } catch (RuntimeException | OutOfMemoryError failed) {
            failure = failed;
        }
    }

    private void commit() {
        newFile.sealLargeStates();
        newFile.commit();
    }

    /** Fsyncs and closes the complete new file. Returns its version, which is later than that of the original. */
    StateFile.FileVersion finish() {
        StateFile.FileVersion last = original.fileVersion();
        Invariants.check(newFile.fileVersion().rows() == last.rows(), "a rewrite of the hints has all of them");
        newFile.countOnFrom(last);
        StateFile.FileVersion copied = newFile.commit();
        newFile.pointHeaderAtLastCommit();
        newFile.abandon();
        return copied;
    }

    /** Deletes the new file, unless it has replaced the original. */
    @Override
    public void close() throws IOException {
        newFile.abandon();
        Files.deleteIfExists(path);
    }
}

package dev.gramme.storage.scrub;

import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.storage.directory.DamageConfirmation;
import dev.gramme.storage.directory.Disk;
import dev.gramme.storage.directory.StoreFailure;
import dev.gramme.storage.file.PinnedVersion;
import dev.gramme.storage.file.ReadOnlyStoreFile;
import dev.gramme.storage.file.StateFile;
import dev.gramme.storage.file.StorageContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Scrubs a data file in slices of about {@link #SLICE_BYTES}. If it reads wrong bytes twice in a row, the file is
 * damaged, and is quarantined.
 *
 * <p>The file is opened a second time, so that it is really read from the disk, at a {@link PinnedVersion}, so that
 * commits continue meanwhile. The cost of opening grows with the file, and so does the number of slices that share one
 * opening.
 */
abstract class FileCheck implements ScrubTask {
    static final int SLICE_BYTES = 2 << 20;
    /**
     * A pin keeps the file from reusing space. So the scrub leaves an old version when its own reads and the writes of
     * others add up to this many times as much as the opening took.
     */
    private static final int BYTES_PER_OPENING = 32;

    /** Reads the slices of one version. */
    interface Slices {
        /** @param end the count of {@link FileCheck#bytesRead} at which to stop */
        ScrubSlice readUntil(long end);
    }

    final Path path;
    private final StorageContext context;
    private @Nullable Opening opening;
    /** The bytes read through earlier openings. */
    private long earlierBytes;

    FileCheck(Path path, StorageContext context) {
        this.path = path;
        this.context = context;
    }

    /**
     * Pins the file's last commit and runs {@code open}, both under the file's lock, so that no rewrite replaces the
     * file in between. Returns null if the file is now open, and otherwise the task's last slice.
     */
    abstract @Nullable ScrubSlice withPin(Function<PinnedVersion, @Nullable ScrubSlice> open);

    /** Continues behind the last slice, in another opening. The slices need not count their bytes. */
    abstract Slices resume(ReadOnlyStoreFile bytes, StateFile.FileVersion version);

    /** Returns the last slice for an open file whose name has gone. */
    abstract ScrubSlice missing();

    final long bytesRead() {
        return earlierBytes + (opening == null ? 0 : opening.bytes.bytesRead());
    }

    @Override
    public final ScrubSlice next() {
        long before = bytesRead();
        ScrubSlice slice = readWithRetries();
        return new ScrubSlice(slice.rows(), bytesRead() - before, slice.more(), slice.found());
    }

    private ScrubSlice readWithRetries() {
        DamageConfirmation confirmation = new DamageConfirmation();
        for (int attempt = 1; ; attempt++) {
            releaseOutdated();
            if (opening == null && open() instanceof ScrubSlice last) {
                return last;
            }
            Opening current = Objects.requireNonNull(opening);
            try {
                return current.readSlice();
            } catch (RuntimeException broken) {
                close();
                if (!current.pinned.isOpen().getAsBoolean()) {
                    // The node has closed or replaced the file during the slice, so the pin no longer protected its
                    // pages. The failure proves nothing.
                    return ScrubSlice.RETRY;
                }
                if (confirmation.isConfirmedBy(broken)) {
                    return quarantine(current, broken);
                }
                if (attempt == DamageConfirmation.ATTEMPTS) {
                    throw context.unavailableFiles().report(path, broken);
                }
            }
        }
    }

    /** Returns the task's last slice if there is nothing to read; otherwise null. */
    private @Nullable ScrubSlice open() {
        try {
            return withPin(this::openAt);
        } catch (StoreBrokenException reported) {
            if (StoreFailure.of(reported) != StoreFailure.DAMAGED && !Disk.isFull(reported)) {
                throw reported;
            }
            // The node's own opening has found the damage, and has dealt with it as far as the disk has room. Only the
            // finding is left to record.
            return ScrubSlice.damaged(
                    /* bytes= */ 0, ScrubFinding.now(path, /* offset= */ -1, String.valueOf(reported.getMessage())));
        }
    }

    /** Returns null on success. It reads nothing yet, because flushes wait for the file's lock meanwhile. */
    private @Nullable ScrubSlice openAt(PinnedVersion pinned) {
        try {
            opening = new Opening(pinned, ReadOnlyStoreFile.open(path, pinned.version(), context.disk()));
            return null;
        } catch (NoSuchFileException gone) {
            return missing();
        } catch (IOException failure) {
            throw new UncheckedIOException(path + " could not be opened for the scrub", failure);
        } finally {
            if (opening == null) {
                pinned.release().run();
            }
        }
    }

    private ScrubSlice quarantine(Opening failed, RuntimeException broken) {
        String what = broken instanceof StoreBrokenException
                ? String.valueOf(broken.getMessage())
                : "the file " + path + " can't be read: " + broken.getMessage();
        long offset = failed.bytes.lastOffset();
        String where = " (found by the scrub at byte " + offset + ")";
        return failed.pinned.quarantine().test(new StoreBrokenException(what + where, broken))
                ? ScrubSlice.damaged(/* bytes= */ 0, ScrubFinding.now(path, offset, what))
                : ScrubSlice.RETRY;
    }

    @Override
    public final void releaseOutdated() {
        if (opening != null && opening.isOutdated()) {
            close();
        }
    }

    @Override
    public final void close() {
        if (opening instanceof Opening last) {
            earlierBytes = bytesRead();
            opening = null;
            last.pinned.release().run();
            last.bytes.close();
        }
    }

    private final class Opening {
        private final PinnedVersion pinned;
        private final ReadOnlyStoreFile bytes;
        private final long writtenBefore;
        private @Nullable Slices slices;
        private long openingBytes;

        Opening(PinnedVersion pinned, ReadOnlyStoreFile bytes) {
            this.pinned = pinned;
            this.bytes = bytes;
            this.writtenBefore = pinned.writtenBytes().getAsLong();
        }

        boolean isOutdated() {
            long written = pinned.writtenBytes().getAsLong() - writtenBefore;
            return !pinned.isOpen().getAsBoolean()
                    // While nobody writes, the pin keeps no space from being reused, and another opening would be
                    // wasted.
                    || (written > 0 && bytes.bytesRead() + written >= BYTES_PER_OPENING * openingBytes);
        }

        ScrubSlice readSlice() {
            if (slices == null) {
                slices = resume(bytes, pinned.version());
                openingBytes = bytes.bytesRead();
            }
            return slices.readUntil(bytesRead() + SLICE_BYTES);
        }
    }
}

package dev.gramme.storage.file;

import java.nio.file.Path;
import java.util.TreeSet;
import org.h2.mvstore.Cursor;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.jspecify.annotations.Nullable;

/**
 * Compacts an H2 MVStore by writing its contents to a new file, in the order of its keys. MVStore never changes a page
 * in place, so a file accumulates obsolete pages, which the copy leaves out.
 */
public final class StoreCopy {
    /** The suffix of a copy's file name. A start deletes those that a crash has left. */
    public static final String SUFFIX = ".new";

    private static final int PART_BYTES = 1 << 20;
    /** Freeing less is not worth an fsync. */
    private static final int LEAST_FREED_BYTES = 64 << 10;

    private static final byte[] NOTHING = {};

    private StoreCopy() {}

    /** The path for a copy of {@code file}. */
    public static Path of(Path file) {
        return file.resolveSibling(file.getFileName() + SUFFIX);
    }

    /** Whether a file is {@code times} as large as its live data, and a copy frees enough. */
    public static boolean isWorthwhile(long bytes, long neededBytes, double times) {
        return bytes > times * neededBytes && bytes - neededBytes >= LEAST_FREED_BYTES;
    }

    /** Lets a copy continue, part by part. */
    @FunctionalInterface
    public interface Pace {
        /**
         * Called after each part.
         *
         * @param bytes of the part
         * @return whether to continue
         */
        boolean goesOn(long bytes);
    }

    /**
     * Writes the copy, and fsyncs it.
     *
     * @param fileVersion the original's last version. The copy's version numbers continue from it, because a file with
     *     a lower number than expected counts as truncated
     * @param name by which H2 opens the copy
     * @return the copy's extent; null if {@code pace} ended it
     */
    static StateFile.@Nullable FileVersion write(
            MVStore original, StateFile.FileVersion fileVersion, String name, WriteBuffers buffers, Pace pace) {
        MVStore copy = WritableStoreFile.open(name, 0, 0, StateFile.PAGE_BYTES, buffers);
        boolean isWhole = false;
        try {
            copy.setVersionsToKeep(0);
            // MVStore leaves the meaning of this number to its user.
            copy.setStoreVersion(Math.toIntExact(fileVersion.version()));
            for (String map : new TreeSet<>(original.getMapNames())) {
                if (!copyMap(StateFile.map(original, map), StateFile.map(copy, map), buffers, pace)) {
                    return null;
                }
            }
            buffers.lend(copy, copy::commit);
            copy.sync();
            StateFile.FileVersion copied = new StateFile.FileVersion(
                    fileVersion.version() + copy.getCurrentVersion(),
                    fileVersion.records(),
                    StoreFile.lastBlock(copy.getFileStore()));
            copy.close(0);
            isWhole = true;
            return copied;
        } finally {
            if (!isWhole) {
                copy.closeImmediately();
            }
        }
    }

    private static boolean copyMap(
            MVMap<byte[], byte[]> from, MVMap<byte[], byte[]> to, WriteBuffers buffers, Pace pace) {
        long bytes = 0;
        for (Cursor<byte[], byte[]> entries = from.cursor(null); entries.hasNext(); ) {
            byte[] key = entries.next();
            if (bytes >= PART_BYTES) {
                // Insert the next key with an empty value before the commit. Inserting it afterwards would make MVStore
                // write the preceding value again, which may be large.
                to.put(key, NOTHING);
                buffers.lend(to.getStore(), to.getStore()::commit);
                // Fsynced part by part, so that the log's fsyncs never wait for much.
                to.getStore().sync();
                if (!pace.goesOn(bytes)) {
                    return false;
                }
                bytes = 0;
            }
            to.put(key, entries.getValue());
            bytes += key.length + entries.getValue().length;
        }
        return pace.goesOn(bytes);
    }
}

package dev.gramme.storage.file;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/**
 * The conventions for <em>rewrites</em>, which copy the live data of a partition's file or of the hint file to a new
 * file, and rename that over the original. MVStore never changes a page in place, so a file accumulates obsolete pages,
 * which a rewrite leaves out.
 */
public final class StoreRewrite {
    /** The suffix of a rewrite's file name. A start deletes those that a crash has left. */
    public static final String SUFFIX = ".new";

    /**
     * A rewrite counts its versions up from this one, and only its last commit continues those of the original. If the
     * file later loses its end, MVStore opens one of the earlier commits, which has only part of the data. A positive
     * version could pass for a complete state of the original; a negative one is always recognised as damage. Only the
     * version number matters here.
     */
    public static final StateFile.FileVersion UNFINISHED =
            new StateFile.FileVersion(Integer.MIN_VALUE, /* rows= */ 0, /* block= */ 0);

    /** Freeing less is not worth an fsync. */
    private static final int LEAST_FREED_BYTES = 64 << 10;

    private StoreRewrite() {}

    /** The path for a rewrite of {@code file}. */
    public static Path of(Path file) {
        return file.resolveSibling(file.getFileName() + SUFFIX);
    }

    /** Whether a file is {@code times} as large as its live data, and a rewrite frees enough. */
    public static boolean isWorthwhile(long bytes, long liveBytes, double times) {
        return bytes > times * liveBytes && bytes - liveBytes >= LEAST_FREED_BYTES;
    }

    /** Lets a rewrite continue, part by part. */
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
     * Keeps the file system from freeing the blocks of a replaced file until the result is closed. Freeing them takes
     * longer for a larger file, so it must not happen under a lock.
     */
    public static Closeable holdBlocks(Path file) throws IOException {
        return FileChannel.open(file);
    }
}

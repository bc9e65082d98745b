package dev.gramme.storage.sstable;

import dev.gramme.storage.file.StoreRewrite;
import java.util.concurrent.CancellationException;

/**
 * Counts the bytes that background work on a partition's file has processed: a merge of its SSTables, or a rewrite to a
 * new file. After each megabyte it calls the {@link StoreRewrite.Pace}, which may pause the work in favour of clients,
 * or cancel it. Not thread-safe.
 */
public final class Progress {
    private static final int STEP_BYTES = 1 << 20;

    private final StoreRewrite.Pace pace;
    private long bytes;

    public Progress(StoreRewrite.Pace pace) {
        this.pace = pace;
    }

    public static Progress unpaced() {
        return new Progress(bytes -> true);
    }

    /** @throws CancellationException if the work must end */
    void advance(long more) {
        bytes += more;
        if (bytes >= STEP_BYTES) {
            long done = bytes;
            bytes = 0;
            if (!pace.goesOn(done)) {
                throw new CancellationException("the node stops, or its disk is full");
            }
        }
    }
}

package dev.gramme.storage.log;

import dev.gramme.protocol.core.Mutation;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Rids the commit log of all that was written to it so far. A checkpoint alone does not: it keeps the old segments as
 * spares, and the open and the prepared segment may be recycled files with old frames behind the new ones.
 */
public final class LogErasure {
    /** The open and the prepared segment take one each. A further one may be needed if a partition is being dropped. */
    private static final int MAX_CHECKPOINTS = 4;

    private LogErasure() {}

    /**
     * @param checkpoint writes all files, and returns whether it could
     * @return whether the old files are gone. Then the data files have all earlier mutations
     */
    public static boolean erase(LogWriter writer, CommitLog log, BooleanSupplier checkpoint) {
        writer.setRecycling(false);
        try {
            if (!writer.deleteSpares() || !log.fsync()) {
                return false;
            }
            long prepared = writer.segment() + 1;
            for (int i = 0; i < MAX_CHECKPOINTS; i++) {
                // The log keeps a segment without frames open, so give it one.
                log.append(LogEntry.of(List.of(new Mutation.Barrier(0))), outcome -> {});
                if (!log.fsync()) {
                    return false;
                }
                if (checkpoint.getAsBoolean()
                        && writer.files().stream().allMatch(file -> LogFormat.numberOf(file) > prepared)) {
                    return true;
                }
            }
            return false;
        } finally {
            writer.setRecycling(true);
        }
    }
}

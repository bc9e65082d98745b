package dev.gramme.storage.file;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The disk space that a rewrite in progress has taken, and will still take. Thread-safe. */
public final class RewriteRoom {
    /**
     * Both are 0 while there is no rewrite. The disk's budget keeps {@code leftBytes} free, so that clients can't take
     * them. It keeps {@code writtenBytes} less than usual for rewrites, because these bytes are already missing from
     * the free space, and would count twice.
     */
    public record Use(long writtenBytes, long leftBytes) {}

    private record Rewrite(Path path, long expectedBytes) {}

    private volatile @Nullable Rewrite running;

    /** {@link #release} must follow before the new file is renamed, or it would seem to need all its room again. */
    public void reserve(Path newPath, long expectedBytes) {
        running = new Rewrite(newPath, expectedBytes);
    }

    public void release() {
        running = null;
    }

    public Use measure() {
        Rewrite rewrite = running;
        if (rewrite == null) {
            return new Use(0, 0);
        }
        long written = rewrite.path.toFile().length();
        return new Use(written, Math.max(0, rewrite.expectedBytes - written));
    }
}

package dev.gramme.storage.file;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The disk space that a copy in progress has taken, and will still take. Thread-safe. */
public final class CopyRoom {
    public record Use(long writtenBytes, long leftBytes) {}

    private record Copy(Path path, long expectedBytes) {}

    private volatile @Nullable Copy running;

    /** {@link #release} must follow, before the copy is renamed. */
    public void reserve(Path copy, long expectedBytes) {
        running = new Copy(copy, expectedBytes);
    }

    public void release() {
        running = null;
    }

    public Use measure() {
        Copy copy = running;
        if (copy == null) {
            return new Use(0, 0);
        }
        long written = copy.path.toFile().length();
        return new Use(written, Math.max(0, copy.expectedBytes - written));
    }
}

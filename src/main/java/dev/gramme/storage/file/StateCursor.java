package dev.gramme.storage.file;

import dev.gramme.model.version.VersionSet;
import java.nio.file.Path;
import java.util.function.BiFunction;
import org.h2.mvstore.Cursor;
import org.jspecify.annotations.Nullable;

/**
 * Walks over the states in the B-tree of a {@link StateFile}, such as the hints, in the order of their keys. It may or
 * may not see states that are put ahead of it meanwhile.
 */
public final class StateCursor {
    private final Path file;
    private final Cursor<byte[], byte[]> rows;
    private final BiFunction<byte[], byte[], VersionSet> decoder;

    /** @param decoder takes a key and its stored state */
    StateCursor(Path file, Cursor<byte[], byte[]> rows, BiFunction<byte[], byte[], VersionSet> decoder) {
        this.decoder = decoder;
        this.file = file;
        this.rows = rows;
    }

    /** The next key; null at the end. */
    public byte @Nullable [] next() {
        try {
            return rows.hasNext() ? rows.next() : null;
        } catch (RuntimeException damaged) {
            // A page could not be read, or failed its checksum. A rewrite uses two files, and must know which it was.
            throw new BrokenFileException(file, "can't be read any further: " + damaged.getMessage(), damaged);
        }
    }

    /** The state of the key that {@link #next} returned last. */
    public VersionSet state() {
        return decoder.apply(rows.getKey(), rows.getValue());
    }

    /**
     * The digest that is stored with that state. The scrub and rewrites compare it with a newly computed one. That
     * finds a state that was altered in memory before it got its checksum.
     */
    public long digest() {
        return StateFormat.digest(file, rows.getKey(), rows.getValue());
    }
}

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
    private final Cursor<byte[], byte[]> records;
    private final BiFunction<byte[], byte[], VersionSet> decoder;

    /** @param decoder takes a key and its stored state */
    StateCursor(Path file, Cursor<byte[], byte[]> records, BiFunction<byte[], byte[], VersionSet> decoder) {
        this.decoder = decoder;
        this.file = file;
        this.records = records;
    }

    /** The next key; null at the end. */
    public byte @Nullable [] next() {
        try {
            return records.hasNext() ? records.next() : null;
        } catch (RuntimeException damaged) {
            throw new BrokenFileException(file, "can't be read any further: " + damaged.getMessage(), damaged);
        }
    }

    /** The state of the key that {@link #next} returned last. */
    public VersionSet state() {
        return decoder.apply(records.getKey(), records.getValue());
    }

    /** The digest of that state. */
    public long digest() {
        return StateFormat.digest(file, records.getKey(), records.getValue());
    }
}

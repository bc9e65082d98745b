package dev.gramme.storage.partition.names;

import dev.gramme.model.version.VersionSet;
import dev.gramme.model.version.Visibility;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The sorted names of a memtable or an SSTable, as one page walks over them. Calls never go back in its direction. */
public interface NameSource {
    /**
     * The entry of a name.
     *
     * @param visibility without regard to the current time
     * @param digest of the state; only used for records
     * @param state reads the state, which may cost a disk access
     */
    record Stored(Visibility visibility, long digest, Supplier<@Nullable VersionSet> state) {}

    /** Returns the first name from this position on; null if there is none. It may leave out hidden names. */
    byte @Nullable [] next(byte[] position);

    /**
     * Returns the entry of a name; null if this source has none. It also finds a tombstone that {@link #next} has left
     * out, because an older source may offer the same name, whose deleted value would otherwise be listed.
     */
    @Nullable
    Stored get(byte[] name);

    /** How many entries this source has read so far. */
    int entriesRead();
}

package dev.gramme.storage.sstable;

import dev.gramme.model.version.VersionSet;
import dev.gramme.model.version.Visibility;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.storage.file.MemtableEntry;
import org.jspecify.annotations.Nullable;

/**
 * A summary of a key's stored state. When a flush writes a newer state to the partition's file, it subtracts the old
 * one from the Merkle leaves and the bucket's size, and this saves it from reading that. It does not suffice for a
 * state with large values, which are stored separately and must be found to be deleted.
 *
 * @param digest the state's hash; 0 if there is no state
 * @param visibility whether the key has a value, is deleted, or may be either
 * @param bytes the size as a {@link MemtableEntry}
 */
public record StateHeader(long digest, Visibility visibility, int bytes) {
    public static final StateHeader ABSENT = new StateHeader(0, Visibility.HIDDEN, 0);

    /** Returns null for a state that may have large values. */
    public static @Nullable StateHeader ofSmall(VersionSet state, long digest) {
        if (digest == 0) {
            return ABSENT;
        }
        if (StateCodec.sizeHint(state) >= LargeValues.MIN_BYTES) {
            return null;
        }
        // The hint above has only saved encoding a large state. It is an estimate, so the exact size decides.
        int bytes = MemtableEntry.sizeOf(state);
        return bytes < LargeValues.MIN_BYTES ? new StateHeader(digest, Visibility.of(state), bytes) : null;
    }

    static StateHeader of(@Nullable SstableEntry entry) {
        return entry == null || entry.isRemoval()
                ? ABSENT
                : new StateHeader(entry.digest(), entry.visibility(), entry.stateBytes());
    }
}

package dev.gramme.storage.record;

import dev.gramme.model.version.VersionSet;
import dev.gramme.model.version.Visibility;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.codec.StateDigest;
import org.jspecify.annotations.Nullable;

/**
 * A change in memory that the file does not hold yet: a key's new state, or its removal. Entries are compared by
 * identity, so that a checkpoint removes exactly what it has written.
 */
public final class MemtableEntry {
    /** Objects, references and map nodes, estimated. */
    private static final int OVERHEAD_BYTES = 256;

    public final int partition;

    /** Null if the record is to be removed. */
    public final @Nullable VersionSet state;

    /** The digest of the state; 0 if the record is to be removed. */
    public final long digest;

    /** Of the state, at all times; hidden if the record is to be removed. */
    public final Visibility visibility;

    /** Memory that this entry takes, estimated. */
    public final int bytes;

    public MemtableEntry(int partition, int keyBytes, @Nullable VersionSet state) {
        this.partition = partition;
        this.state = state;
        this.digest = state == null ? 0 : StateDigest.of(state);
        this.visibility = state == null ? Visibility.HIDDEN : Visibility.of(state);
        this.bytes = OVERHEAD_BYTES + keyBytes + (state == null ? 0 : StateCodec.sizeHint(state));
    }
}

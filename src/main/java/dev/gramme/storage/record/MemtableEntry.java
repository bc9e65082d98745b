package dev.gramme.storage.record;

import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.version.VersionSet;
import dev.gramme.model.version.Visibility;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.codec.StateDigest;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A key's state, or its removal, in the form in which memtables and caches hold it: the state's digest (8 bytes), its
 * visibility (1), and the encoded state.
 *
 * @param bytes all of that, or at least the first {@link #HEADER_BYTES} if nobody asks for the state
 */
@SuppressWarnings("ArrayRecordComponent")
public record MemtableEntry(byte[] bytes) {
    public static final int HEADER_BYTES = 9;

    private static final Visibility[] VISIBILITIES = Visibility.values();
    private static final int SCRATCH_BYTES = 16 << 10;
    private static final ThreadLocal<ByteWriter> SCRATCH = ThreadLocal.withInitial(() -> new ByteWriter(SCRATCH_BYTES));

    /** @param state null if the record is to be removed */
    public static MemtableEntry of(@Nullable VersionSet state) {
        int size = HEADER_BYTES + (state == null ? 0 : StateCodec.sizeHint(state));
        ByteWriter out = size <= SCRATCH_BYTES ? SCRATCH.get().clear() : new ByteWriter(size);
        if (state == null) {
            out.int64(0).u8(Visibility.HIDDEN.ordinal());
        } else {
            StateCodec.write(
                    out.int64(StateDigest.of(state)).u8(Visibility.of(state).ordinal()), state);
        }
        return new MemtableEntry(out.toBytes().array());
    }

    /** The size of the entry for a small state. */
    public static int sizeOf(VersionSet state) {
        ByteWriter out = SCRATCH.get().clear();
        StateCodec.write(out, state);
        return HEADER_BYTES + out.size();
    }

    public boolean isRemoval() {
        return digest() == 0;
    }

    /** The digest of the state; 0 for a removal. */
    public long digest() {
        return new ByteReader(bytes, 0, Long.BYTES).int64("a digest");
    }

    /** The visibility of the state at all times; hidden for a removal. */
    public Visibility visibility() {
        return VISIBILITIES[bytes[Long.BYTES]];
    }

    /** Decodes the state. That of a removal is empty. */
    public VersionSet state() {
        return isRemoval()
                ? VersionSet.EMPTY
                : StateCodec.read(new ByteReader(bytes, HEADER_BYTES, bytes.length - HEADER_BYTES));
    }

    public void writeState(ByteWriter out) {
        out.raw(bytes, HEADER_BYTES, bytes.length - HEADER_BYTES);
    }

    byte[] encodedState() {
        return Arrays.copyOfRange(bytes, HEADER_BYTES, bytes.length);
    }
}

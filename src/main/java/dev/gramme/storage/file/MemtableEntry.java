package dev.gramme.storage.file;

import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.encoding.Slices;
import dev.gramme.model.version.VersionSet;
import dev.gramme.model.version.Visibility;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.codec.StateDigest;
import java.util.Arrays;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * A key's state, or its removal, as the bytes that memtables and caches hold. A <em>header</em> with the state's digest
 * (8 bytes) and its {@link #visibility} (1 byte) precedes the encoded state, so that Merkle trees and listings need not
 * decode it. A removal, unlike a tombstone, says that this node has no state for the key any more.
 *
 * @param slices all of that, or only the header if nobody asks for the state. The first range begins at the start of
 *     its array, and has the whole header
 */
public record MemtableEntry(Slices slices) {
    public static final int HEADER_BYTES = 9;

    private static final Visibility[] VISIBILITIES = Visibility.values();

    public MemtableEntry(byte[] bytes) {
        this(Slices.wrap(bytes));
    }

    /** @param state null for a removal */
    public static MemtableEntry of(@Nullable VersionSet state) {
        return new MemtableEntry(sharing(state).bytes());
    }

    /** As {@link #of}, but the entry refers to long values instead of copying them. */
    public static MemtableEntry sharing(@Nullable VersionSet state) {
        if (state == null) {
            byte[] removal = new byte[HEADER_BYTES];
            removal[Long.BYTES] = (byte) Visibility.HIDDEN.ordinal();
            return new MemtableEntry(removal);
        }
        return new MemtableEntry(
                ScratchWriter.encode(state, HEADER_BYTES + StateCodec.sizeHint(state), MemtableEntry::write));
    }

    private static void write(ByteWriter out, VersionSet state) {
        StateCodec.write(
                out.int64(StateDigest.of(state)).u8(Visibility.of(state).ordinal()), state);
    }

    /** The entry in one array. If it {@linkplain #sharing shares} values, each call copies them. */
    public byte[] bytes() {
        return slices.next() == null ? slices.array() : slices.toBytes().array();
    }

    public int size() {
        return slices.size();
    }

    /** The size of the entry for a small state. */
    public static int sizeOf(VersionSet state) {
        return HEADER_BYTES + ScratchWriter.sizeOf(state, StateCodec::write);
    }

    /**
     * No state has the digest 0. A removal is kept like a state, because it must hide the key's older state in the
     * file.
     */
    public boolean isRemoval() {
        return digest() == 0;
    }

    /** The digest of the state; 0 for a removal. */
    public long digest() {
        return ByteReader.int64At(slices.array(), 0);
    }

    /**
     * Whether a listing shows the key: visible if all siblings are values, hidden if none is or for a removal, and
     * uncertain if they are mixed or one has an expiry time.
     */
    public Visibility visibility() {
        return VISIBILITIES[slices.array()[Long.BYTES]];
    }

    /** Decodes the state. That of a removal is empty. */
    public VersionSet state() {
        return isRemoval()
                ? VersionSet.EMPTY
                : StateCodec.read(new ByteReader(bytes(), HEADER_BYTES, size() - HEADER_BYTES));
    }

    /** Reads an entry without keeping its bytes, and passes on its state and its digest. */
    public static <T> T decode(ByteReader in, BiFunction<VersionSet, Long, T> result) {
        long digest = in.int64("a digest");
        in.u8("a visibility");
        return result.apply(digest == 0 ? VersionSet.EMPTY : StateCodec.read(in), digest);
    }

    public void writeState(ByteWriter out) {
        out.shared(slices.array(), HEADER_BYTES, slices.length() - HEADER_BYTES);
        for (Slices range = slices.next(); range != null; range = range.next()) {
            out.shared(range.array(), range.offset(), range.length());
        }
    }

    byte[] encodedState() {
        return Arrays.copyOfRange(bytes(), HEADER_BYTES, size());
    }
}

package dev.gramme.storage.sstable;

import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.version.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import org.h2.mvstore.DataUtils;
import org.jspecify.annotations.Nullable;

/**
 * The unit in which an SSTable of a partition's file is compressed and read: its entries in one range of keys. The
 * ranges of an SSTable's blocks adjoin.
 *
 * <p>Each entry is the key's length, the key, a kind (1 byte), the value's length and the value. The block ends with
 * the key at which the next block starts and that key's length (4 bytes), so a reader notices if a block is missing. A
 * block is one page of the H2 MVStore, which has the checksum.
 */
final class Block {
    private static final SstableEntry.Kind[] KINDS = SstableEntry.Kind.values();

    private final byte[] start;
    private final byte[] end;
    private final byte[] packed;
    private final ByteBuffer entries;

    Block(byte[] start, byte[] packed) {
        this.start = start;
        this.packed = packed;
        this.entries = Compression.unpack(packed);
        int lengthAt = entries.limit() - Integer.BYTES;
        entries.limit(lengthAt - entries.getInt(lengthAt));
        this.end = Arrays.copyOfRange(entries.array(), entries.limit(), lengthAt);
    }

    static void write(ByteWriter out, SstableEntry entry) {
        out.bytes(Bytes.of(entry.key())).u8(entry.kind().ordinal()).bytes(Bytes.of(entry.value()));
    }

    static void writeEnd(ByteWriter out, byte[] end) {
        out.raw(end, 0, end.length).int32(end.length);
    }

    /** The lowest key of the range, under which the block is stored. */
    byte[] start() {
        return start;
    }

    /** The first key above the range. */
    byte[] end() {
        return end;
    }

    /**
     * Returns this block as it is stored, if it has the same entries and the same end as {@code other}; otherwise null.
     * A merge then need not compress it again.
     */
    byte @Nullable [] packedIfEqual(ByteWriter other) {
        byte[] bytes = entries.array();
        return Arrays.equals(bytes, entries.position(), bytes.length, other.array(), 0, other.size()) ? packed : null;
    }

    boolean covers(byte[] key) {
        return Arrays.compareUnsigned(start, key) <= 0 && Arrays.compareUnsigned(key, end) < 0;
    }

    /** Returns the entries from {@code first} on. It copies none of the others. */
    EntryCursor from(byte[] first) {
        ByteBuffer in = entries.duplicate();
        byte[] bytes = in.array();
        return () -> {
            while (in.hasRemaining()) {
                int keyStart = skipField(in);
                int keyEnd = in.position();
                SstableEntry.Kind kind = KINDS[in.get()];
                int valueStart = skipField(in);
                if (Arrays.compareUnsigned(bytes, keyStart, keyEnd, first, 0, first.length) >= 0) {
                    return new SstableEntry(
                            Arrays.copyOfRange(bytes, keyStart, keyEnd),
                            kind,
                            Arrays.copyOfRange(bytes, valueStart, in.position()));
                }
            }
            return null;
        };
    }

    /** Returns the entries below {@code key}, the highest first. */
    EntryCursor below(byte[] key) {
        Deque<SstableEntry> lower = new ArrayDeque<>();
        EntryCursor all = from(start);
        for (SstableEntry next = all.next();
                next != null && Arrays.compareUnsigned(next.key(), key) < 0;
                next = all.next()) {
            lower.push(next);
        }
        return lower::poll;
    }

    /** Skips a length and as many bytes. Returns where these begin. */
    private static int skipField(ByteBuffer in) {
        int length = DataUtils.readVarInt(in);
        int start = in.position();
        in.position(start + length);
        return start;
    }
}

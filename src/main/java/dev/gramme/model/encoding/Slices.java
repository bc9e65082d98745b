package dev.gramme.model.encoding;

import dev.gramme.model.version.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An immutable byte string that consists of ranges of arrays, as a linked list. It lets an encoded message or log
 * entry refer to its values instead of holding copies. It keeps the whole arrays alive.
 */
public final class Slices {
    private final byte[] array;
    private final int offset;
    private final int length;
    private final @Nullable Slices next;
    private final int size;

    Slices(byte[] array, int offset, int length, @Nullable Slices next) {
        this.array = array;
        this.offset = offset;
        this.length = length;
        this.next = next;
        this.size = next == null ? length : Math.addExact(length, next.size);
    }

    public static Slices of(Bytes bytes) {
        return wrap(bytes.array());
    }

    /** The array must not change while the result is in use. */
    public static Slices wrap(byte[] array) {
        return new Slices(array, 0, array.length, null);
    }

    /** The array of the first range, for reading only. {@link #offset} and {@link #length} locate the range in it. */
    public byte[] array() {
        return array;
    }

    public int offset() {
        return offset;
    }

    public int length() {
        return length;
    }

    /** The ranges after the first one; null if there are none. */
    public @Nullable Slices next() {
        return next;
    }

    /** The number of bytes in all ranges. */
    public int size() {
        return size;
    }

    /** Returns {@code header}, followed by these bytes from {@code from} and before {@code to}. Copies neither. */
    public Slices rangeBehind(Bytes header, int from, int to) {
        List<Slices> touched = new ArrayList<>();
        for (Slices each = this; each != null && size - each.size < to; each = each.next) {
            if (size - each.size + each.length > from) {
                touched.add(each);
            }
        }
        Slices range = null;
        for (Slices each : touched.reversed()) {
            int position = size - each.size;
            int skipped = Math.max(0, from - position);
            int end = Math.min(each.length, to - position);
            range = new Slices(each.array, each.offset + skipped, end - skipped, range);
        }
        return new Slices(header.array(), 0, header.size(), range);
    }

    /** Copies the bytes from {@code from} and before {@code to}, as far as they exist. */
    public Bytes copy(int from, int to) {
        return rangeBehind(Bytes.EMPTY, from, to).toBytes();
    }

    /** Passes the bytes from {@code from} and before {@code to} to {@link ByteWriter#shared}. */
    public void shareWith(ByteWriter out, int from, int to) {
        for (Slices each = rangeBehind(Bytes.EMPTY, from, to).next; each != null; each = each.next) {
            out.shared(each.array, each.offset, each.length);
        }
    }

    /** Returns each range by itself. One that is a whole array is not copied. */
    public List<Bytes> ranges() {
        List<Bytes> ranges = new ArrayList<>();
        for (Slices each = this; each != null; each = each.next) {
            boolean isWhole = each.length == each.array.length;
            ranges.add(Bytes.of(
                    isWhole ? each.array : Arrays.copyOfRange(each.array, each.offset, each.offset + each.length)));
        }
        return ranges;
    }

    public void writeTo(ByteWriter out) {
        for (Slices each = this; each != null; each = each.next) {
            out.raw(each.array, each.offset, each.length);
        }
    }

    public void writeTo(ByteBuffer out) {
        for (Slices each = this; each != null; each = each.next) {
            out.put(each.array, each.offset, each.length);
        }
    }

    /** Returns a copy in one array. */
    public Bytes toBytes() {
        ByteBuffer all = ByteBuffer.allocate(size);
        writeTo(all);
        return Bytes.of(all.array());
    }

    /** Whether both have equal bytes, cut at the same places. That is true for two encodings of equal things. */
    public boolean matches(Slices other) {
        for (Slices a = this, b = other; a != null && b != null; a = a.next, b = b.next) {
            if (!Arrays.equals(a.array, a.offset, a.offset + a.length, b.array, b.offset, b.offset + b.length)) {
                return false;
            }
        }
        return size == other.size;
    }
}

package dev.gramme.model.encoding;

import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.PurgeFence;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;

/**
 * Reads what {@link ByteWriter} wrote, and trusts nothing. Each read is checked against the bytes that exist, so a
 * hostile length can neither read past the end nor allocate more than was sent. Every error is a {@link
 * MalformedException} that says what was being read, and at which byte.
 */
public final class ByteReader {
    private final byte[] array;
    private final int start;
    private final int end;
    private int position;

    public ByteReader(Bytes bytes) {
        this(bytes.array(), 0, bytes.size());
    }

    /** Reads {@code length} bytes of {@code array} from {@code offset}. The caller must not change them meanwhile. */
    public ByteReader(byte[] array, int offset, int length) {
        if (offset < 0 || length < 0 || length > array.length - offset) {
            throw new IllegalArgumentException(
                    length + " bytes from " + offset + " are not in an array of " + array.length);
        }
        this.array = array;
        this.start = offset;
        this.end = offset + length;
        this.position = offset;
    }

    public int remaining() {
        return end - position;
    }

    /** Returns the number of bytes read so far. */
    public int position() {
        return position - start;
    }

    public int u8(String what) {
        need(1, what);
        return array[position++] & 0xFF;
    }

    /** Returns the next byte without consuming it. */
    public int peek(String what) {
        need(1, what);
        return array[position] & 0xFF;
    }

    public boolean flag(String what) {
        int value = u8(what);
        if (value > 1) {
            throw malformed(what + " must be 0 or 1, not " + value);
        }
        return value == 1;
    }

    public int int32(String what) {
        need(4, what);
        int value = (int) ByteWriter.INTS.get(array, position);
        position += 4;
        return value;
    }

    public long int64(String what) {
        need(8, what);
        long value = (long) ByteWriter.LONGS.get(array, position);
        position += 8;
        return value;
    }

    /** Reads eight bytes that the caller knows to be there, without a reader. */
    public static long int64At(byte[] array, int offset) {
        return (long) ByteWriter.LONGS.get(array, offset);
    }

    /**
     * Reads an unsigned number in its shortest form. A longer form is malformed, so that equal values have equal bytes.
     */
    public long varint(String what) {
        long value = 0;
        for (int shift = 0; shift < 64; shift += 7) {
            int next = u8(what);
            if (shift == 63 && next > 1) {
                throw malformed(what + " is a number of more than 64 bits");
            }
            value |= (long) (next & 0x7F) << shift;
            if (next < 0x80) {
                if (next == 0 && shift > 0) {
                    throw malformed(what + " is a number padded with zeros");
                }
                return value;
            }
        }
        throw malformed(what + " is a number without an end");
    }

    public PurgeFence fence(String what) {
        return PurgeFence.of(varint(what));
    }

    /** Reads a number from 0 to {@code max}. */
    public int count(String what, int max) {
        long value = varint(what);
        if (value < 0 || value > max) {
            throw malformed(what + " must be 0 to " + max + ", not " + Long.toUnsignedString(value));
        }
        return (int) value;
    }

    /**
     * Reads the number of items that follow.
     *
     * @param leastBytesEach the size of the shortest item. More items than the remaining bytes can hold are malformed,
     *     and nothing is allocated for them
     */
    public int items(String what, int leastBytesEach) {
        long value = varint(what);
        if (value < 0 || value > remaining() / leastBytesEach) {
            throw tooMany(value, what);
        }
        return (int) value;
    }

    /** Reads the number of items as {@link #items} does, and then each item. */
    public <T> List<T> list(String what, int leastBytesEach, Supplier<T> item) {
        int size = items(what, leastBytesEach);
        List<T> all = new ArrayList<>(size);
        for (int i = 0; i < size; i++) {
            all.add(item.get());
        }
        return all;
    }

    /** Reads the number of bytes of a value or text. */
    private int length(String what) {
        long length = varint(what);
        if (length < 0 || length > remaining()) {
            throw tooMany(length, "bytes of " + what);
        }
        return (int) length;
    }

    private MalformedException tooMany(long number, String what) {
        return malformed(Long.toUnsignedString(number) + " " + what + " cannot fit in the " + remaining()
                + " bytes that are left");
    }

    /** Reads a length and copies that many bytes. */
    public Bytes bytes(String what) {
        int length = length(what);
        if (length == 0) {
            return Bytes.EMPTY;
        }
        position += length;
        return Bytes.of(Arrays.copyOfRange(array, position - length, position));
    }

    /** Reads a length, skips that many bytes, and returns a reader for them alone. */
    public ByteReader slice(String what) {
        int length = length(what);
        position += length;
        return new ByteReader(array, position - length, length);
    }

    /** Moves all remaining bytes to {@code out}, and returns that. */
    public ByteBuffer drainTo(ByteBuffer out) {
        out.put(array, position, remaining());
        position = end;
        return out;
    }

    /** Reads a length and text in UTF-8, which must be well-formed. */
    public String text(String what) {
        int length = length(what);
        String text = new String(array, position, length, StandardCharsets.UTF_8);
        if (text.indexOf('\uFFFD') >= 0 && !isUtf8Of(text, length)) {
            throw malformed(what + " is not UTF-8");
        }
        position += length;
        return text;
    }

    /** @throws MalformedException if any bytes are left */
    public void end(String what) {
        if (remaining() > 0) {
            throw malformed(remaining() + " bytes too many after " + what);
        }
    }

    /** Returns an exception for a finding of the caller, with the current position. */
    public MalformedException malformed(String finding) {
        return new MalformedException(finding + " (at byte " + position() + " of " + (end - start) + ")");
    }

    /**
     * Whether the input is well-formed although the text contains U+FFFD, which stands for malformed input or for
     * itself.
     */
    private boolean isUtf8Of(String text, int length) {
        byte[] again = text.getBytes(StandardCharsets.UTF_8);
        return Arrays.equals(again, 0, again.length, array, position, position + length);
    }

    private void need(int bytes, String what) {
        if (bytes > remaining()) {
            throw cutShort(bytes, what);
        }
    }

    /** Not part of {@link #need}, which must be small enough for a native build to inline it. */
    private MalformedException cutShort(int bytes, String what) {
        return malformed("cut short: " + what + " takes " + bytes + " bytes, " + remaining() + " are left");
    }
}

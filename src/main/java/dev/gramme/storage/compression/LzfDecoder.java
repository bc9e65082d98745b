package dev.gramme.storage.compression;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Decodes LZF. H2's own decoder copies matches byte by byte, which would be the largest cost of a read from a file.
 * This one copies a fixed number of words, usually more than it needs, and lets the next step overwrite the excess.
 *
 * <p>Each step begins with a byte. If its three high bits are 0, a <em>literal</em> of 1 to 32 bytes follows. Otherwise
 * it is a <em>match</em>, which repeats earlier output: these bits are its length less 2, continued in another byte if
 * they are all set. The five low bits and the next byte are the distance less 1.
 */
final class LzfDecoder {
    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final int STRIDE_BYTES = 2 * Long.BYTES;

    private static final int LOW_BITS = 5;
    private static final int LOW_MASK = (1 << LOW_BITS) - 1;
    private static final int LONG_MATCH = 7;

    private LzfDecoder() {}

    /** @throws IndexOutOfBoundsException if the bytes from {@code start} on do not decode to this length */
    static byte[] decode(byte[] in, int start, int decodedLength) {
        byte[] out = new byte[decodedLength];
        int read = start;
        int written = 0;
        while (written < out.length) {
            int step = in[read++] & 0xFF;
            int length = step >>> LOW_BITS;
            byte[] source;
            int from;
            int distance;
            if (length == 0) {
                length = step + 1;
                source = in;
                from = read;
                distance = Integer.MAX_VALUE;
                read += length;
            } else {
                length += 2 + (length == LONG_MATCH ? in[read++] & 0xFF : 0);
                distance = ((step & LOW_MASK) << Byte.SIZE | (in[read++] & 0xFF)) + 1;
                source = out;
                from = written - distance;
            }
            // The copy is no method of its own, because the native compiler would not inline it.
            int room = Math.min(source.length - from, out.length - written);
            if (distance >= Long.BYTES && length + STRIDE_BYTES <= room) {
                int i = 0;
                do {
                    WORDS.set(out, written + i, (long) WORDS.get(source, from + i));
                    WORDS.set(out, written + i + Long.BYTES, (long) WORDS.get(source, from + i + Long.BYTES));
                    i += STRIDE_BYTES;
                } while (i < length);
            } else {
                for (int i = 0; i < length; i++) {
                    out[written + i] = source[from + i];
                }
            }
            written += length;
        }
        return out;
    }
}

package dev.gramme.transport;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Base64;
import java.util.stream.IntStream;

/**
 * Base64 (RFC 4648) that converts eight characters at a time, and leaves the end and all errors to the JDK. Every byte
 * between nodes passes through it twice, and in a native executable the JDK's codec works byte by byte.
 */
final class BulkBase64 {
    private static final String DIGITS = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    /** The two characters for each value of 12 bits. */
    private static final int[] PAIRS = IntStream.range(0, 1 << 12)
            .map(bits -> (DIGITS.charAt(bits >> 6) << 8) | DIGITS.charAt(bits & 63))
            .toArray();

    /** The value of each character; -1 if it is not a digit. */
    private static final int[] VALUES =
            IntStream.range(0, 256).map(DIGITS::indexOf).toArray();

    private BulkBase64() {}

    /** Encodes the first {@code length} bytes. */
    static byte[] encode(byte[] bytes, int length) {
        byte[] text = new byte[Math.ceilDiv(length, 3) * 4];
        int in = 0;
        int out = 0;
        for (; in <= length - Long.BYTES; in += 6, out += 8) {
            long bits = (long) LONG.get(bytes, in);
            LONG.set(text, out, (digits((int) (bits >>> 40)) << 32) | digits((int) (bits >>> 16)));
        }
        byte[] end = Base64.getEncoder().encode(Arrays.copyOfRange(bytes, in, length));
        System.arraycopy(end, 0, text, out, end.length);
        return text;
    }

    /**
     * Decodes a range of the array into the beginning of the same array.
     *
     * @throws IllegalArgumentException if the range is not base64
     */
    static ByteBuffer decodeInPlace(byte[] text, int from, int to) {
        int in = from;
        int out = 0;
        for (; in <= to - Long.BYTES; in += 8, out += 6) {
            long digits = (long) LONG.get(text, in);
            long bits = (bits((int) (digits >>> 32)) << 24) | bits((int) digits);
            if (bits < 0) {
                break;
            }
            LONG.set(text, out, bits << 16);
        }
        byte[] end = Base64.getDecoder().decode(Arrays.copyOfRange(text, in, to));
        return ByteBuffer.wrap(text, 0, out + end.length).put(out, end);
    }

    /** Returns the four characters for the lowest 24 bits. */
    private static long digits(int bits) {
        return (PAIRS[(bits >>> 12) & 0xFFF] << 16) | PAIRS[bits & 0xFFF];
    }

    /** Returns the 24 bits of four characters; negative if one of them is not a digit. */
    private static long bits(int digits) {
        int high = (VALUES[digits >>> 24] << 6) | VALUES[(digits >>> 16) & 0xFF];
        return (high << 12) | (VALUES[(digits >>> 8) & 0xFF] << 6) | VALUES[digits & 0xFF];
    }
}

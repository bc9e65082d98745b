package dev.gramme.model.ring;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.stream.IntStream;

/**
 * MD5 (RFC 1321) for {@link Token}s. Each node hashes the key of each request and message. The platform's
 * {@code MessageDigest} has state, so each key would need a new one, which costs more than the hash itself.
 */
final class Md5 {
    private static final int BLOCK_BYTES = 64;

    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

    /** By round, the rotations of its steps, which repeat after four. */
    private static final int[] ROTATIONS = {7, 12, 17, 22, 5, 9, 14, 20, 4, 11, 16, 23, 6, 10, 15, 21};

    /** The table T of section 3.4. */
    private static final int[] SINES = IntStream.rangeClosed(1, 64)
            .map(step -> (int) (long) (Math.abs(StrictMath.sin(step)) * 0x1p32))
            .toArray();

    private Md5() {}

    /** Returns the size of a message with its padding: one byte, zeros, and its length in eight bytes. */
    static int paddedLength(int length) {
        return Math.ceilDiv(length + 1 + Long.BYTES, BLOCK_BYTES) * BLOCK_BYTES;
    }

    /** @param message {@code length} bytes, and then zeros up to {@link #paddedLength}, which are overwritten */
    static Token hash(byte[] message, int length) {
        message[length] = (byte) 0x80;
        WORDS.set(message, message.length - 8, length << 3);
        WORDS.set(message, message.length - 4, length >>> 29);
        int[] state = {0x67452301, 0xEFCDAB89, 0x98BADCFE, 0x10325476};
        for (int offset = 0; offset < message.length; offset += BLOCK_BYTES) {
            addBlock(state, message, offset);
        }
        return new Token(bigEndian(state[0], state[1]), bigEndian(state[2], state[3]));
    }

    private static void addBlock(int[] state, byte[] message, int offset) {
        int a = state[0];
        int b = state[1];
        int c = state[2];
        int d = state[3];
        for (int step = 0; step < SINES.length; step++) {
            int round = step >> 4;
            int mixed = switch (round) {
                case 0 -> (b & c) | (~b & d);
                case 1 -> (b & d) | (c & ~d);
                case 2 -> b ^ c ^ d;
                default -> c ^ (b | ~d);
            };
            int word = switch (round) {
                case 0 -> step;
                case 1 -> 5 * step + 1;
                case 2 -> 3 * step + 5;
                default -> 7 * step;
            };
            int sum = a + mixed + SINES[step] + (int) WORDS.get(message, offset + (word & 15) * Integer.BYTES);
            a = d;
            d = c;
            c = b;
            b += Integer.rotateLeft(sum, ROTATIONS[4 * round + (step & 3)]);
        }
        state[0] += a;
        state[1] += b;
        state[2] += c;
        state[3] += d;
    }

    /** The digest has each word's lowest byte first, and a token reads it with the highest byte first. */
    private static long bigEndian(int first, int second) {
        return Long.reverseBytes(((long) second << 32) | Integer.toUnsignedLong(first));
    }
}

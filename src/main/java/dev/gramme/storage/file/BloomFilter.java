package dev.gramme.storage.file;

import dev.gramme.model.version.Hashes;

/** A Bloom filter over tokens, with double hashing. About one absent token in 270 passes it. */
public final class BloomFilter {
    /**
     * The most tokens in one filter. A larger SSTable has several, so that each takes little memory to write or read.
     */
    public static final int MAX_TOKENS = 2_048;

    private static final int BITS_PER_TOKEN = 12;
    private static final int PROBES = 6;
    /** A filter without tokens would otherwise have no bit to probe. */
    private static final int MIN_BYTES = 16;

    static final int MAX_BYTES = MAX_TOKENS * BITS_PER_TOKEN / Byte.SIZE;

    private BloomFilter() {}

    public static byte[] of(long[] tokens, int count) {
        byte[] filter = new byte[Math.max(MIN_BYTES, count * BITS_PER_TOKEN / Byte.SIZE)];
        for (int i = 0; i < count; i++) {
            long hash = Hashes.mix(tokens[i]);
            for (int probe = 0; probe < PROBES; probe++) {
                int bit = bit(hash, probe, filter.length);
                filter[bit >>> 3] |= (byte) (1 << (bit & 7));
            }
        }
        return filter;
    }

    /** Asks the filter that lies in a part of {@code bytes}. */
    static boolean mayContain(byte[] bytes, int offset, int length, long token) {
        long hash = Hashes.mix(token);
        for (int probe = 0; probe < PROBES; probe++) {
            int bit = bit(hash, probe, length);
            if ((bytes[offset + (bit >>> 3)] & 1 << (bit & 7)) == 0) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns the bit of this probe. The hash's low half is the start and its high half the step, so one hash serves
     * all probes. It must be mixed, because the tokens of a partition share their high bits. The 32-bit sum is scaled
     * to the filter's size by a multiplication, which is faster than a remainder.
     */
    private static int bit(long hash, int probe, int filterBytes) {
        long fraction = Integer.toUnsignedLong((int) hash + probe * (int) (hash >>> Integer.SIZE));
        return (int) (fraction * filterBytes * Byte.SIZE >>> Integer.SIZE);
    }
}

package dev.gramme.tools.backup.chain;

import java.util.Arrays;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Protects the blocks without which a whole chain is useless. A block is cut into eight stripes, and extended so that
 * the XOR of all nine is zero, as in RAID 4. Any damage within one stripe can then be undone.
 */
final class Parity {
    private static final int DATA_STRIPES = 8;

    private Parity() {}

    static byte[] append(byte[] data) {
        byte[] sum = xorOfStripes(data, Math.ceilDiv(data.length, DATA_STRIPES));
        byte[] stored = Arrays.copyOf(data, data.length + sum.length);
        for (int i = data.length; i < stored.length; i++) {
            stored[i] = sum[i % sum.length];
        }
        return stored;
    }

    static byte[] strip(byte[] stored) {
        return Arrays.copyOf(stored, stored.length - stripeBytes(stored));
    }

    /** The parity does not tell which stripe is damaged, so this tries each until the result is intact. */
    static Optional<byte[]> repair(byte[] stored, Predicate<byte[]> isIntact) {
        byte[] error = xorOfStripes(stored, stripeBytes(stored));
        for (int start = 0; start < stored.length; start += error.length) {
            byte[] repaired = stored.clone();
            for (int i = start; i < Math.min(stored.length, start + error.length); i++) {
                repaired[i] ^= error[i - start];
            }
            if (isIntact.test(repaired)) {
                return Optional.of(repaired);
            }
        }
        return Optional.empty();
    }

    private static int stripeBytes(byte[] stored) {
        return Math.ceilDiv(stored.length, DATA_STRIPES + 1);
    }

    private static byte[] xorOfStripes(byte[] bytes, int stripeBytes) {
        byte[] sum = new byte[stripeBytes];
        for (int i = 0; i < bytes.length; i++) {
            sum[i % stripeBytes] ^= bytes[i];
        }
        return sum;
    }
}

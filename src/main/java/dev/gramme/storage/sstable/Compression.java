package dev.gramme.storage.sstable;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.h2.compress.CompressLZF;

/**
 * Compresses the contents of partition files (blocks of entries, and large values) with H2's LZF, which is plain Java
 * and so needs nothing in a native image. The result begins with the original length (4 bytes), or with 0 if the bytes
 * follow as they are. Not thread-safe.
 *
 * <p>Files are copied between nodes as they are stored, so every release since 0.5 must be able to read the result.
 */
public final class Compression {
    /** Expanding keeps no state. */
    private static final CompressLZF EXPANDER = new CompressLZF();

    private static final int MIN_BYTES = 64;
    /** After inputs that did not compress, up to this many further ones are stored without an attempt. */
    private static final int MAX_SKIPPED = 8;

    private static final int SAMPLES = 8;

    /** LZF finds repetitions up to 8 KiB apart. */
    private static final int SAMPLE_BYTES = 10 << 10;

    private final CompressLZF compressor = new CompressLZF();
    private byte[] buffer = {};
    private int failures;
    private int toSkip;

    /** The following inputs are of another kind, so earlier failures say nothing about them. */
    public void forgetFailures() {
        failures = 0;
        toSkip = 0;
    }

    /** Compresses the first {@code length} bytes if that saves an eighth. */
    public byte[] pack(byte[] bytes, int length) {
        if (toSkip > 0) {
            toSkip--;
        } else if (length >= MIN_BYTES && mayCompress(bytes, length)) {
            // LZF adds at most one byte to 32.
            int room = length + length / 16 + MIN_BYTES;
            buffer = buffer.length < room ? new byte[room] : buffer;
            int end = compressor.compress(bytes, 0, length, buffer, Integer.BYTES);
            if (end < length - length / 8) {
                failures = 0;
                return ByteBuffer.wrap(Arrays.copyOf(buffer, end))
                        .putInt(length)
                        .array();
            }
            // Neighbouring inputs tend to be alike, so each failure in a row skips one more attempt.
            toSkip = Math.min(MAX_SKIPPED, failures++);
        }
        return ByteBuffer.allocate(Integer.BYTES + length)
                .putInt(0)
                .put(bytes, 0, length)
                .array();
    }

    /** Judges a long input by samples, because an attempt on an image or an archive costs more than storing it. */
    private boolean mayCompress(byte[] bytes, int length) {
        // The samples would be over a third of this input, so they would save little.
        if (length < 3 * SAMPLES * SAMPLE_BYTES) {
            return true;
        }
        byte[] packed = new byte[2 * SAMPLE_BYTES];
        for (int i = 0; i < SAMPLES; i++) {
            if (compressor.compress(bytes, length / SAMPLES * i, SAMPLE_BYTES, packed, 0) < SAMPLE_BYTES) {
                return true;
            }
        }
        return false;
    }

    /** Returns the original bytes, between the position and the limit of a buffer with an array. */
    public static ByteBuffer unpack(byte[] packed) {
        ByteBuffer in = ByteBuffer.wrap(packed);
        int length = in.getInt();
        if (length == 0) {
            return in;
        }
        byte[] bytes = new byte[length];
        EXPANDER.expand(packed, Integer.BYTES, in.remaining(), bytes, 0, length);
        return ByteBuffer.wrap(bytes);
    }
}

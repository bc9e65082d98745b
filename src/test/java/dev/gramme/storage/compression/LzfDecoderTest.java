package dev.gramme.storage.compression;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.Arrays;
import java.util.Random;
import org.h2.compress.CompressLZF;
import org.junit.jupiter.api.Test;

class LzfDecoderTest {
    private final Random random = new Random(1);
    private final CompressLZF encoder = new CompressLZF();

    /** Noise, with repetitions of all lengths and distances. */
    private byte[] sample(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        for (int at = 1; at < length; at += random.nextInt(40)) {
            int distance = 1 + random.nextInt(Math.min(at, 1 << random.nextInt(14)));
            for (int left = random.nextInt(1 << random.nextInt(10)); left > 0 && at < length; left--, at++) {
                bytes[at] = bytes[at - distance];
            }
        }
        return bytes;
    }

    private byte[] encode(byte[] bytes) {
        byte[] out = new byte[2 * bytes.length];
        return Arrays.copyOf(out, encoder.compress(bytes, 0, bytes.length, out, 0));
    }

    @Test
    void it_restores_what_h2_has_compressed() {
        for (int round = 0; round < 1_000; round++) {
            byte[] bytes = sample(64 + random.nextInt(1 << random.nextInt(16)));
            assertArrayEquals(bytes, LzfDecoder.decode(encode(bytes), 0, bytes.length));
        }
    }

    @Test
    void truncated_input_fails() {
        byte[] whole = encode(sample(500));
        for (int length = 0; length < whole.length; length++) {
            byte[] cut = Arrays.copyOf(whole, length);
            assertThrows(IndexOutOfBoundsException.class, () -> LzfDecoder.decode(cut, 0, 500));
        }
    }
}

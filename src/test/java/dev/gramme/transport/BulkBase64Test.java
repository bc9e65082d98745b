package dev.gramme.transport;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.Random;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class BulkBase64Test {
    private final Random random = new Random(1);

    @Test
    void it_encodes_like_the_jdk_and_decodes_at_any_offset() {
        for (int length = 0; length < 1_000; length++) {
            byte[] padded = new byte[length + random.nextInt(10)];
            random.nextBytes(padded);
            byte[] bytes = Arrays.copyOf(padded, length);
            byte[] text = BulkBase64.encode(padded, length);
            assertArrayEquals(Base64.getEncoder().encode(bytes), text);

            int from = random.nextInt(10);
            byte[] frame = new byte[from + text.length + random.nextInt(10)];
            Arrays.fill(frame, (byte) 'A');
            System.arraycopy(text, 0, frame, from, text.length);
            assertEquals(ByteBuffer.wrap(bytes), BulkBase64.decodeInPlace(frame, from, from + text.length));
        }
    }

    @Test
    void it_treats_every_byte_at_every_position_like_the_jdk() {
        for (int length = 16; length <= 24; length++) {
            for (int change = 0; change < length * 256; change++) {
                byte[] text = new byte[length];
                Arrays.fill(text, (byte) 'z');
                text[change / 256] = (byte) change;
                assertEquals(
                        outcome(() -> ByteBuffer.wrap(Base64.getDecoder().decode(text))),
                        outcome(() -> BulkBase64.decodeInPlace(text, 0, text.length)));
            }
        }
    }

    private static Optional<ByteBuffer> outcome(Supplier<ByteBuffer> decoder) {
        try {
            return Optional.of(decoder.get());
        } catch (IllegalArgumentException refused) {
            return Optional.empty();
        }
    }
}

package dev.gramme.model.encoding;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.Random;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class WideBase64Test {
    private final Random random = new Random(1);

    private byte[] noise(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    private static Optional<ByteBuffer> unlessRefused(Supplier<ByteBuffer> decode) {
        try {
            return Optional.of(decode.get());
        } catch (IllegalArgumentException refused) {
            return Optional.empty();
        }
    }

    private void expectDecodedAsByTheJdk(byte[] text, int start) {
        byte[] frame = noise(start + text.length + start % 3);
        System.arraycopy(text, 0, frame, start, text.length);
        assertEquals(
                unlessRefused(() -> ByteBuffer.wrap(Base64.getDecoder().decode(text))),
                unlessRefused(() -> WideBase64.decodeInPlace(frame, start, start + text.length, 0)));
    }

    @Test
    void every_length_is_encoded_and_decoded_as_by_the_jdk() {
        for (int length = 0; length < 500; length++) {
            byte[] bytes = noise(length + random.nextInt(10));
            byte[] text = WideBase64.encode(bytes, length);

            assertArrayEquals(Base64.getEncoder().encode(Arrays.copyOf(bytes, length)), text);
            expectDecodedAsByTheJdk(text, 0);
            expectDecodedAsByTheJdk(text, random.nextInt(50));
        }
    }

    @Test
    void any_character_at_any_place_is_accepted_or_refused_as_by_the_jdk() {
        byte[] valid = Base64.getEncoder().encode(noise(17));
        for (int at = 0; at < valid.length; at++) {
            expectDecodedAsByTheJdk(Arrays.copyOf(valid, at), 4);
            for (int character = 0; character < 256; character++) {
                byte[] text = valid.clone();
                text[at] = (byte) character;
                expectDecodedAsByTheJdk(text, 4);
            }
        }
    }
}

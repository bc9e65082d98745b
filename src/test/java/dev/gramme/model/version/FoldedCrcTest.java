package dev.gramme.model.version;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.util.Random;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

class FoldedCrcTest {
    @Test
    void any_length_after_any_earlier_input_has_the_checksum_of_the_jdk() {
        Random random = new Random(1);
        byte[] bytes = new byte[FoldedCrc.MIN_BYTES + 5_000];
        random.nextBytes(bytes);
        ByteBuffer direct = ByteBuffer.allocateDirect(bytes.length).put(bytes);
        for (int length = FoldedCrc.MIN_BYTES; length < bytes.length - 10; length++) {
            int earlier = random.nextInt(10);
            ByteBuffer input = random.nextBoolean() ? direct.clear() : ByteBuffer.wrap(bytes);
            CRC32C crc = new CRC32C();
            crc.update(input.limit(earlier));
            FoldedCrc.updateWithWords(crc, input.limit(earlier + length));
            crc.update(input);

            assertEquals(Hashes.crc32c(bytes, earlier + length), (int) crc.getValue());
        }
    }
}

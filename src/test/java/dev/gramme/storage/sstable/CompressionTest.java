package dev.gramme.storage.sstable;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.storage.Fixture;
import dev.gramme.testing.Allocations;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

class CompressionTest {
    private final Compression compression = new Compression();
    private final byte[] value = Fixture.randomBytes(new Random(1), 1_000_000);

    @Test
    void a_long_random_value_is_stored_without_an_attempt() {
        assertThat(Allocations.bytesOf(() -> compression.pack(value, value.length)))
                .isLessThan(1_500_000);
        assertThat(Compression.unpack(compression.pack(value, value.length))).isEqualTo(ByteBuffer.wrap(value));
    }

    @Test
    void a_long_value_is_compressed_even_if_it_begins_with_random_bytes() {
        Arrays.fill(value, 800_000, value.length, (byte) 7);

        byte[] packed = compression.pack(value, value.length);

        assertThat(packed.length).isLessThan(850_000);
        assertThat(Compression.unpack(packed)).isEqualTo(ByteBuffer.wrap(value));
    }
}

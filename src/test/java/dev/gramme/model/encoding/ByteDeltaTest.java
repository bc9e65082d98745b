package dev.gramme.model.encoding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.gramme.model.version.Bytes;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ByteDeltaTest {
    private final Random random = new Random(1);

    private Bytes text(int size, int letters) {
        byte[] bytes = new byte[size];
        for (int i = 0; i < size; i++) {
            bytes[i] = (byte) random.nextInt(letters);
        }
        return Bytes.of(bytes);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 256})
    void moved_parts_are_copied_and_the_target_is_rebuilt_exactly(int letters) {
        for (int round = 0; round < 50; round++) {
            Bytes base = text(30_000, letters);
            int cut = random.nextInt(10_000, 20_000);
            Bytes target = new ByteWriter(0)
                    .bytes(text(random.nextInt(50), 256))
                    .raw(base.array(), cut, base.size() - cut)
                    .bytes(text(random.nextInt(50), 256))
                    .raw(base.array(), 0, cut - round)
                    .toBytes();
            Bytes delta = ByteDelta.between(base, target, 1);
            assertThat(delta.size()).isLessThan(200);
            ByteWriter rebuilt = new ByteWriter(0);
            for (ByteReader in = ByteDelta.apply(base, delta); in.remaining() > 0; ) {
                rebuilt.u8(in.u8("a byte"));
            }
            assertEquals(target, rebuilt.toBytes());
        }
    }

    @Test
    void unrelated_bytes_have_no_delta() {
        assertNull(ByteDelta.between(text(9_000, 256), text(9_000, 256), 1));
    }

    @Test
    void a_delta_copies_neither_beyond_its_base_nor_many_times_its_size() {
        Bytes base = text(100, 256);
        Bytes beyond = Bytes.of(new byte[] {0, 1, 100});
        Bytes thrice = Bytes.of(new byte[] {0, 0, 100, 0, 0, 100, 0, 0, 100});
        assertThrows(MalformedException.class, () -> ByteDelta.apply(base, beyond));
        assertThrows(MalformedException.class, () -> ByteDelta.apply(base, thrice));
    }
}

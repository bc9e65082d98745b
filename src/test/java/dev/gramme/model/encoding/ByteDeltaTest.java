package dev.gramme.model.encoding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.gramme.model.version.Bytes;
import java.util.List;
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
            Bytes delta = ByteDelta.between(List.of(base), List.of(target), 1);
            assertThat(delta.size()).isLessThan(200);
            assertEquals(target, ByteDelta.apply(Slices.of(base), delta).toBytes());
        }
    }

    @Test
    void a_delta_between_parts_applies_to_the_joined_base() {
        List<Bytes> base = List.of(text(40, 256), text(9_000, 256), text(3_000, 256));
        List<Bytes> target = List.of(text(50, 256), joined(List.of(text(7, 256), base.get(1))), base.get(2));

        Bytes delta = ByteDelta.between(base, target, 1);

        assertThat(delta.size()).isLessThan(200);
        assertEquals(
                joined(target), ByteDelta.apply(Slices.of(joined(base)), delta).toBytes());
    }

    private static Bytes joined(List<Bytes> parts) {
        ByteWriter out = new ByteWriter(0);
        parts.forEach(part -> out.raw(part.array(), 0, part.size()));
        return out.toBytes();
    }

    @Test
    void unrelated_bytes_have_no_delta() {
        assertNull(ByteDelta.between(List.of(text(9_000, 256)), List.of(text(9_000, 256)), 1));
    }

    @Test
    void a_delta_copies_neither_beyond_its_base_nor_many_times_its_size() {
        Slices base = Slices.of(text(100, 256));
        Bytes beyond = Bytes.of(new byte[] {0, 1, 100});
        Bytes thrice = Bytes.of(new byte[] {0, 0, 100, 0, 0, 100, 0, 0, 100});
        assertThrows(MalformedException.class, () -> ByteDelta.apply(base, beyond));
        assertThrows(MalformedException.class, () -> ByteDelta.apply(base, thrice));
    }
}

package dev.gramme.storage.memory;

import static dev.gramme.model.version.Hashes.mix;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.SliceWriter;
import java.nio.ByteBuffer;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PackedCacheTest {
    private static final int KEYS = 200;

    @Test
    void with_enough_room_it_behaves_like_a_map() {
        assertThat(missesInRandomUse(1 << 20)).isZero();
    }

    @Test
    void a_full_cache_forgets_values_but_returns_no_outdated_one() {
        assertThat(missesInRandomUse(32 << 10)).isPositive();
        assertThat(missesInRandomUse(2 << 10)).isPositive();
        assertThat(missesInRandomUse(0)).isPositive();
    }

    @Test
    void a_value_may_be_cut_into_slices_anywhere() {
        PackedCache cache = new PackedCache(64 << 10);
        Random random = new Random(1);
        byte[] source = new byte[2_000];
        random.nextBytes(source);
        for (int step = 0; step < 3_000; step++) {
            SliceWriter value = new SliceWriter();
            for (int left = random.nextInt(6); left > 0; left--) {
                value.shared(source, random.nextInt(1_000), random.nextInt(1_000));
            }
            byte[] key = new byte[random.nextInt(KEYS)];

            cache.put(mix(key.length), key, value.toSlices());

            assertThat(cache.get(mix(key.length), key)).isEqualTo(value.array());
        }
    }

    /** A reader of a copy would not see the later value. */
    @Test
    void a_value_in_adjacent_cells_is_read_without_a_copy() {
        PackedCache cache = new PackedCache(64 << 10);
        byte[] key = {1};
        byte[] value = new byte[1_000];
        cache.put(mix(1), key, value);
        ByteReader earlier = cache.read(mix(1), key);

        value[0] = 7;
        cache.put(mix(1), key, value);

        assertThat(earlier.u8("the first byte")).isEqualTo(7);
    }

    /** Keys differ only in length, and five of them share each hash. */
    private static int missesInRandomUse(int capacityBytes) {
        PackedCache cache = new PackedCache(capacityBytes);
        byte[][] latest = new byte[KEYS][];
        Random random = new Random(capacityBytes);
        int misses = 0;
        for (int step = 0; step < 20_000; step++) {
            int number = random.nextInt(KEYS);
            long hash = mix(number / 5);
            byte[] key = new byte[number];
            byte[] found = cache.get(hash, key);
            assertThat(cache.contains(hash, key)).isEqualTo(found != null);
            ByteReader reader = cache.read(hash, key);
            assertThat(
                            reader == null
                                    ? null
                                    : reader.drainTo(ByteBuffer.allocate(reader.remaining()))
                                            .array())
                    .isEqualTo(found);
            if (found == null && latest[number] != null) {
                misses++;
            } else {
                assertThat(found).isEqualTo(latest[number]);
            }
            if (random.nextInt(4) == 0) {
                latest[number] = null;
                cache.remove(hash, key);
            } else {
                latest[number] = new byte[random.nextInt(800)];
                random.nextBytes(latest[number]);
                cache.put(hash, key, latest[number]);
            }
        }
        return misses;
    }
}

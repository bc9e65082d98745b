package dev.gramme.storage.memory;

import static dev.gramme.model.version.Hashes.mix;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.encoding.ByteReader;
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

package dev.gramme.storage.memory;

import static dev.gramme.storage.memory.PackedMap.WHOLE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.version.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PackedMapTest {
    private final Cells cells = new Cells();
    private final PackedMap map = new PackedMap(cells);

    /** Keys and values have all lengths around the edges of cells, and the maps of several threads share the pool. */
    @Test
    void it_behaves_like_a_tree_map_and_frees_all_its_cells() {
        IntStream.range(0, 4).parallel().forEach(seed -> compareWithTreeMap(new PackedMap(cells), new Random(seed)));
        assertEquals(0, cells.usedBytes());
    }

    private static void compareWithTreeMap(PackedMap map, Random random) {
        TreeMap<Bytes, Bytes> model = new TreeMap<>();
        for (int step = 0; step < 5_000; step++) {
            byte[] key = key(random);
            if (random.nextInt(3) == 0) {
                assertEquals(model.remove(Bytes.of(key)) != null, map.remove(key, map.sequenceNumber()));
            } else {
                byte[] value = new byte[random.nextInt(random.nextInt(20) == 0 ? 40_000 : 400)];
                random.nextBytes(value);
                assertEquals(model.put(Bytes.of(key), Bytes.of(value)) == null, map.put(key, value));
            }
            byte[] other = key(random);
            Bytes expected = model.get(Bytes.of(other));
            assertArrayEquals(expected == null ? null : expected.array(), map.get(other, WHOLE));
            if (step % 250 == 0) {
                assertSameEntries(model.tailMap(Bytes.of(other), true), map.entries(other, false, WHOLE));
                assertSameEntries(
                        model.headMap(Bytes.of(other), false).descendingMap(), map.entries(other, true, WHOLE));
            }
        }
        map.clear();
        assertTrue(map.isEmpty());
    }

    private static byte[] key(Random random) {
        byte[] key = new byte[random.nextInt(260)];
        if (key.length > 0) {
            key[key.length - 1] = (byte) (random.nextInt(3) * 100);
        }
        return key;
    }

    private static void assertSameEntries(Map<Bytes, Bytes> expected, Iterable<PackedMap.Entry> entries) {
        List<Map.Entry<Bytes, Bytes>> found = new ArrayList<>();
        entries.forEach(entry -> found.add(Map.entry(Bytes.of(entry.key()), Bytes.of(entry.value()))));
        assertEquals(List.copyOf(expected.entrySet()), found);
    }

    @Test
    void a_key_that_was_put_again_after_a_stamp_is_not_removed() {
        map.put(number(1), number(10));
        map.put(number(2), number(20));
        long sequenceNumber = map.sequenceNumber();
        map.put(number(2), number(21));
        assertTrue(map.remove(number(1), sequenceNumber));
        assertFalse(map.remove(number(2), sequenceNumber));
        assertArrayEquals(number(21), map.get(number(2), WHOLE));
        assertArrayEquals(Arrays.copyOf(number(21), 3), map.get(number(2), 3));
        assertEquals(cells.usedBytes(), map.bytes());
    }

    @Test
    void most_overwrites_do_not_search_the_tree() {
        List<byte[]> keys =
                new Random(1).longs(40).mapToObj(PackedMapTest::token).toList();
        keys.forEach(key -> map.put(key, number(1)));
        keys.forEach(key -> map.put(key, number(2)));
        long before = map.searches();

        keys.forEach(key -> assertFalse(map.put(key, number(3))));

        assertTrue(map.searches() - before <= 16, map.searches() - before + " searches");
        keys.forEach(key -> assertArrayEquals(number(3), map.get(key, WHOLE)));
    }

    @Test
    void a_shortcut_does_not_lead_to_cells_that_another_map_has_taken() {
        PackedMap other = new PackedMap(cells);
        map.put(token(2), number(1));
        map.put(token(1), number(1));
        map.put(token(1), number(2));
        map.remove(token(1));
        other.put(token(1), number(3));
        assertNull(map.get(token(1), WHOLE));

        map.put(token(2), number(2));
        map.clear();
        other.put(token(2), number(3));
        assertNull(map.get(token(2), WHOLE));
    }

    private static byte[] token(long token) {
        return ByteBuffer.allocate(Long.BYTES).putLong(token).array();
    }

    /** An unbalanced tree of this size would overflow the stack. */
    @Test
    void ascending_keys_are_each_returned_once_while_they_are_removed() {
        int size = 50_000;
        for (int i = 0; i < size; i++) {
            map.put(number(i), number(i));
        }
        int next = 0;
        for (PackedMap.Entry entry : map.entries(WHOLE)) {
            assertArrayEquals(number(next++), entry.value());
            map.remove(entry.key());
        }
        assertEquals(size, next);
        assertEquals(0, cells.usedBytes());
    }

    private static byte[] number(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }
}

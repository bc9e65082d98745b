package dev.gramme.protocol.tombstone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.ring.Key;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A leader remembers which keys were deleted lately. */
class RecentDeletesTest {
    private static final Key FIRST = Key.of("b", "first");
    private static final Key SECOND = Key.of("b", "second");

    private final RecentDeletes deletes = new RecentDeletes();

    @Test
    void partitions_take_turns_once_their_first_delete_is_old_enough() {
        deletes.add(1, FIRST, 10);
        deletes.add(2, FIRST, 10);
        deletes.add(2, SECOND, 30);
        assertEquals(-1, deletes.next(10, any -> true));
        assertEquals(1, deletes.next(11, any -> true));
        assertEquals(2, deletes.next(11, partition -> partition != 1));

        assertEquals(List.of(FIRST), deletes.take(1, 11, 9));
        deletes.add(1, FIRST, 10);
        assertEquals(2, deletes.next(11, any -> true));
        assertEquals(List.of(FIRST), deletes.take(2, 30, 9));
        assertEquals(1, deletes.next(31, any -> true));
        assertEquals(List.of(SECOND), deletes.take(2, 31, 9));
    }

    @Test
    void a_key_that_is_deleted_again_counts_from_the_last_time() {
        deletes.add(1, FIRST, 10);
        deletes.add(1, SECOND, 20);
        deletes.add(1, FIRST, 30);
        assertEquals(List.of(SECOND), deletes.take(1, 25, 9));
        assertEquals(List.of(FIRST), deletes.take(1, 31, 9));
    }

    @Test
    void deletes_beyond_the_limit_are_not_remembered_until_there_is_room() {
        for (int i = 0; i < 100_000; i++) {
            deletes.add(1, Key.of("b", "key-" + i), 10);
        }
        deletes.take(1, 11, 1);
        deletes.add(1, FIRST, 10);

        List<Key> remembered = deletes.take(1, 11, 100_000);
        assertTrue(remembered.size() > 20_000 && remembered.size() < 80_000, "room for " + remembered.size());
        assertEquals(FIRST, remembered.getLast());
    }
}

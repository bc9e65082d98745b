package dev.gramme.storage.partition;

import static dev.gramme.storage.Fixture.key;
import static dev.gramme.storage.Fixture.state;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.ring.Key;
import dev.gramme.storage.record.MemtableEntry;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Drops hide what is below them until they are refused, and a refused drop shows it again. */
class PartitionMemtableTest {
    @Test
    void a_fence_that_came_with_a_quarantine_goes_when_that_is_undone() {
        PartitionMemtable memtable = new PartitionMemtable(new AtomicLong(), new AtomicLong(), 3);
        PartitionMemtable.Drop refused = memtable.quarantine(7);
        assertEquals(7, memtable.top().purgedFence());
        memtable.resolve(refused, false);
        assertEquals(3, memtable.top().purgedFence());

        PartitionMemtable.Drop overtaken = memtable.quarantine(7);
        memtable.raisePurgedFence(9);
        memtable.resolve(overtaken, false);
        assertEquals(9, memtable.top().purgedFence());
    }

    @Test
    void of_several_drops_the_refused_are_undone_and_the_durable_stay() {
        AtomicLong bytes = new AtomicLong();
        PartitionMemtable memtable = new PartitionMemtable(bytes, new AtomicLong(), 0);
        memtable.set(key(1), entry(1));
        PartitionMemtable.Drop first = memtable.drop();
        memtable.set(key(2), entry(2));
        PartitionMemtable.Drop second = memtable.drop();
        memtable.set(key(3), entry(3));
        memtable.resolve(first, false);
        assertEquals(Set.of(key(3)), memtable.top().states().keySet());
        memtable.resolve(second, false);
        assertEquals(Set.of(key(1), key(2), key(3)), memtable.top().states().keySet());
        assertFalse(memtable.top().hidesFile());
        PartitionMemtable.Drop third = memtable.drop();
        memtable.set(key(4), entry(4));
        PartitionMemtable.Drop fourth = memtable.drop();
        memtable.resolve(third, true);
        memtable.resolve(fourth, false);
        assertEquals(Set.of(key(4)), memtable.top().states().keySet());
        assertTrue(memtable.top().hidesFile());
        memtable.resolve(memtable.drop(), true);
        assertEquals(0, bytes.get());
    }

    @Test
    void a_layer_counts_the_states_of_each_bucket() {
        PartitionMemtable memtable = new PartitionMemtable(new AtomicLong(), new AtomicLong(), 0);
        MemtableEntry latest = entry(3);
        memtable.set(Key.of("a", "x"), entry(1));
        memtable.set(Key.of("b", "y"), entry(2));
        memtable.set(Key.of("b", "y"), latest);
        memtable.resolve(memtable.drop(), false);
        assertEquals(Map.of("a", 1, "b", 1), memtable.top().buckets());
        memtable.remove(memtable.top(), Map.of(Key.of("a", "x"), latest, Key.of("b", "y"), latest));
        assertEquals(Map.of("a", 1), memtable.top().buckets());
    }

    private static MemtableEntry entry(int counter) {
        return new MemtableEntry(1, 5, state(counter, "v"));
    }
}

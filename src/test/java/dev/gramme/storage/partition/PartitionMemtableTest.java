package dev.gramme.storage.partition;

import static dev.gramme.storage.Fixture.key;
import static dev.gramme.storage.Fixture.state;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.storage.file.MemtableEntry;
import dev.gramme.storage.file.StateKeys;
import dev.gramme.storage.memory.Cells;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Drops hide what is below them until they are refused, and a refused drop shows it again. */
class PartitionMemtableTest {
    @Test
    void a_fence_that_came_with_a_quarantine_goes_when_that_is_undone() {
        PartitionMemtable memtable = new PartitionMemtable(new Cells(), PurgeFence.of(3));
        PartitionMemtable.Drop refused = memtable.quarantine(PurgeFence.of(7));
        assertEquals(PurgeFence.of(7), memtable.top().purgedFence());
        memtable.resolve(refused, false);
        assertEquals(PurgeFence.of(3), memtable.top().purgedFence());

        PartitionMemtable.Drop overtaken = memtable.quarantine(PurgeFence.of(7));
        memtable.raisePurgedFence(PurgeFence.of(9));
        memtable.resolve(overtaken, false);
        assertEquals(PurgeFence.of(9), memtable.top().purgedFence());
    }

    @Test
    void of_several_drops_the_refused_are_undone_and_the_durable_stay() {
        Cells memory = new Cells();
        PartitionMemtable memtable = new PartitionMemtable(memory, PurgeFence.NONE);
        memtable.set(key(1), entry(1));
        PartitionMemtable.Drop first = memtable.drop();
        memtable.set(key(2), entry(2));
        PartitionMemtable.Drop second = memtable.drop();
        memtable.set(key(3), entry(3));
        memtable.resolve(first, false);
        assertEquals(Set.of(key(3)), keys(memtable));
        memtable.resolve(second, false);
        assertEquals(Set.of(key(1), key(2), key(3)), keys(memtable));
        assertFalse(memtable.top().hidesFile());
        PartitionMemtable.Drop third = memtable.drop();
        memtable.set(key(4), entry(4));
        PartitionMemtable.Drop fourth = memtable.drop();
        memtable.resolve(third, true);
        memtable.resolve(fourth, false);
        assertEquals(Set.of(key(4)), keys(memtable));
        assertTrue(memtable.top().hidesFile());
        memtable.resolve(memtable.drop(), true);
        assertEquals(0, memory.usedBytes());
    }

    @Test
    void a_state_that_was_set_during_a_checkpoint_stays_and_the_others_go_with_their_names() {
        PartitionMemtable memtable = new PartitionMemtable(new Cells(), PurgeFence.NONE);
        memtable.set(key(2), entry(1));
        long bytesOfOne = memtable.bytes();
        memtable.set(key(1), entry(1));
        long sequenceNumber = memtable.top().states().byToken().sequenceNumber();
        memtable.set(key(2), entry(2));
        memtable.remove(memtable.top(), sequenceNumber);
        assertEquals(Set.of(key(2)), keys(memtable));
        assertEquals(bytesOfOne, memtable.bytes());
    }

    private static MemtableEntry entry(int counter) {
        return MemtableEntry.of(state(counter, "v"));
    }

    private static Set<Key> keys(PartitionMemtable memtable) {
        Set<Key> keys = new HashSet<>();
        memtable.top().states().byToken().entries(0).forEach(entry -> keys.add(StateKeys.key(entry.key())));
        return keys;
    }
}

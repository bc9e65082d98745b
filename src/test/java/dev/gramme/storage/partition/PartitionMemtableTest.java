package dev.gramme.storage.partition;

import static dev.gramme.storage.Fixture.key;
import static dev.gramme.storage.Fixture.state;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.storage.file.MemtableEntry;
import dev.gramme.storage.file.StateKeys;
import dev.gramme.storage.memory.Cells;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Drops hide what is below them, and forget it once they are durable. */
class PartitionMemtableTest {

    @Test
    void a_durable_drop_frees_what_is_below_it_and_nothing_above() {
        Cells memory = new Cells();
        PartitionMemtable memtable = new PartitionMemtable(memory, PurgeFence.NONE);
        memtable.set(key(1), entry(1));
        long bytesOfOne = memtable.bytes();
        PartitionMemtable.Drop first = memtable.drop();
        memtable.set(key(2), entry(2));
        PartitionMemtable.Drop second = memtable.drop();
        memtable.set(key(3), entry(3));

        memtable.confirm(first);
        assertEquals(2 * bytesOfOne, memtable.bytes());
        memtable.confirm(second);
        assertEquals(Set.of(key(3)), keys(memtable));
        memtable.confirm(memtable.drop());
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

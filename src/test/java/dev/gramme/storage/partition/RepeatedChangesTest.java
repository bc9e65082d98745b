package dev.gramme.storage.partition;

import static dev.gramme.storage.Fixture.key;
import static dev.gramme.storage.Fixture.state;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.storage.file.MemtableEntry;
import dev.gramme.storage.memory.Cells;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Changes that are written to the log again must be complete, and never come behind a newer one. */
class RepeatedChangesTest {
    private final PartitionMemtable memtable = new PartitionMemtable(new Cells(), PurgeFence.NONE);
    private final List<VersionSet> logged = new ArrayList<>();

    /** A state that fills a log entry. */
    private static VersionSet large(int counter) {
        return state(counter, "x".repeat(RepeatedChanges.LOG_ENTRY_BYTES));
    }

    private void setBoth(VersionSet state) {
        memtable.set(key(1), MemtableEntry.of(state));
        memtable.set(key(9), MemtableEntry.of(state));
    }

    /** @param meanwhile runs when the log gets an entry */
    private boolean write(boolean isDurable, Runnable meanwhile) {
        return RepeatedChanges.write(
                1,
                memtable,
                logEntry -> {
                    assertTrue(
                            Thread.holdsLock(memtable),
                            "a change could come between the entry and its place in the log");
                    for (Mutation mutation : logEntry) {
                        if (mutation instanceof Mutation.SetState set) {
                            logged.add(set.state());
                        }
                    }
                    meanwhile.run();
                    return true;
                },
                () -> isDurable);
    }

    @Test
    void each_log_entry_has_the_newest_states() {
        setBoth(large(1));
        assertTrue(write(true, () -> setBoth(large(2))));
        assertEquals(List.of(large(1), large(2)), logged);
    }

    @Test
    void nothing_counts_as_written_if_the_log_has_no_room() {
        setBoth(large(1));
        assertFalse(write(false, () -> {}));
        assertEquals(1, logged.size());
        assertFalse(RepeatedChanges.write(1, memtable, logEntry -> false, () -> true));
    }

    @Test
    void nothing_counts_as_written_once_the_partition_is_dropped() {
        setBoth(large(1));
        assertFalse(write(true, memtable::drop));
        assertFalse(write(true, () -> {}));
        assertEquals(1, logged.size());
    }
}

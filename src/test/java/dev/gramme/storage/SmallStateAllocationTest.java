package dev.gramme.storage;

import static dev.gramme.testing.Allocations.leastBytesOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.storage.file.MemtableEntry;
import dev.gramme.storage.file.StateKeys;
import dev.gramme.storage.log.LogEntry;
import dev.gramme.storage.log.MutationCodec;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Bounds the bytes that storing a small state allocates. The bounds hold without escape analysis. */
class SmallStateAllocationTest {
    private static final int VALUE_BYTES = 8 << 10;

    private final VersionSet state = Fixture.state(new Dot(1, 1), Fixture.randomBytes(new Random(1), VALUE_BYTES));
    private final List<Mutation> mutations = List.of(Fixture.set(1, state));

    @Test
    void the_memtable_the_cache_and_the_log_take_a_value_without_an_intermediate_copy(@TempDir Path directory) {
        try (NodeStorage storage = NodeStorage.open(Fixture.settings(directory))) {
            assertThat(leastBytesOf(() -> storage.persist(mutations, outcome -> {})))
                    .isLessThan(VALUE_BYTES / 2);
        }
    }

    @Test
    void a_log_record_is_encoded_without_a_new_writer() {
        LogEntry record = LogEntry.of(mutations);

        assertThat(leastBytesOf(() -> MutationCodec.encode(record))).isLessThan(480);
    }

    @Test
    void an_entry_keeps_its_bytes_when_the_thread_encodes_the_next_one() {
        MemtableEntry entry = MemtableEntry.sharing(state);
        MemtableEntry next = MemtableEntry.sharing(Fixture.state(2, "other"));

        assertThat(MemtableEntry.sizeOf(state)).isEqualTo(entry.size());
        assertThat(entry.state()).isEqualTo(state);
        assertThat(next.state()).isEqualTo(Fixture.state(2, "other"));
    }

    @Test
    void a_key_is_encoded_without_a_buffer() {
        Key key = Fixture.key(1);

        assertThat(leastBytesOf(() -> StateKeys.of(key))).isLessThan(96);
    }
}

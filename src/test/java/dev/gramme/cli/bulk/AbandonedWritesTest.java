package dev.gramme.cli.bulk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.cli.bulk.EntryWrite.OtherValues;
import dev.gramme.tools.input.EntryValue;
import dev.gramme.tools.input.ImportEntry;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class AbandonedWritesTest {
    private static EntryWrite put(char key) {
        EntryValue value = new EntryValue(new byte[] {'v'}, "text/plain", "", Collections.emptySortedMap(), null, null);
        ImportEntry entry = new ImportEntry(1, 1, new byte[] {(byte) key}, new byte[0], List.of(value), false);
        EntryWrite.Target target = new EntryWrite.Target("b", "run", OtherValues.KEPT, OtherValues.REPLACED, false);
        return new EntryWrite(entry, target, true, Instant.now());
    }

    @Test
    void only_a_later_entry_with_the_same_key_waits_for_the_timeout_of_an_abandoned_put() {
        AbandonedWrites abandoned = new AbandonedWrites();
        EntryWrite first = put('a');
        abandoned.add(List.of(first), 16);

        assertThat(abandoned.nanosToWait(List.of(first, put('b')), 3)).isZero();
        assertThat(abandoned.nanosToWait(List.of(put('b'), put('a')), 3)).isEqualTo(13);
        assertThat(abandoned.nanosToWait(List.of(put('a')), 17)).isZero();
    }
}

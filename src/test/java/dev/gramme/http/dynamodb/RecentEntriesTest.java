package dev.gramme.http.dynamodb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.Key;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RecentEntriesTest {
    @Test
    void an_outdated_entry_is_forgotten_unless_its_item_was_written_again_during_the_read() {
        Key done = Key.of("index", "done");
        Key reopened = Key.of("index", "reopened");
        AtomicLong nanos = new AtomicLong();
        RecentEntries entries = new RecentEntries(nanos::incrementAndGet);
        entries.add(done);
        entries.add(reopened);
        long readNanos = nanos.incrementAndGet();
        entries.add(reopened);

        entries.outdated(done, readNanos);
        entries.outdated(reopened, readNanos);

        assertThat(entries.in(KeyRange.all("index"), 1)).containsExactly(reopened);
    }
}

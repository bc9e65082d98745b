package dev.gramme.protocol.erasure;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.outbox.EntryState;
import dev.gramme.protocol.outbox.OutboxStore;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class OutboxWaitTest {
    private static final Key ENTRY = Key.of("b", "entry");

    private @Nullable EntryState pending = EntryState.absent(10);
    private long settledTime;
    private final OutboxWait wait = new OutboxWait(new OneEntry(), (partition, entry, time) -> settledTime >= time, 0);

    @Test
    void an_update_that_a_newer_one_has_replaced_is_awaited_until_either_is_delivered() {
        assertFalse(wait.isOver());
        pending = new EntryState(20, true, 0);
        assertFalse(wait.isOver());

        pending = new EntryState(30, true, 0);
        settledTime = 20;
        assertTrue(wait.isOver());
    }

    @Test
    void a_delivered_update_is_awaited_until_it_has_left_the_outbox() {
        assertFalse(wait.isOver());
        settledTime = 10;
        assertFalse(wait.isOver());

        pending = null;
        assertTrue(wait.isOver());
    }

    private final class OneEntry implements OutboxStore {
        @Override
        public boolean hasAny(int partition) {
            return pending != null;
        }

        @Override
        public @Nullable VersionSet read(int partition, Key entry) {
            return pending == null ? null : pending.toVersionSet();
        }

        @Override
        public List<Key> list(int partition, @Nullable Key after, int limit) {
            return List.of(ENTRY);
        }

        @Override
        public long count() {
            return pending == null ? 0 : 1;
        }

        @Override
        public boolean takeLoss() {
            return false;
        }
    }
}

package dev.gramme.protocol.outbox;

import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.gramme.model.ring.Key;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.dataplane.EmptyOutboxStore;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class DeliveryQueueTest {
    private static final Key ENTRY = Key.of("index", "entry");
    private static final EntryState OLD = EntryState.absent(5);
    private static final EntryState NEW = new EntryState(6, true, 0);

    private final DeliveryQueue queue = new DeliveryQueue(new EmptyOutboxStore(), entry -> true);

    @Test
    void settling_an_update_that_a_newer_one_has_replaced_violates_an_invariant() {
        PendingUpdate old = handOut(OLD);
        queue.putOff(old, true);
        handOut(NEW);

        assertThatIllegalStateException()
                .isThrownBy(() -> queue.settled(old, OLD))
                .withMessageContaining("pending update");
    }

    @Test
    void ending_an_attempt_twice_violates_an_invariant() {
        PendingUpdate update = handOut(OLD);
        update.unsent = null;
        queue.release(update);

        assertThatIllegalStateException()
                .isThrownBy(() -> queue.release(update))
                .withMessageContaining("pending update");
        assertThatIllegalStateException()
                .isThrownBy(() -> queue.putOff(update, true))
                .withMessageContaining("pending update");
    }

    private PendingUpdate handOut(EntryState state) {
        DeliveryQueue.Additions additions = queue.additions();
        additions.add(0, ENTRY, state, null);
        additions.writeEnded(new WriteId(1), ReplicaStatus.OK, null);
        return Objects.requireNonNull(queue.next());
    }
}

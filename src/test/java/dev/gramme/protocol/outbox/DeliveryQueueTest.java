package dev.gramme.protocol.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Knobs;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.RecordingEffects;
import dev.gramme.protocol.core.WriteId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DeliveryQueueTest {
    private static final Key ENTRY = Key.of("index", "entry");
    private static final EntryState OLD = EntryState.absent(5);
    private static final EntryState NEW = new EntryState(6, true, 0);

    private final MemoryOutbox disk = new MemoryOutbox();
    private final RecordingEffects out = new RecordingEffects();
    private final DeliveryQueue queue = new DeliveryQueue(disk, entry -> true, Knobs.USUAL);
    private int seconds;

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

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void an_update_stays_on_disk_if_its_entry_changes_before_the_drop(boolean isSettledFirst) {
        PendingUpdate update = handOut(OLD);
        update.takeUnsent();
        if (isSettledFirst) {
            queue.settled(update, OLD);
        }
        add(NEW);
        assertThat(queue.next()).isNull();
        if (!isSettledFirst) {
            queue.settled(update, OLD);
        }
        queue.dropDelivered(out);

        assertThat(out.written).noneMatch(Mutation.DropPendingUpdate.class::isInstance);
        assertThat(queue.next().takeUnsent()).isEqualTo(NEW);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_repeated_attempt_sends_the_newest_state(boolean hasChanged) {
        PendingUpdate update = handOut(OLD);
        update.takeUnsent();
        if (hasChanged) {
            add(NEW);
        }
        queue.repeat(update, OLD);

        assertThat(queue.next().takeUnsent()).isEqualTo(hasChanged ? NEW : OLD);
    }

    @Test
    void all_passes_that_wait_for_an_entry_hear_of_its_delivery() {
        List<String> told = new ArrayList<>();
        add(NEW);
        queue.additions().add(0, ENTRY, NEW, isDelivered -> told.add("first"));
        queue.additions().add(0, ENTRY, NEW, isDelivered -> told.add("second"));

        queue.settled(queue.next(), NEW);

        assertThat(told).containsExactly("first", "second");
    }

    @Test
    void an_update_that_was_put_off_is_reported_as_undelivered_and_found_again() {
        List<Boolean> results = new ArrayList<>();
        add(NEW);
        queue.additions().add(0, ENTRY, NEW, results::add);
        queue.putOff(queue.next(), true);

        assertThat(results).containsExactly(false);
        assertThat(queue.scans().tryBegin(0)).isTrue();
        queue.found(0, ENTRY, null);
        assertThat(queue.next().takeUnsent()).isEqualTo(NEW);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_new_state_is_dated_after_one_that_was_put_off_if_that_can_be_read(boolean isReadable) {
        add(NEW);
        queue.putOff(queue.next(), false);
        disk.isUnreadable = !isReadable;

        assertThat(handOut(OLD).takeUnsent()).isEqualTo(isReadable ? OLD.after(NEW.time()) : OLD);
    }

    @Test
    void an_update_without_room_in_memory_is_stored_and_scanned_for() {
        queue.additions().add(0, Key.of("index", "large"), NEW.withProjection(Bytes.of(new byte[4 << 20])), null);
        add(NEW);

        assertThat(disk.read(0, ENTRY)).isEqualTo(NEW.toVersionSet());
        assertThat(queue.scans().tryBegin(0)).isTrue();
    }

    /** A crash would lose the write that caused it, and nothing would take the update back. */
    @Test
    void an_update_that_a_scan_finds_before_it_is_durable_waits_for_the_log() {
        queue.additions().add(0, Key.of("index", "large"), NEW.withProjection(Bytes.of(new byte[4 << 20])), null);
        DeliveryQueue.Additions additions = queue.additions();
        additions.add(0, ENTRY, NEW, null);
        additions.persist(out);
        disk.apply(out.written);

        queue.found(0, ENTRY, new EventContext(null, null, out));
        assertThat(queue.next()).isNull();

        out.endWrites(null);
        assertThat(queue.next().takeUnsent()).isEqualTo(NEW);
    }

    @Test
    void a_barrier_waits_for_an_update_that_only_a_scan_can_find() {
        PendingUpdate large = handOut(NEW.withProjection(Bytes.of(new byte[4 << 20])));
        assertThat(new DeliveryBarrier(queue).isPassed(/* isScanning= */ false)).isFalse();
        Key other = Key.of("index", "other");
        DeliveryQueue.Additions additions = queue.additions();
        additions.add(0, other, NEW, null);
        additions.persist(out);
        disk.apply(out.written);
        out.endWrites(null);
        DeliveryBarrier barrier = new DeliveryBarrier(queue);

        queue.settled(large, large.takeUnsent());
        assertThat(barrier.isPassed(/* isScanning= */ false)).isFalse();
        queue.scans().tryBegin(0);
        assertThat(barrier.isPassed(/* isScanning= */ true)).isFalse();
        queue.found(0, other, null);
        assertThat(barrier.isPassed(/* isScanning= */ false)).isFalse();

        PendingUpdate found = queue.next();
        queue.settled(found, found.takeUnsent());
        assertThat(barrier.isPassed(/* isScanning= */ false)).isTrue();
    }

    /** The disk may hold any number of updates, and their drops would all pile up in the log's queue. */
    @Test
    void deliveries_pause_while_too_many_drops_wait_for_the_log() {
        List<Key> entries = IntStream.rangeClosed(0, DeliveryQueue.MAX_UNWRITTEN_DROPS)
                .mapToObj(i -> Key.of("index", "entry" + i))
                .toList();
        for (Key entry : entries) {
            disk.apply(List.of(new Mutation.SetPendingUpdate(0, entry, NEW.toVersionSet())));
            queue.found(0, entry, null);
            if (queue.tryBeginRound(nextSecond())) {
                PendingUpdate update = queue.next();
                queue.settled(update, update.takeUnsent());
                queue.dropDelivered(out);
            }
        }
        assertThat(out.written.size()).isEqualTo(DeliveryQueue.MAX_UNWRITTEN_DROPS);

        out.endWrites(null);

        assertThat(queue.tryBeginRound(nextSecond())).isTrue();
    }

    private EventContext nextSecond() {
        return new EventContext(null, new Now(TimeUnit.SECONDS.toNanos(++seconds), 0), out);
    }

    private void add(EntryState state) {
        DeliveryQueue.Additions additions = queue.additions();
        additions.add(0, ENTRY, state, null);
        additions.persist(out);
        disk.apply(out.written);
        out.endWrites(null);
    }

    private PendingUpdate handOut(EntryState state) {
        DeliveryQueue.Additions additions = queue.additions();
        additions.add(0, ENTRY, state, null);
        additions.persisted(new WriteId(1), null);
        return Objects.requireNonNull(queue.next());
    }
}

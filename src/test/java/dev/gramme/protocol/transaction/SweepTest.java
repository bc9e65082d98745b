package dev.gramme.protocol.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.LoopPartitions;
import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.KeyLock;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.FieldCodec;
import dev.gramme.protocol.coordinator.FiveNodes;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.PartialEffects;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.outbox.MemoryOutbox;
import dev.gramme.protocol.outbox.Outbox;
import dev.gramme.protocol.replica.StoreBrokenException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SweepTest {
    private static final Key STATUS = TransactionStatus.keyOf(Bytes.utf8("queued"));

    @Test
    void an_open_transaction_without_locks_is_left_alone_until_the_default_deadline() {
        VersionSet open = Register.proposed(
                Ballot.NONE,
                new Version(
                        new Dot(7, 1),
                        1,
                        TransactionStatus.open(Bytes.utf8("digest")).encode(0, 0)),
                Bytes.EMPTY,
                null,
                Bytes.EMPTY);
        Sweep sweep = new Sweep((partition, key) -> open);
        sweep.entriesFor(new Mutation.SetState(0, STATUS, open), () -> VersionSet.EMPTY, new WriteId(1), at(0));
        List<Key> overdue = new ArrayList<>();

        sweep.tick(at(4_800), (key, lock) -> overdue.add(key));
        assertThat(overdue).isEmpty();

        sweep.tick(at(5_000), (key, lock) -> overdue.add(key));
        assertThat(overdue).containsExactly(STATUS);
    }

    @Test
    void the_lock_of_a_large_value_is_reported_each_second_but_read_seldom() {
        Key key = Key.of("files", "large");
        Dot dot = new Dot(7, 1);
        VersionSet locked = Register.proposed(
                Ballot.NONE,
                new Version(dot, 1, Content.value(Bytes.of(new byte[1 << 20]), "")),
                Bytes.EMPTY,
                new KeyLock(STATUS.name(), dot, dot),
                Bytes.EMPTY);
        AtomicInteger reads = new AtomicInteger();
        Sweep sweep = new Sweep((partition, read) -> {
            reads.incrementAndGet();
            return locked;
        });
        sweep.entriesFor(new Mutation.SetState(0, key, locked), () -> VersionSet.EMPTY, new WriteId(1), at(0));

        List<Key> overdue = new ArrayList<>();
        for (int second = 2; second < 42; second++) {
            sweep.tick(at(second * 1_000L), (found, lock) -> overdue.add(found));
        }
        assertThat(overdue).hasSize(40);
        assertThat(reads).hasValue(1);
    }

    @Test
    void a_lock_found_after_a_restart_stays_watched_while_its_key_is_unreadable() {
        Key key = Key.of("bank", "ann");
        Dot dot = new Dot(7, 1);
        AtomicInteger reads = new AtomicInteger();
        Sweep sweep = new Sweep((partition, read) -> {
            if (reads.incrementAndGet() == 1) {
                throw new StoreBrokenException("broken by the test");
            }
            return Register.proposed(
                    Ballot.NONE,
                    new Version(dot, 1, Content.delete()),
                    Bytes.EMPTY,
                    new KeyLock(STATUS.name(), dot, dot),
                    Bytes.EMPTY);
        });
        sweep.found(
                0,
                new Key(
                        Catalogue.TRANSACTIONS,
                        FieldCodec.writeKey(new ByteWriter(64), key).toBytes()),
                at(0));
        List<Key> overdue = new ArrayList<>();

        sweep.tick(at(2_000), (found, lock) -> overdue.add(found));
        assertThat(sweep.mayKnowDecision()).isTrue();
        sweep.tick(at(3_000), (found, lock) -> overdue.add(found));
        assertThat(overdue).containsExactly(key);
    }

    @Test
    void an_abandoned_lock_beyond_the_limit_is_reported_once_another_lock_is_released() {
        Dot dot = new Dot(7, 1);
        Version version = new Version(dot, 1, Content.delete());
        KeyLock lock = new KeyLock(STATUS.name(), dot, dot);
        VersionSet locked = Register.proposed(Ballot.NONE, version, Bytes.EMPTY, lock, Bytes.EMPTY);
        VersionSet released = Register.proposed(Ballot.NONE, version, Bytes.EMPTY, null, Bytes.EMPTY);
        Sweep sweep = new Sweep((partition, key) -> locked);
        MemoryOutbox notes = new MemoryOutbox();
        Outbox outbox = new Outbox(notes, (partition, key) -> locked, LoopPartitions.ALL, 1);
        outbox.addUrgent(sweep);
        BiConsumer<Key, VersionSet> write = (key, state) -> notes.apply(
                sweep.entriesFor(new Mutation.SetState(0, key, state), () -> locked, new WriteId(1), at(0)));
        // The scan that follows the start ends here, so only the overflow can cause another one.
        outbox.tick(at(0));
        IntStream.range(0, Sweep.MAX_WATCHED).forEach(i -> write.accept(Key.of("bank", "k" + i), locked));
        Key abandoned = Key.of("bank", "abandoned");
        write.accept(abandoned, locked);
        Set<Key> overdue = new HashSet<>();
        outbox.tick(at(2_000));
        sweep.tick(at(2_000), (key, found) -> overdue.add(key));
        assertThat(overdue.contains(abandoned)).isFalse();

        write.accept(Key.of("bank", "k0"), released);
        EventContext later = at(3_000);
        for (int page = 0; page < 1_000; page++) {
            outbox.tick(later);
        }
        sweep.tick(at(5_000), (key, found) -> overdue.add(key));

        assertThat(overdue.contains(abandoned)).isTrue();
    }

    private static EventContext at(long millis) {
        return new EventContext(FiveNodes.without(), new Now(millis * 1_000_000, millis), new PartialEffects() {});
    }
}

package dev.gramme.protocol.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.LoopPartitions;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.coordinator.FiveNodes;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Knobs;
import dev.gramme.protocol.core.PartialEffects;
import dev.gramme.protocol.core.UnreadableException;
import dev.gramme.protocol.core.background.BackgroundBudget;
import dev.gramme.testing.generators.TestBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class OutboxScannerTest {
    private static final int ENTRIES = OutboxScanner.PAGE.usual() + 1;

    private final TreeSet<Key> stored = new TreeSet<>();
    private boolean isUnreadable;
    private long millis;

    private final OutboxStore store = new OutboxStore() {
        @Override
        public boolean hasAny(int partition) {
            return partition == 3;
        }

        @Override
        public VersionSet read(int partition, Key entry) {
            return EntryState.absent(5).toVersionSet();
        }

        @Override
        public List<Key> list(int partition, @Nullable Key after, int limit) {
            if (isUnreadable) {
                throw new UnreadableException("broken by the test");
            }
            return (after == null ? stored : stored.tailSet(after, false))
                    .stream().limit(limit).toList();
        }

        @Override
        public long count() {
            return stored.size();
        }

        @Override
        public boolean takeLoss() {
            return false;
        }
    };

    private final OutboxScanner scanner = new OutboxScanner(store, LoopPartitions.ALL, 8);

    @Test
    void a_closed_budget_delays_only_its_own_consumer() {
        TestBudget budget = new TestBudget();
        budget.open = false;
        DeliveryQueue throttled = consumer("a", ENTRIES, budget);
        DeliveryQueue urgent = consumer("b", ENTRIES, null);
        tick(3);
        assertThat(drain(urgent)).hasSize(ENTRIES);
        assertThat(drain(throttled)).isEmpty();

        budget.open = true;
        tick(3);
        assertThat(drain(throttled)).hasSize(ENTRIES);
    }

    @Test
    void long_keys_fill_the_memory_of_only_their_own_consumer() {
        DeliveryQueue full = consumer("a", 0, null);
        IntStream.range(0, 3_000).forEach(i -> stored.add(Key.of("a", i + "k".repeat(1_000))));
        DeliveryQueue other = consumer("b", ENTRIES, null);
        tick(30);
        assertThat(drain(full)).hasSizeBetween(2_000, 2_100 + OutboxScanner.PAGE.usual());
        assertThat(drain(other)).hasSize(ENTRIES);
    }

    @Test
    void an_unreadable_partition_is_scanned_again() {
        DeliveryQueue queue = consumer("a", 1, null);
        isUnreadable = true;
        tick(1);
        isUnreadable = false;
        tick(10);
        assertThat(drain(queue)).hasSize(1);
    }

    @Test
    void failing_deliveries_back_off_until_the_cluster_changes() {
        DeliveryQueue queue = consumer("a", 1, null);
        List<Long> attemptSeconds = new ArrayList<>();
        while (millis < 12_500) {
            tick(1);
            for (PendingUpdate update : drain(queue)) {
                attemptSeconds.add(millis / 1_000);
                queue.putOff(update, true);
            }
            if (millis == 11_500) {
                queue.clusterChanged();
            }
        }
        assertThat(attemptSeconds).containsExactly(0L, 1L, 3L, 7L, 11L, 12L);
    }

    private DeliveryQueue consumer(String bucket, int entries, @Nullable BackgroundBudget budget) {
        IntStream.range(0, entries).forEach(i -> stored.add(Key.of(bucket, "k" + i)));
        DeliveryQueue queue = new DeliveryQueue(store, entry -> entry.bucket().equals(bucket), Knobs.USUAL);
        queue.clusterChanged();
        scanner.add(queue, budget);
        return queue;
    }

    private void tick(int times) {
        for (int i = 0; i < times; i++) {
            millis += 100;
            scanner.tick(new EventContext(
                    FiveNodes.without(), new Now(millis * 1_000_000, millis), new PartialEffects() {}));
        }
    }

    private static List<PendingUpdate> drain(DeliveryQueue queue) {
        return Stream.generate(queue::next).takeWhile(Objects::nonNull).toList();
    }
}

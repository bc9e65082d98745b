package dev.gramme.storage.partition.names;

import static dev.gramme.storage.partition.names.StoredQueue.NOW;
import static dev.gramme.storage.partition.names.StoredQueue.VALUE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.FullName;
import dev.gramme.model.version.Content;
import dev.gramme.storage.partition.names.StoredQueue.Shape;
import java.io.IOException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Counts the stored entries that it takes to find the first item behind deleted ones. */
@Tag("slow")
class QueueHeadTest {
    private static final int DELETED = Integer.getInteger("queue.deleted", 30_000);
    /** More than one page looks at. */
    private static final int MANY = 4_000;
    /** The item itself, and the next one, which shows that the listing continues. */
    private static final int COST_WITHOUT_DELETES = 2;

    private static final int MAX_COST = 3 * COST_WITHOUT_DELETES;

    @TempDir
    private Path directory;

    @Test
    void the_head_of_a_long_queue_is_cheap_and_a_restart_needs_no_walk() throws IOException {
        try (StoredQueue queue = new StoredQueue(directory, Shape.RECORDS)) {
            queue.write(DELETED, DELETED + 2, VALUE);
            assertThat(queue.costOfHead(DELETED)).isEqualTo(COST_WITHOUT_DELETES);
            queue.write(0, DELETED, Content.delete());
            queue.flush();
            queue.merge();
            queue.restart();

            long first = queue.costOfHead(DELETED);
            long later = queue.costOfHead(DELETED);

            System.out.printf("behind %d tombstones: %d entries after a restart, then %d%n", DELETED, first, later);
            assertThat(first).isLessThan(DELETED / 100);
            assertThat(later).isLessThanOrEqualTo(MAX_COST);
        }
    }

    @ParameterizedTest
    @EnumSource
    void the_first_page_jumps_over_the_tombstones_of_sstables_but_not_over_values_between_them(Shape shape) {
        try (StoredQueue queue = new StoredQueue(directory, shape)) {
            queue.write(1_000, 1_001, VALUE);
            queue.write(2_000, 2_001, VALUE);
            queue.write(MANY, MANY + 1, VALUE);
            queue.flush();
            queue.write(0, 2_000, Content.delete());
            queue.write(2_001, MANY, Content.delete());
            queue.flush();
            queue.write(3_000, 3_001, VALUE);

            assertThat(queue.costOfHead(2_000, 3_000, MANY)).isLessThan(MANY / 10);
        }
    }

    @ParameterizedTest
    @EnumSource
    void a_running_queue_pays_for_each_delete_once(Shape shape) {
        try (StoredQueue queue = new StoredQueue(directory, shape)) {
            queue.write(0, MANY + 50, VALUE);
            queue.flush();
            // With keys and records, a page reads ahead in both sections.
            long withoutDeletes = queue.costOfHead(0);
            queue.write(0, MANY, Content.delete());
            queue.costOfHead(MANY);

            for (int head = MANY; head < MANY + 40; head++) {
                assertThat(queue.costOfHead(head)).isLessThanOrEqualTo(3 * withoutDeletes);
                queue.write(head, head + 1, Content.delete());
                queue.write(head + 50, head + 51, VALUE);
                if (head == MANY + 20) {
                    queue.flush();
                }
            }
        }
    }

    @Test
    void an_empty_queue_is_cheap_to_poll_behind_purged_items_and_shows_one_that_returns() {
        try (StoredQueue queue = new StoredQueue(directory, Shape.RECORDS)) {
            queue.write(0, MANY, VALUE);
            queue.flush();
            queue.purge(0, MANY);
            queue.flush();
            queue.costOfHead();
            assertThat(queue.costOfHead()).isLessThanOrEqualTo(MAX_COST);

            queue.write(2_000, 2_001, VALUE);

            assertThat(queue.costOfHead(2_000)).isLessThanOrEqualTo(MAX_COST);
        }
    }

    @Test
    void expired_values_are_skipped_until_the_clock_is_set_back() {
        try (StoredQueue queue = new StoredQueue(directory, Shape.KEYS)) {
            queue.write(0, 500, VALUE.withExpiry(NOW));
            queue.write(500, 502, VALUE);
            queue.costOfHead(500);

            assertThat(queue.costOfHead(500)).isLessThanOrEqualTo(MAX_COST);
            assertThat(queue.list(queue.range(), 1, NOW - 5_000)).containsExactly(queue.name(0));
        }
    }

    @ParameterizedTest
    @EnumSource
    void listings_match_a_model_while_ranges_are_written_deleted_and_purged(Shape shape) throws IOException {
        Random random = new Random(shape.ordinal());
        BitSet live = new BitSet();
        try (StoredQueue queue = new StoredQueue(directory, shape)) {
            for (int step = 0; step < 150; step++) {
                change(queue, live, random);
                for (int after : new int[] {random.nextInt(1_000), random.nextInt(1_000), 0}) {
                    int limit = 1 + random.nextInt(30);
                    assertThat(queue.list(queue.range().behind(queue.name(after)), limit, NOW))
                            .as("step %d, behind %d", step, after)
                            .isEqualTo(live.stream()
                                    .filter(number -> number > after)
                                    .limit(limit)
                                    .mapToObj(queue::name)
                                    .toList());
                }
            }
        }
    }

    private static void change(StoredQueue queue, BitSet live, Random random) throws IOException {
        int from = random.nextInt(1_000);
        boolean isPut = random.nextInt(3) > 0;
        int to = from + 1 + random.nextInt(isPut ? 3 : 400);
        live.set(from, to, isPut);
        if (isPut) {
            queue.write(from, to, random.nextBoolean() ? VALUE : VALUE.withExpiry(NOW + 1));
        } else if (random.nextInt(4) == 0) {
            queue.purge(from, to);
        } else {
            queue.write(from, to, random.nextInt(4) == 0 ? VALUE.withExpiry(NOW) : Content.delete());
        }
        if (random.nextInt(10) == 0) {
            queue.flush();
        } else if (random.nextInt(50) == 0) {
            queue.merge();
            queue.restart();
        }
    }

    @Test
    void concurrent_pages_and_flushes_neither_hide_a_value_nor_uncover_a_deleted_one() throws Exception {
        try (StoredQueue queue = new StoredQueue(directory, Shape.RECORDS);
                ExecutorService writer = Executors.newSingleThreadExecutor()) {
            queue.write(0, 200, Content.delete());
            queue.write(0, 1, VALUE);
            AtomicInteger head = new AtomicInteger();
            Future<?> writes = writer.submit(() -> {
                for (int next = 1; next < 200; next++) {
                    queue.write(next, next + 1, VALUE);
                    queue.write(next - 1, next, Content.delete());
                    head.set(next);
                    queue.costOfHead(next);
                    if (next % 10 == 0) {
                        queue.flush();
                    }
                }
            });
            while (!writes.isDone()) {
                FullName lowest = queue.name(head.get());
                assertThat(queue.list(queue.range(), 10, NOW)).allMatch(name -> name.compareTo(lowest) >= 0);
            }
            writes.get();
        }
    }
}

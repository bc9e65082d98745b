package dev.gramme.storage.log;

import static dev.gramme.storage.Fixture.set;
import static dev.gramme.storage.Fixture.state;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateDeltas;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.storage.Fixture;
import dev.gramme.storage.directory.Disk;
import dev.gramme.storage.directory.LogEndMarker;
import dev.gramme.storage.directory.LogSalt;
import dev.gramme.storage.file.MemtableEntry;
import dev.gramme.storage.file.UnavailableFiles;
import dev.gramme.storage.settings.Durability;
import dev.gramme.storage.settings.StorageMemory;
import dev.gramme.storage.settings.StorageSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The queue in front of the log. */
class CommitLogTest {
    private static final LogSalt SALT = new LogSalt(42, "secret");

    @TempDir
    private Path directory;

    private final CountingDisk disk = new CountingDisk();
    private StorageSettings settings;

    @BeforeEach
    void emptyLog() throws IOException {
        Files.createDirectories(directory.resolve("log"));
        LogEndMarker.create(directory);
        settings = withQueue(1 << 20);
    }

    private StorageSettings withQueue(long queuedBytes) {
        StorageMemory memory = new StorageMemory(0, 0, 1, queuedBytes);
        return new StorageSettings(
                directory,
                Fixture.OTHER,
                "test",
                Fixture.PARTITIONS,
                3,
                Durability.SYNC,
                20,
                2,
                memory,
                8 << 20,
                100,
                0);
    }

    private CommitLog open(StorageSettings with) throws IOException {
        return open(with, () -> null);
    }

    private CommitLog open(StorageSettings with, Supplier<LogPause> pause) throws IOException {
        LogRecovery.Result found = recover(new ArrayList<>());
        LogWriter writer = new LogWriter(
                disk,
                directory.resolve("log"),
                with,
                SALT,
                LogEndMarker.read(directory),
                new UnavailableFiles(),
                found);
        return new CommitLog(writer, with, pause, () -> {});
    }

    private LogRecovery.Result recover(List<Mutation> into) throws IOException {
        return new LogRecovery(
                        Disk.REAL,
                        directory.resolve("log"),
                        SALT,
                        Fixture.PARTITIONS,
                        LogEndMarker.read(directory),
                        new CollectingReplay(into))
                .recover(1);
    }

    private static Mutation mutation(int number, int valueBytes) {
        return set(number, state(1, "x".repeat(valueBytes)));
    }

    @Test
    void the_queue_is_bounded_by_bytes_but_takes_one_mutation_of_any_size() throws IOException {
        CommitLog queue = open(withQueue(1_000));
        assertThat(queue.append(LogEntry.of(List.of(mutation(1, 2_000))), outcome -> {}))
                .isTrue();
        assertThat(queue.append(LogEntry.of(List.of(mutation(2, 10))), outcome -> {}))
                .isFalse();
        assertThat(queue.queuedMutations()).isEqualTo(1);
    }

    @Test
    void the_wait_of_a_write_is_counted_for_the_reason_of_the_pause() throws IOException {
        AtomicInteger asked = new AtomicInteger();
        try (CommitLog log = open(withQueue(1_000), () -> asked.incrementAndGet() < 4 ? LogPause.COPY : null)) {
            CompletableFuture<PersistCallback.Outcome> outcome = new CompletableFuture<>();
            log.start();
            log.append(LogEntry.of(List.of(mutation(1, 10))), outcome::complete);

            assertThat(Fixture.await(outcome)).isEqualTo(PersistCallback.Outcome.DURABLE);
            assertThat(log.pausedNanos(LogPause.COPY)).isPositive();
            assertThat(log.pausedNanos(LogPause.MEMTABLES)).isZero();
        }
    }

    @Test
    void a_reason_that_takes_a_second_of_a_minute_is_reported_once_in_that_minute() {
        List<String> lines = new ArrayList<>();
        LogPauses pauses = new LogPauses(0, lines::add);
        for (int second = 0; second < 120; second++) {
            long nanos = TimeUnit.SECONDS.toNanos(second);
            pauses.add(LogPause.MERGES, nanos, nanos + TimeUnit.MILLISECONDS.toNanos(100));
            pauses.add(LogPause.COPY, nanos, nanos + TimeUnit.MILLISECONDS.toNanos(10));
        }

        assertThat(lines).hasSize(2).allMatch(line -> line.contains("merges have fallen behind"));
    }

    @Test
    void large_mutations_leave_room_for_small_ones() throws IOException {
        CommitLog queue = open(withQueue(1_000_000));
        queue.append(LogEntry.of(List.of(mutation(1, 1_000_000))), outcome -> {});
        assertThat(queue.append(LogEntry.of(List.of(mutation(2, 20_000))), outcome -> {}))
                .isFalse();
        assertThat(queue.append(LogEntry.of(List.of(mutation(3, 2_000))), outcome -> {}))
                .isTrue();
    }

    @Test
    void mutations_of_all_sizes_are_read_as_they_were_queued() throws IOException {
        List<Mutation> queued = new ArrayList<>();
        for (int number = 0; number < 8; number++) {
            queued.add(mutation(number, (number % 3) * 5_000));
        }
        try (CommitLog queue = open(settings)) {
            queued.forEach(each -> assertThat(queue.append(LogEntry.of(List.of(each)), outcome -> {}))
                    .isTrue());
            queue.start();
        }
        List<Mutation> found = new ArrayList<>();
        assertThat(recover(found).damage()).isEmpty();
        assertThat(found).isEqualTo(queued);
    }

    @Test
    void the_log_counts_as_stalled_while_an_entry_waits_even_without_an_fsync_in_progress() throws IOException {
        CommitLog queue = open(settings);
        assertThat(queue.stalledNanos()).isZero();
        queue.append(LogEntry.of(List.of(mutation(1, 10))), outcome -> {});
        assertThat(queue.stalledNanos()).isPositive();
        queue.start();
        queue.close();
        assertThat(queue.stalledNanos()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"SYNC, false, 1", "INTERVAL, false, 0", "INTERVAL, true, 1"})
    void an_entry_is_fsynced_before_its_acknowledgement_if_the_durability_or_a_promise_needs_that(
            Durability durability, boolean isPromise, int fsyncs) throws IOException {
        try (CommitLog log = open(settings.withDurability(durability, 3_600_000))) {
            log.start();
            Fixture.await(append(log, mutation(1, 10)));
            int before = disk.fsynced;
            CompletableFuture<Integer> atAcknowledgement = new CompletableFuture<>();

            log.append(
                    LogEntry.of(List.of(isPromise ? new Mutation.PromiseFence(1, PurgeFence.of(9)) : mutation(2, 10))),
                    outcome -> atAcknowledgement.complete(disk.fsynced));

            assertThat(Fixture.await(atAcknowledgement) - before).isEqualTo(fsyncs);
        }
    }

    @Test
    void an_fsync_covers_all_earlier_entries_even_if_the_log_is_paused() throws Exception {
        try (CommitLog log = open(settings.withDurability(Durability.INTERVAL, 3_600_000), () -> LogPause.COPY)) {
            log.start();
            append(log, mutation(1, 10));
            log.fsync();
            int before = disk.fsynced;
            CompletableFuture<PersistCallback.Outcome> outcome = append(log, mutation(2, 10));

            log.fsync();

            assertThat(outcome).isCompletedWithValue(PersistCallback.Outcome.DURABLE);
            assertThat(disk.fsynced).isEqualTo(before + 1);
        }
    }

    @Test
    void a_state_is_logged_whole_if_the_full_queue_has_refused_the_base_of_its_delta() throws IOException {
        Version large = state(1, Fixture.noise(1, 20_000)).siblings().getFirst();
        VersionSet base = Register.proposed(new Ballot(1, 7, 1), large, Bytes.EMPTY, null, Bytes.EMPTY);
        VersionSet next = Register.promising(base, new Ballot(2, 7, 0));
        try (CommitLog log = open(withQueue(1_000))) {
            CompletableFuture<PersistCallback.Outcome> first = append(log, mutation(1, 10));
            assertThat(log.append(LogEntry.of(List.of(set(2, base))), outcome -> {}))
                    .isFalse();
            log.start();
            Fixture.await(first);

            append(log, new Mutation.SetState(2, Fixture.key(2), next, StateDeltas.between(base, next)));
        }

        List<Mutation> found = new ArrayList<>();
        recover(found);
        assertThat(found).containsExactly(mutation(1, 10), set(2, next));
    }

    /** They may hold deltas against the states of the refused group. */
    @Test
    void entries_that_wait_behind_a_group_without_room_are_refused_with_it() throws IOException {
        try (CommitLog log = open(withQueue(16 << 20))) {
            disk.full = true;
            CompletableFuture<Integer> stillQueued = new CompletableFuture<>();
            log.append(
                    LogEntry.of(List.of(mutation(1, 4 << 20))), outcome -> stillQueued.complete(log.queuedMutations()));
            CompletableFuture<PersistCallback.Outcome> behind = append(log, mutation(2, 10));

            log.start();

            assertThat(Fixture.await(stillQueued)).isZero();
            assertThat(Fixture.await(behind)).isEqualTo(PersistCallback.Outcome.FULL);
        }
    }

    @Test
    void a_closed_log_takes_no_entry_that_it_would_never_answer() throws IOException {
        CommitLog log = open(settings);
        log.start();
        log.close();

        assertThat(log.append(LogEntry.of(List.of(mutation(1, 10))), outcome -> {}))
                .isFalse();
    }

    @Test
    void a_queue_that_exceeds_one_group_is_logged_once() throws IOException {
        List<Mutation> queued = List.of(mutation(1, 4 << 20), mutation(2, 10));
        try (CommitLog log = open(withQueue(16 << 20))) {
            queued.forEach(each -> append(log, each));
            log.start();
        }

        List<Mutation> found = new ArrayList<>();
        assertThat(recover(found).mutations()).isEqualTo(2);
        assertThat(found.getLast()).isEqualTo(queued.getLast());
    }

    @Test
    void a_log_whose_thread_has_failed_refuses_what_is_queued_and_takes_no_more() throws IOException {
        try (CommitLog log = open(settings, () -> {
            throw new IllegalStateException("broken by the test");
        })) {
            CompletableFuture<PersistCallback.Outcome> queued = append(log, mutation(1, 10));

            log.start();

            assertThat(Fixture.await(queued)).isEqualTo(PersistCallback.Outcome.BROKEN);
            assertThat(log.append(LogEntry.of(List.of(mutation(2, 10))), outcome -> {}))
                    .isFalse();
        }
    }

    /** A checkpoint deletes the older segments, so they must hold nothing that is written later. */
    @Test
    void entries_after_a_roll_go_to_the_segment_that_it_names() throws Exception {
        try (CommitLog log = open(settings)) {
            log.start();
            Fixture.await(append(log, mutation(1, 10)));

            assertThat(log.roll()).isEqualTo(2);
            append(log, mutation(2, 10));
        }

        assertThat(recover(new ArrayList<>()).segments())
                .map(LogRecovery.Segment::number)
                .containsExactly(1L, 2L);
    }

    @Test
    void a_delta_is_not_logged_if_the_disk_refuses_its_base_while_it_is_being_encoded() throws IOException {
        Version large = state(1, Fixture.noise(1, 20_000)).siblings().getFirst();
        VersionSet base = Register.proposed(new Ballot(1, 7, 1), large, Bytes.EMPTY, null, Bytes.EMPTY);
        VersionSet next = Register.promising(base, new Ballot(2, 7, 0));
        LogEntry delta =
                LogEntry.of(List.of(new Mutation.SetState(2, Fixture.key(2), next, StateDeltas.between(base, next))));
        try (CommitLog log = open(settings)) {
            CompletableFuture<PersistCallback.Outcome> ofBase = append(log, set(2, base));
            // Only the encoder iterates over the states.
            List<MemtableEntry> states = new ArrayList<>(delta.states()) {
                @Override
                public Iterator<MemtableEntry> iterator() {
                    disk.full = true;
                    log.start();
                    assertThat(Fixture.await(ofBase)).isEqualTo(PersistCallback.Outcome.FULL);
                    disk.full = false;
                    awaitRoom(log);
                    return super.iterator();
                }
            };

            if (!log.append(new LogEntry(delta.mutations(), states), outcome -> {})) {
                log.append(delta, outcome -> {});
            }
        }

        List<Mutation> found = new ArrayList<>();
        recover(found);
        assertThat(found).endsWith(set(2, next));
    }

    private static void awaitRoom(CommitLog log) {
        Awaitility.await()
                .pollInterval(Duration.ofMillis(5))
                .until(() -> Fixture.await(append(log, mutation(1, 10))) == PersistCallback.Outcome.DURABLE);
    }

    private static CompletableFuture<PersistCallback.Outcome> append(CommitLog log, Mutation mutation) {
        CompletableFuture<PersistCallback.Outcome> outcome = new CompletableFuture<>();
        assertThat(log.append(LogEntry.of(List.of(mutation)), outcome::complete))
                .isTrue();
        return outcome;
    }
}

package dev.gramme.storage.log;

import static dev.gramme.storage.Fixture.set;
import static dev.gramme.storage.Fixture.state;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.storage.Fixture;
import dev.gramme.storage.directory.Disk;
import dev.gramme.storage.directory.LogEndMarker;
import dev.gramme.storage.directory.LogSalt;
import dev.gramme.storage.file.UnavailableFiles;
import dev.gramme.storage.settings.Durability;
import dev.gramme.storage.settings.StorageMemory;
import dev.gramme.storage.settings.StorageSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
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
    void the_queue_is_full_at_its_limit_of_mutations() throws IOException {
        CommitLog queue = open(settings);
        for (int i = 0; i < settings.maxQueuedMutations(); i++) {
            assertThat(queue.isQueueFull()).isFalse();
            append(queue, mutation(1, 10));
        }
        assertThat(queue.isQueueFull()).isTrue();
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
        append(queue, mutation(1, 1_000_000));
        assertThat(queue.takesLargeValues()).isFalse();
        assertThat(queue.isQueueFull()).isFalse();
        append(queue, mutation(2, 125_000));
        assertThat(queue.isQueueFull()).isTrue();
    }

    @Test
    void mutations_of_all_sizes_are_read_as_they_were_queued() throws IOException {
        List<Mutation> queued = new ArrayList<>();
        for (int number = 0; number < 8; number++) {
            queued.add(mutation(number, (number % 3) * 5_000));
        }
        try (CommitLog queue = open(settings)) {
            queued.forEach(each -> append(queue, each));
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
    void entries_without_room_wait_and_are_then_written_once_and_in_order() throws IOException {
        List<Mutation> queued = List.of(mutation(1, 4 << 20), mutation(2, 10));
        try (CommitLog log = open(withQueue(16 << 20))) {
            disk.full = true;
            CompletableFuture<PersistCallback.Outcome> first = append(log, queued.getFirst());
            append(log, queued.getLast());
            log.start();

            assertThat(log.fsync()).isFalse();
            assertThat(first).isNotDone();
            assertThat(log.stalledNanos()).as("a full disk is not a slow one").isZero();
            disk.full = false;
            assertThat(Fixture.await(first)).isEqualTo(PersistCallback.Outcome.DURABLE);
        }

        List<Mutation> found = new ArrayList<>();
        recover(found);
        assertThat(found).isEqualTo(queued);
    }

    @Test
    void a_closed_log_takes_no_entry_that_it_would_never_answer() throws IOException {
        CommitLog log = open(settings);
        log.start();
        log.close();

        assertThat(append(log, mutation(1, 10))).isCompletedWithValue(PersistCallback.Outcome.BROKEN);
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
            assertThat(append(log, mutation(2, 10))).isCompletedWithValue(PersistCallback.Outcome.BROKEN);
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

    /** The checkpoint carries the drop out, and a received file then relies on a log without it. */
    @Test
    void an_entry_is_not_copied_into_a_later_segment_than_its_own() throws Exception {
        LogEntry quarantine = LogEntry.of(
                List.of(new Mutation.PromiseFence(1, PurgeFence.of(5)), new Mutation.QuarantinePartition(1)));
        try (CommitLog log = open(settings)) {
            log.start();
            CompletableFuture<PersistCallback.Outcome> outcome = new CompletableFuture<>();
            log.beginApplying(quarantine);
            log.append(quarantine, outcome::complete);
            Fixture.await(outcome);

            log.roll();
            assertThat(log.fsync()).isTrue();
            log.endApplying(quarantine);
        }

        List<Mutation> found = new ArrayList<>();
        recover(found);
        assertThat(found).isEqualTo(quarantine.mutations());
    }

    @Test
    void repeated_changes_end_with_the_whole_entry_that_their_partition_is_applying() throws IOException {
        Mutation applied = set(1, state(2, "new"));
        Mutation notYetApplied = set(9, state(2, "new"));
        Mutation replaced = set(9, state(1, "old"));
        try (CommitLog log = open(settings)) {
            log.beginApplying(LogEntry.of(List.of(applied, notYetApplied)));
            log.beginApplying(LogEntry.of(List.of(mutation(2, 10), mutation(10, 10))));
            log.appendAgain(applied.partition(), List.of(applied, replaced));
            log.start();
        }

        List<Mutation> found = new ArrayList<>();
        recover(found);
        assertThat(found).containsExactly(applied, replaced, applied, notYetApplied);
    }

    private static CompletableFuture<PersistCallback.Outcome> append(CommitLog log, Mutation mutation) {
        CompletableFuture<PersistCallback.Outcome> outcome = new CompletableFuture<>();
        log.append(LogEntry.of(List.of(mutation)), outcome::complete);
        return outcome;
    }
}

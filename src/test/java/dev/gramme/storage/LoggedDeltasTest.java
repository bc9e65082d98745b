package dev.gramme.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.gramme.model.document.GrowingDocument;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.ReplacedWrite;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.codec.StateDeltas;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.message.KeyDigest;
import dev.gramme.storage.directory.DataDirectoryException;
import dev.gramme.storage.directory.FaultyDisk;
import dev.gramme.storage.log.LogEntry;
import dev.gramme.storage.log.PersistCallback.Outcome;
import dev.gramme.storage.partition.files.PartitionQuarantine;
import dev.gramme.testing.Allocations;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Votes on a large strong key or changes of a document, and what a start after a crash makes of their deltas. */
@ParameterizedClass
@ValueSource(booleans = {false, true})
class LoggedDeltasTest {
    private static final int PARTITION = 1;
    private static final Key KEY = Fixture.key(PARTITION);
    private static final long WRITE_MILLIS = 1_800_000_000_000L;
    private static final Version VALUE = Fixture.state(new Dot(1, 1), Fixture.randomBytes(new Random(1), 20_000))
            .siblings()
            .getFirst();

    private final FaultyDisk disk = new FaultyDisk();

    @TempDir
    private Path directory;

    @Parameter
    private boolean isDocument;

    private NodeStorage storage;

    @BeforeEach
    void storeFirstState() {
        Fixture.createComplete(directory);
        open();
        assertEquals(Outcome.DURABLE, Fixture.persistNow(storage, new Mutation.SetState(PARTITION, KEY, state(1))));
    }

    @AfterEach
    void stop() {
        storage.close();
    }

    private void open() {
        storage = NodeStorage.open(Fixture.segments(Fixture.settings(directory), 1 << 20, 1 << 20), disk);
    }

    private VersionSet state(int step) {
        if (isDocument) {
            return step == 0 ? VersionSet.EMPTY : GrowingDocument.next(state(step - 1), step, WRITE_MILLIS);
        }
        return state(step, VALUE);
    }

    private static VersionSet state(int step, Version value) {
        return Register.proposed(
                new Ballot(HybridLogicalClock.firstOf(WRITE_MILLIS), 7, step), value, Bytes.EMPTY, null, Bytes.EMPTY);
    }

    private Mutation vote(int step) {
        return new Mutation.SetState(PARTITION, KEY, state(step), StateDeltas.between(state(step - 1), state(step)));
    }

    /** Skips the memtable and its check of the base. */
    private void logOnly(Mutation mutation) {
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        storage.engine.log.append(LogEntry.of(List.of(mutation)), outcome::complete);
        assertEquals(Outcome.DURABLE, Fixture.await(outcome));
    }

    private void recovers(VersionSet expected, Integer... incomplete) {
        storage.crash();
        open();
        assertEquals(expected, storage.store().read(PARTITION, KEY));
        assertThat(Fixture.incomplete(storage)).containsExactly(incomplete);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void votes_log_no_value_and_survive_crashes(boolean isBaseInFile) {
        if (isBaseInFile) {
            storage.checkpoint();
        }
        long before = storage.status().logBytes();
        Fixture.persistNow(storage, vote(2), new Mutation.DropPendingUpdate(PARTITION, KEY));
        Fixture.persistNow(storage, vote(3));
        assertThat(storage.status().logBytes() - before).isLessThan(1_000);
        recovers(state(3));
        Fixture.persistNow(storage, vote(4));
        recovers(state(4));
    }

    @Test
    void a_delta_that_adds_no_version_is_the_base_of_the_next_one() {
        assumeTrue(isDocument);
        Version first = state(1).siblings().getFirst();
        VersionSet hedged = state(1).rememberingResent(List.of(new ReplacedWrite(7, first.time(), first.dot(), 0)));
        VersionSet next = GrowingDocument.next(hedged, 2, WRITE_MILLIS);
        long before = storage.status().logBytes();
        Fixture.persistNow(
                storage, new Mutation.SetState(PARTITION, KEY, hedged, StateDeltas.ofVersions(state(1), hedged)));
        Fixture.persistNow(storage, new Mutation.SetState(PARTITION, KEY, next, StateDeltas.ofVersions(hedged, next)));
        assertThat(storage.status().logBytes() - before).as("two deltas").isLessThan(1_000);
        recovers(next);
    }

    @Test
    void a_file_that_is_ahead_of_the_log_stays_as_it_is() {
        Fixture.persistNow(storage, vote(2), vote(3));
        storage.checkpoint();
        logOnly(vote(2));
        recovers(state(3));
        assertThat(Register.of(state(3)).promised())
                .as("version 0.7 goes by the ballots alone")
                .isGreaterThan(StateDeltas.between(state(1), state(2)).promised());
    }

    @Test
    void a_key_that_the_file_has_purged_since_is_no_loss() {
        Fixture.persistNow(storage, vote(2));
        PurgeFence fence = PurgeFence.NONE.next(WRITE_MILLIS, 0);
        Fixture.persistNow(
                storage, new Mutation.Purge(PARTITION, fence, List.of(new KeyDigest(KEY, StateDigest.of(state(2))))));
        storage.checkpoint();
        logOnly(vote(2));
        recovers(VersionSet.EMPTY);
    }

    @Test
    void a_key_that_was_purged_and_written_again_is_no_loss() {
        PurgeFence fence = PurgeFence.NONE.next(WRITE_MILLIS, 0);
        Version later = new Version(new Dot(2, 1), HybridLogicalClock.firstOf(fence.millis()), VALUE.content());
        VersionSet again = VersionSet.EMPTY.put(CausalContext.EMPTY, later);
        Fixture.persistNow(
                storage, new Mutation.Purge(PARTITION, fence, List.of(new KeyDigest(KEY, StateDigest.of(state(1))))));
        Fixture.persistNow(storage, new Mutation.SetState(PARTITION, KEY, again));
        storage.checkpoint();
        logOnly(vote(2));
        recovers(again);
    }

    @Test
    void a_purge_of_other_keys_does_not_excuse_a_missing_base() {
        Fixture.persistNow(storage, new Mutation.Purge(PARTITION, PurgeFence.NONE.next(WRITE_MILLIS, 0), List.of()));
        storage.checkpoint();
        logOnly(vote(3));
        recovers(state(1), PARTITION);
    }

    @Test
    void a_purge_from_before_the_write_does_not_excuse_a_missing_key() {
        PurgeFence earlier = PurgeFence.NONE.next(WRITE_MILLIS - 60_000, 0);
        Fixture.persistNow(
                storage, new Mutation.Purge(PARTITION, earlier, List.of(new KeyDigest(KEY, StateDigest.of(state(1))))));
        storage.checkpoint();
        logOnly(vote(3));
        recovers(VersionSet.EMPTY, PARTITION);
    }

    @Test
    void other_changes_of_the_partition_do_not_hide_a_missing_base() {
        logOnly(vote(3));
        logOnly(new Mutation.DropPendingUpdate(PARTITION, KEY));
        logOnly(Fixture.set(PARTITION + Fixture.PARTITIONS, Fixture.state(2, "other")));
        recovers(state(1), PARTITION);
    }

    @Test
    void a_delta_without_its_base_makes_the_partition_incomplete() {
        logOnly(vote(3));
        recovers(state(1), PARTITION);
        assertThat(storage.status().damage()).singleElement().asString().contains("earlier state is lost");
    }

    @Test
    void a_later_whole_state_or_drop_makes_up_for_a_missing_base() {
        logOnly(vote(3));
        logOnly(new Mutation.SetState(PARTITION, KEY, state(3)));
        recovers(state(3));
        logOnly(vote(5));
        logOnly(new Mutation.DropPartition(PARTITION));
        recovers(VersionSet.EMPTY);
    }

    @Test
    void a_vote_is_logged_whole_if_its_base_has_just_been_quarantined() {
        Fixture.persistNow(storage, new Mutation.QuarantinePartition(PARTITION));
        Fixture.persistNow(storage, vote(2));
        recovers(state(2));
    }

    @Test
    void a_delta_follows_a_base_that_had_to_wait_for_room() {
        disk.free.set(0);
        Fixture.persistWaiting(storage, vote(2));
        Fixture.persistWaiting(storage, vote(3));
        disk.free.set(Long.MAX_VALUE);
        assertThat(Fixture.fsyncLog(storage)).isTrue();
        recovers(state(3));
    }

    @Test
    void a_base_in_a_destroyed_file_makes_the_partition_incomplete() throws IOException {
        storage.checkpoint();
        Fixture.persistNow(storage, vote(2));
        storage.crash();
        Files.write(storage.engine.stores.context().partitionFile(PARTITION), new byte[30_000]);
        open();
        assertEquals(VersionSet.EMPTY, storage.store().read(PARTITION, KEY));
        assertThat(Fixture.incomplete(storage)).containsExactly(PARTITION);
    }

    @Test
    void a_base_in_an_unavailable_file_stops_the_start_and_loses_nothing() {
        storage.checkpoint();
        Fixture.persistNow(storage, vote(2));
        storage.crash();
        String file = storage.engine
                .stores
                .context()
                .partitionFile(PARTITION)
                .getFileName()
                .toString();
        disk.opening = name -> name.equals(file) ? new AccessDeniedException(name) : null;
        assertThat(assertThrows(DataDirectoryException.class, this::open)).hasMessageContaining(file);
        disk.opening = name -> null;
        open();
        recovers(state(2));
    }

    @Test
    @Tag("slow")
    void the_start_does_not_wait_for_the_salvage_of_a_large_file_and_still_finds_intact_bases() throws IOException {
        Version other = Fixture.state(1, Fixture.noise(2, 20_000)).siblings().getFirst();
        Key intact = Fixture.key(PARTITION + Fixture.PARTITIONS);
        Fixture.persistNow(storage, new Mutation.SetState(PARTITION, intact, state(1, other)));
        for (int i = 2; i < 20; i++) {
            VersionSet large = Fixture.state(new Dot(1, i), Fixture.randomBytes(new Random(i), 1 << 20));
            Fixture.persistNow(storage, Fixture.set(PARTITION + i * Fixture.PARTITIONS, large));
        }
        storage.close();
        open();
        Fixture.mergeManually(storage);
        logOnly(vote(2));
        logOnly(new Mutation.SetState(
                PARTITION, intact, state(2, other), StateDeltas.between(state(1, other), state(2, other))));
        storage.crash();
        damageValueOfFirstKey();
        CompletableFuture<Boolean> hasStarted = new CompletableFuture<>();
        disk.opening = name -> {
            if (name.contains(".salvaged")) {
                Fixture.await(hasStarted);
            }
            return null;
        };

        open();
        PartitionQuarantine quarantine = Fixture.partitionFiles(storage).quarantine();
        assertThat(quarantine.isSalvaging(PARTITION)).isTrue();
        hasStarted.complete(true);
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> !quarantine.isSalvaging(PARTITION));

        assertEquals(state(2, other), storage.store().read(PARTITION, intact));
        assertEquals(VersionSet.EMPTY, storage.store().read(PARTITION, KEY));
        assertThat(Fixture.incomplete(storage)).containsExactly(PARTITION);
    }

    private void damageValueOfFirstKey() throws IOException {
        Path file = storage.engine.stores.context().partitionFile(PARTITION);
        Bytes first = state(1).siblings().getFirst().content().value();
        String value = new String(first.array(), StandardCharsets.ISO_8859_1);
        String content = Files.readString(file, StandardCharsets.ISO_8859_1);
        Files.writeString(file, content.replace(value, "x" + value.substring(1)), StandardCharsets.ISO_8859_1);
    }

    @Test
    void logging_a_delta_does_not_copy_its_state() {
        Iterator<Mutation> votes =
                IntStream.range(2, 12).mapToObj(this::vote).toList().iterator();

        assertThat(Allocations.leastBytesOf(() -> Fixture.persistNow(storage, votes.next())))
                .isLessThan(StateCodec.sizeHint(state(1)) / 2);
    }

    @Test
    void a_vote_is_logged_whole_if_its_own_log_entry_removes_or_replaces_its_base() {
        List<KeyDigest> base = List.of(new KeyDigest(KEY, StateDigest.of(state(1))));
        for (Mutation earlier : List.of(
                new Mutation.Purge(PARTITION, PurgeFence.of(9), base),
                new Mutation.DropPartition(PARTITION),
                new Mutation.QuarantinePartition(PARTITION),
                new Mutation.SetState(PARTITION, KEY, state(3)))) {
            Fixture.persistNow(storage, new Mutation.SetState(PARTITION, KEY, state(1)));

            Fixture.persistNow(storage, earlier, vote(2));

            recovers(state(2));
        }
    }
}

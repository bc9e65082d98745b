package dev.gramme.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.UnreadableException;
import dev.gramme.protocol.dataplane.PlainStates;
import dev.gramme.protocol.replica.FileTransferStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A partition moves as a file between two real storages. */
@Tag("slow")
class FileTransferTest {
    private static final int PIECE_BYTES = 100_000;
    private static final Key OWN_FLUSHED = ModelledStorage.key(1);
    private static final Key OWN_UNFLUSHED = ModelledStorage.key(2);

    private ModelledStorage source;
    private ModelledStorage receiver;

    /** The source has several SSTables and a memtable, with records, large values, overwrites and purges. */
    @BeforeEach
    void fill(@TempDir Path directory) {
        source = new ModelledStorage(directory.resolve("source"), 1, 1 << 20);
        receiver = new ModelledStorage(directory.resolve("receiver"), 2, 1 << 20);
        for (int sstable = 0; sstable < 4; sstable++) {
            source.flush();
            for (int i = 0; i < 100; i++) {
                int number = 10 + source.random.nextInt(150);
                Key key = i % 3 == 0 ? ModelledStorage.record(number) : ModelledStorage.key(number);
                if (i % 10 == 0) {
                    source.purge(key);
                } else {
                    source.put(key, source.noise(i % 10 == 1 ? 20_000 : 2_000));
                }
            }
        }
        source.put(OWN_FLUSHED, source.noise(20_000));
        source.put(OWN_UNFLUSHED, source.noise(10));
        source.sync();
    }

    @AfterEach
    void close() {
        source.close();
        receiver.close();
    }

    private FileTransferStore.Incoming fetch(Predicate<Key> keeps, Runnable betweenPieces) {
        return fetch((key, state) -> keeps.test(key), piece -> {
            betweenPieces.run();
            return piece;
        });
    }

    private FileTransferStore.Incoming fetch(
            FileTransferStore.Filter keeps, UnaryOperator<FileTransferStore.Piece> onTheWay) {
        FileTransferStore.Outgoing outgoing =
                source.storage.store().fileTransfers().send(0);
        FileTransferStore.Incoming incoming =
                receiver.storage.store().fileTransfers().receive(0);
        Bytes position = Bytes.EMPTY;
        do {
            FileTransferStore.Piece piece = outgoing.read(position, PIECE_BYTES);
            incoming.add(onTheWay.apply(piece));
            position = piece.next();
        } while (!position.isEmpty());
        outgoing.close();
        for (boolean isChecked = false; !isChecked; ) {
            isChecked = incoming.check(keeps, PIECE_BYTES);
        }
        return incoming;
    }

    private FileTransferStore.Incoming fetch() {
        return fetch(key -> true, () -> {});
    }

    private static boolean install(FileTransferStore.Incoming transferId) {
        try {
            transferId.installation().run();
            return true;
        } catch (UnreadableException interrupted) {
            return false;
        } finally {
            transferId.close();
        }
    }

    private void writeOwnKeys() {
        receiver.put(OWN_FLUSHED, receiver.noise(30_000));
        receiver.flush();
        receiver.put(OWN_UNFLUSHED, receiver.noise(20));
        receiver.sync();
    }

    private void expectDurablyAdded(Map<Key, VersionSet> copied) throws IOException {
        copied.forEach(receiver.model::putIfAbsent);
        receiver.check();
        receiver.failPower();
        receiver.check();
        receiver.flush();
        receiver.check();
        assertThat(receiver.scrub()).isZero();
        assertThat(Fixture.files(receiver.file().getParent(), "")).containsExactly(receiver.file());
    }

    @Test
    void a_transfer_is_durable_without_the_log_and_is_written_once() throws IOException {
        long logBytes = receiver.storage.status().logBytes();
        FileTransferStore.Incoming transferId = fetch();

        assertThat(install(transferId)).isTrue();

        assertThat(transferId.keys()).isEqualTo(source.model.size());
        assertThat(receiver.storage.status().logBytes()).isEqualTo(logBytes);
        assertThat(receiver.fileBytesWritten()).isLessThan(source.fileBytesWritten());
        expectDurablyAdded(source.model);
        source.failPower();
        source.check();
    }

    @Test
    void listings_find_transferred_records_where_they_had_found_only_tombstones() throws IOException {
        IntStream.range(500, 550).forEach(number -> receiver.put(ModelledStorage.record(number), Content.delete()));
        receiver.flush();
        receiver.check();

        assertThat(install(fetch())).isTrue();

        expectDurablyAdded(source.model);
    }

    @Test
    void a_transfer_changes_no_key_that_the_receiver_has_and_shows_those_that_it_had_found_absent() throws IOException {
        FileTransferStore.Incoming transferId = fetch();
        writeOwnKeys();
        receiver.check();
        source.model.keySet().forEach(key -> receiver.storage.store().isInMemory(0, key));

        assertThat(install(transferId)).isTrue();

        source.model.forEach((key, state) ->
                assertThat(receiver.storage.store().read(0, key)).isEqualTo(receiver.model.getOrDefault(key, state)));
        expectDurablyAdded(source.model);
    }

    @Test
    void keys_that_fail_the_check_are_left_out_with_their_older_states() throws IOException {
        Predicate<Key> keeps = key -> key.token().high() % 2 == 0;

        assertThat(install(fetch(keeps, () -> {}))).isTrue();

        source.model.keySet().removeIf(keeps.negate());
        expectDurablyAdded(source.model);
    }

    private void addLargeSstable(int keys) {
        IntStream.range(0, keys).forEach(number -> source.put(ModelledStorage.key(number), source.noise(1_000)));
        source.flush();
    }

    @ParameterizedTest
    @ValueSource(ints = {300, 3_000})
    void a_large_sstable_of_plain_states_is_not_read_back(int keys) throws IOException {
        addLargeSstable(keys);
        source.merge(true, () -> {});

        List<FileTransferStore.Incoming> fetched = new ArrayList<>();
        long reads = receiver.reads(() -> fetched.add(fetch(new PlainStates(2, ModelledStorage.NOW), piece -> piece)));
        FileTransferStore.Incoming transferId = fetched.getFirst();

        assertThat(reads).isLessThan(40);
        assertThat(install(transferId)).isTrue();
        assertThat(transferId.keys()).isEqualTo(source.model.size());
        expectDurablyAdded(source.model);
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 20_000})
    void only_the_newest_state_decides_whether_a_key_is_left_out(int valueBytes) throws IOException {
        Key replaced = ModelledStorage.key(3);
        Key leftOut = ModelledStorage.key(1_000);
        for (Key key : List.of(replaced, leftOut)) {
            source.set(key, Register.alone(new Version(new Dot(2, 1), 1, source.noise(valueBytes))));
        }
        addLargeSstable(300);
        source.set(replaced, Register.alone(new Version(new Dot(2, 2), 2, source.noise(valueBytes))));
        source.flush();
        addLargeSstable(300);

        assertThat(install(fetch(new PlainStates(2, ModelledStorage.NOW), piece -> piece)))
                .isTrue();

        source.model.remove(leftOut);
        expectDurablyAdded(source.model);
    }

    @ParameterizedTest
    @ValueSource(ints = {4_000, 20_000})
    void a_transfer_that_lacks_a_block_or_a_large_value_fails_its_check(int pageBytes) throws IOException {
        addLargeSstable(300);
        source.put(OWN_FLUSHED, source.noise(20_000));
        source.flush();
        source.merge(true, () -> {});
        UnaryOperator<FileTransferStore.Piece> losesPages = piece -> {
            List<Bytes> parts = new ArrayList<>(piece.parts());
            if (parts.size() > 2
                    && parts.get(1).size() >= pageBytes
                    && parts.get(1).size() < 2 * pageBytes) {
                parts.subList(0, 2).clear();
            }
            return new FileTransferStore.Piece(parts, piece.next());
        };

        assertThrows(UnreadableException.class, () -> fetch(new PlainStates(2, ModelledStorage.NOW), losesPages));
    }

    @Test
    void the_source_may_overwrite_its_keys_during_a_copy() throws IOException {
        Map<Key, VersionSet> atStart = Map.copyOf(source.model);

        FileTransferStore.Incoming transferId = fetch(key -> true, () -> {
            source.put(OWN_FLUSHED, source.noise(20_000));
            source.purge(source.model.lastKey());
            source.flush();
        });

        assertThat(install(transferId)).isTrue();
        expectDurablyAdded(atStart);
    }

    @Test
    void a_replay_of_an_earlier_drop_does_not_delete_the_copy() throws IOException {
        writeOwnKeys();
        Fixture.persistNow(receiver.storage, new Mutation.DropPartition(0));
        receiver.model.clear();

        assertThat(install(fetch())).isTrue();

        expectDurablyAdded(source.model);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_drop_or_a_purge_that_overtakes_the_installation_prevents_it(boolean isDrop) throws IOException {
        FileTransferStore.Incoming transferId = fetch();
        Runnable installation = transferId.installation();
        assertThat(receiver.storage.store().holds(0)).isTrue();

        Fixture.persistNow(
                receiver.storage,
                isDrop ? new Mutation.DropPartition(0) : new Mutation.Purge(0, PurgeFence.of(7), List.of()));
        receiver.flush();

        assertThrows(UnreadableException.class, installation::run);
        transferId.close();
        assertThat(receiver.storage.store().holds(0)).isFalse();
        assertThat(Fixture.files(receiver.file().getParent(), "")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_power_failure_at_any_step_of_the_installation_leaves_all_of_the_transfer_or_nothing(boolean hasOwnKeys)
            throws IOException {
        if (hasOwnKeys) {
            writeOwnKeys();
        }
        int operations = 0;
        for (boolean isDone = false; !isDone; operations++) {
            assertThat(operations).as("the steps of an installation").isLessThan(40);
            FileTransferStore.Incoming transferId = fetch();
            receiver.disk.left.set(operations);
            isDone = install(transferId);
            receiver.failPower();
            if (isDone || receiver.scan().size() > receiver.model.size()) {
                source.model.forEach(receiver.model::putIfAbsent);
            }
            receiver.check();
        }
        assertThat(operations).isGreaterThan(3);
        expectDurablyAdded(source.model);
    }

    @Test
    void a_disk_that_fills_ends_the_transfer_and_leaves_the_partition_as_it_was() throws IOException {
        writeOwnKeys();
        FileTransferStore.Incoming transferId = fetch();

        receiver.disk.free.set(0);
        assertThat(install(transferId)).isFalse();
        receiver.disk.free.set(Long.MAX_VALUE);

        assertThat(receiver.storage.status().logFailure()).isEmpty();
        expectDurablyAdded(Map.of());
    }

    @Test
    void a_damaged_block_is_not_sent() throws IOException {
        source.flush();
        byte[] value =
                source.model.get(OWN_FLUSHED).latestValue().content().value().array();
        byte[] file = Files.readAllBytes(source.file());
        file[
                new String(file, StandardCharsets.ISO_8859_1)
                        .lastIndexOf(new String(value, StandardCharsets.ISO_8859_1))] ^= 1;
        Files.write(source.file(), file);

        FileTransferStore.Outgoing outgoing =
                source.storage.store().fileTransfers().send(0);

        assertThrows(UnreadableException.class, () -> outgoing.read(Bytes.EMPTY, Integer.MAX_VALUE));
    }
}

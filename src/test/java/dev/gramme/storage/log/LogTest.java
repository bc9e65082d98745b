package dev.gramme.storage.log;

import static dev.gramme.storage.Fixture.PARTITIONS;
import static dev.gramme.storage.Fixture.files;
import static dev.gramme.storage.Fixture.set;
import static dev.gramme.storage.Fixture.settings;
import static dev.gramme.storage.Fixture.state;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.encoding.Slices;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.storage.Fixture;
import dev.gramme.storage.directory.DataDirectoryException;
import dev.gramme.storage.directory.Disk;
import dev.gramme.storage.directory.FaultyDisk;
import dev.gramme.storage.directory.LogEndMarker;
import dev.gramme.storage.directory.LogSalt;
import dev.gramme.storage.file.UnavailableFiles;
import dev.gramme.storage.settings.StorageSettings;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Cuts the log, flips its bits and removes segments. Fsynced writes must be found, or their loss reported; unsynced
 * ones may be cut off.
 */
class LogTest {
    private static final LogSalt KEY = new LogSalt(42, "secret");
    private static final int ROUNDS = Integer.getInteger("gramme.test.flips", 150);

    private final FrameBuffer frame = new FrameBuffer();
    private final CountingDisk recoveryDisk = new CountingDisk();

    @TempDir
    Path temporary;

    private Path log;

    @BeforeEach
    void emptyLog() throws IOException {
        log = Files.createDirectories(temporary.resolve("log"));
        LogEndMarker.create(temporary);
    }

    private LogRecovery.Result recover(List<Mutation> into) throws IOException {
        return recoverFrom(1, into);
    }

    private LogRecovery.Result recoverFrom(long firstSegment, List<Mutation> into) throws IOException {
        return new LogRecovery(
                        recoveryDisk, log, KEY, PARTITIONS, LogEndMarker.read(temporary), new CollectingReplay(into))
                .recover(firstSegment);
    }

    private LogWriter writer(long segmentBytes) throws IOException {
        return writer(segmentBytes, Disk.REAL);
    }

    private LogWriter writer(long segmentBytes, Disk disk) throws IOException {
        StorageSettings settings = Fixture.segments(settings(temporary), segmentBytes, 0);
        return new LogWriter(
                disk,
                log,
                settings,
                KEY,
                LogEndMarker.read(temporary),
                new UnavailableFiles(),
                recover(new ArrayList<>()));
    }

    private static Mutation mutation(int i) {
        return set(i, state(i + 1, "value " + i + "x".repeat(i % 7 * 30)));
    }

    private static Slices encoded(Mutation mutation) {
        return MutationCodec.encode(LogEntry.of(List.of(mutation)));
    }

    /** Writes frames with one mutation each. Returns where each frame ends. */
    private static List<Long> write(LogWriter writer, int frames, boolean fsync) {
        List<Long> ends = new ArrayList<>();
        FrameBuffer frame = new FrameBuffer();
        for (int i = 0; i < frames; i++) {
            Slices bytes = encoded(mutation(i));
            frame.begin();
            frame.add(bytes);
            assertEquals(LogWriter.Commit.WRITTEN, writer.commit(frame, fsync));
            ends.add(writer.bytes());
        }
        return ends;
    }

    private static List<Mutation> mutations(int count) {
        List<Mutation> all = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            all.add(mutation(i));
        }
        return all;
    }

    private Path onlySegment() throws IOException {
        return files(log, ".log").get(0);
    }

    @Test
    void a_log_cut_anywhere_is_read_up_to_the_last_whole_write() throws IOException {
        List<Long> ends = write(writer(1 << 20), 20, true);
        byte[] intact = Files.readAllBytes(onlySegment());
        Path segment = onlySegment();
        Random random = new Random(3);
        for (int round = 0; round < ROUNDS; round++) {
            int cut = random.nextInt((int) (ends.get(19) + 1));
            try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
                file.setLength(0);
                file.write(intact, 0, cut);
                if (random.nextBoolean()) {
                    file.write(Fixture.randomBytes(random, random.nextInt(300)));
                }
                file.setLength(file.length() + random.nextInt(3) * 100);
            }
            // Compares contents, not the place of the cut: zeros that were added may equal those that were cut off.
            byte[] left = Files.readAllBytes(segment);
            int expected = (int) ends.stream()
                    .filter(end ->
                            end <= left.length && Arrays.equals(left, 0, (int) (long) end, intact, 0, (int) (long) end))
                    .count();
            List<Mutation> found = new ArrayList<>();
            LogRecovery.Result result = recover(found);
            assertEquals(mutations(expected), found, "cut at " + cut);
            assertEquals(List.of(), result.damage(), "cut at " + cut);
        }
    }

    @Test
    void the_log_goes_on_after_its_torn_end() throws IOException {
        List<Long> ends = write(writer(1 << 20), 5, true);
        try (RandomAccessFile file = new RandomAccessFile(onlySegment().toFile(), "rw")) {
            file.setLength(ends.get(4) - 3);
        }
        LogWriter second = writer(1 << 20);
        write(second, 2, true);
        List<Mutation> found = new ArrayList<>();
        LogRecovery.Result result = recover(found);
        assertEquals(List.of(), result.damage());
        assertEquals(6, found.size());
        assertEquals(2, result.segments().size());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 4})
    void a_flipped_bit_in_any_fsynced_byte_is_reported_and_loses_at_most_its_own_frame(int framesPerFsync)
            throws IOException {
        LogWriter writer = writer(4096);
        for (int written = 0; written < 4; written += framesPerFsync) {
            write(writer, framesPerFsync, false);
            writer.fsync();
        }
        Path segment = onlySegment();
        for (long at = 0; at < writer.bytes(); at++) {
            flip(segment, at);
            List<Mutation> found = new ArrayList<>();
            LogRecovery.Result result = recover(found);
            assertThat(found).isSubsetOf(mutations(framesPerFsync));
            assertEquals(List.of(segment), result.damagedSegments(), "byte " + at);
            assertEquals(at < LogFormat.HEADER_BYTES ? 4 : 3, result.mutations(), "byte " + at);
            assertEquals(5, result.nextFrame(), "byte " + at);
            flip(segment, at);
        }
    }

    @Test
    void any_later_frame_proves_that_a_broken_one_was_fsynced() throws IOException {
        LogWriter writer = writer(4096);
        List<Long> ends = write(writer, 4, false);
        writer.fsync();
        write(writer, 1, false);
        flip(onlySegment(), ends.get(1) - 1);

        List<Mutation> found = new ArrayList<>();
        assertThat(recover(found).damage()).singleElement().asString().contains("frames 2 to 2 are lost");
        assertEquals(List.of(mutation(0), mutation(2), mutation(3), mutation(0)), found);
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "2, 0", "0, 1", "2, 1"})
    void damage_among_the_last_frames_of_a_finished_segment_loses_one_frame(int damaged, int laterFrames)
            throws IOException {
        LogWriter writer = writer(4096);
        List<Long> ends = write(writer, 3, false);
        Path segment = onlySegment();
        writer.prepareSegment();
        writer.roll();
        write(writer, laterFrames, false);
        flip(segment, ends.get(damaged) - 1);

        LogRecovery.Result result = recover(new ArrayList<>());

        assertThat(result.damage()).hasSize(1);
        assertEquals(List.of(segment), result.damagedSegments());
        assertEquals(2 + laterFrames, result.mutations());
    }

    @Test
    void damage_to_the_last_frame_between_two_recoveries_is_reported() throws IOException {
        long end = write(writer(4096), 3, false).getLast();
        assertThat(recover(new ArrayList<>()).damage()).isEmpty();
        flip(onlySegment(), end - 1);

        assertThat(recover(new ArrayList<>()).damage())
                .singleElement()
                .asString()
                .contains("frames 3 to 3 are lost");
    }

    @Test
    void a_segment_whose_header_and_frames_were_zeroed_is_not_taken_for_an_unused_one() throws IOException {
        long end = write(writer(4096), 2, true).getLast();
        Path segment = onlySegment();
        Files.write(segment, new byte[(int) end], StandardOpenOption.WRITE);

        assertEquals(List.of(segment), recover(new ArrayList<>()).damagedSegments());
    }

    @Test
    void a_torn_fsync_marker_is_no_damage() throws IOException {
        long end = write(writer(4096), 2, true).getLast();
        for (int at = 0; at < LogFormat.MARKER_BYTES; at++) {
            flip(onlySegment(), end + at);
            List<Mutation> found = new ArrayList<>();
            assertThat(recover(found).damage()).isEmpty();
            assertEquals(mutations(2), found);
        }
    }

    private static void flip(Path segment, long at) throws IOException {
        byte[] bytes = Files.readAllBytes(segment);
        bytes[(int) at] ^= (byte) (1 << at % Byte.SIZE);
        Files.write(segment, bytes, StandardOpenOption.WRITE);
    }

    @Test
    void a_hole_in_unsynced_writes_is_no_damage() throws IOException {
        List<Long> ends = write(writer(1 << 20), 10, false);
        byte[] bytes = Files.readAllBytes(onlySegment());
        Arrays.fill(bytes, (int) (long) ends.get(3), (int) (long) ends.get(4), (byte) 0);
        Files.write(onlySegment(), bytes);
        List<Mutation> found = new ArrayList<>();
        LogRecovery.Result result = recover(found);
        assertEquals(mutations(4), found);
        assertEquals(List.of(), result.damage());
        assertTrue(result.cutBytes() > 0);
    }

    @Test
    void a_finished_segment_that_has_lost_its_last_frames_is_reported() throws IOException {
        LogWriter writer = writer(4096);
        List<Long> ends = write(writer, 3, true);
        Path first = onlySegment();
        writer.prepareSegment();
        writer.roll();
        write(writer, 1, true);
        Files.write(first, Arrays.copyOf(Files.readAllBytes(first), (int) (long) ends.get(1)));

        assertThat(recover(new ArrayList<>()).damage())
                .singleElement()
                .asString()
                .contains("frames 3 to 3");
    }

    @Test
    void a_missing_last_segment_is_reported() throws IOException {
        LogWriter writer = writer(4096);
        write(writer, 1, true);
        writer.prepareSegment();
        writer.roll();
        write(writer, 1, true);
        Files.delete(files(log, ".log").getLast());

        assertThat(recover(new ArrayList<>()).damage())
                .singleElement()
                .asString()
                .contains("2 to 2, are missing");
    }

    /** Otherwise a power failure could take back a write that the node has served since its start. */
    @Test
    void recovery_fsyncs_the_writes_that_it_replays() throws IOException {
        write(writer(4096), 2, false);
        int before = recoveryDisk.fsynced;

        assertEquals(2, recover(new ArrayList<>()).mutations());

        assertThat(recoveryDisk.fsynced).isGreaterThan(before);
    }

    @Test
    void frames_that_were_cut_off_after_a_hole_neither_return_nor_count_as_damage_later() throws IOException {
        List<Long> ends = write(writer(1 << 20), 10, false);
        byte[] bytes = Files.readAllBytes(onlySegment());
        Arrays.fill(bytes, (int) (long) ends.get(3), (int) (long) ends.get(4), (byte) 0);
        Files.write(onlySegment(), bytes);
        write(writer(1 << 20), 1, true);

        List<Mutation> found = new ArrayList<>();
        assertThat(recover(found).damage()).isEmpty();
        assertEquals(List.of(mutation(0), mutation(1), mutation(2), mutation(3), mutation(0)), found);
    }

    @Test
    void a_segment_that_was_created_ahead_needs_one_fsync_for_its_first_frame() throws IOException {
        CountingDisk disk = new CountingDisk();
        LogWriter writer = writer(1 << 20, disk);
        write(writer, 1, true);
        writer.prepareSegment();
        writer.roll();
        int created = disk.created;
        int fsynced = disk.fsynced;

        write(writer, 1, true);

        assertEquals(created, disk.created);
        assertEquals(fsynced + 1, disk.fsynced);
        assertEquals(2, recover(new ArrayList<>()).mutations());
    }

    @Test
    void a_crash_before_the_first_frame_of_a_segment_that_was_created_ahead_is_no_damage() throws IOException {
        LogWriter writer = writer(1 << 20);
        List<Long> ends = write(writer, 10, false);
        writer.prepareSegment();
        Path open = onlySegment();
        byte[] bytes = Files.readAllBytes(open);
        Arrays.fill(bytes, (int) (long) ends.get(3), (int) (long) ends.get(4), (byte) 0);
        Files.write(open, bytes);

        List<Mutation> found = new ArrayList<>();
        LogRecovery.Result result = recover(found);

        assertEquals(mutations(4), found);
        assertEquals(List.of(), result.damage());
        assertEquals(2, result.nextSegment());
        assertEquals(List.of(open), files(log, ".log"));
        assertEquals(List.of(), recover(new ArrayList<>()).damage());
    }

    @Test
    void a_checkpoint_while_the_log_fails_to_create_a_segment_leaves_no_gap() throws IOException {
        FaultyDisk disk = new FaultyDisk();
        LogWriter writer = writer(1 << 20, disk);
        disk.creating = () -> {
            disk.creating = () -> null;
            writer.prepareSegment();
            return new IOException("No space left on device");
        };
        Slices bytes = encoded(mutation(0));
        frame.begin();
        frame.add(bytes);

        assertEquals(LogWriter.Commit.NO_ROOM, writer.commit(frame, true));

        assertEquals(List.of(), recover(new ArrayList<>()).damage());
    }

    @Test
    void a_full_disk_leaves_a_segment_that_was_created_ahead_usable() throws IOException {
        CountingDisk disk = new CountingDisk();
        LogWriter writer = writer(1 << 20, disk);
        write(writer, 1, true);
        writer.prepareSegment();
        writer.roll();
        disk.full = true;
        Slices bytes = encoded(mutation(7));
        frame.begin();
        frame.add(bytes);
        assertEquals(LogWriter.Commit.NO_ROOM, writer.commit(frame, true));
        disk.full = false;

        frame.begin();
        frame.add(bytes);
        assertEquals(LogWriter.Commit.WRITTEN, writer.commit(frame, true));
        writer.close();

        List<Mutation> found = new ArrayList<>();
        assertEquals(List.of(), recover(found).damage());
        assertEquals(List.of(mutation(0), mutation(7)), found);
    }

    @Test
    void a_power_failure_before_the_first_fsync_of_a_segment_is_no_damage_although_the_next_one_was_created()
            throws IOException {
        LogWriter writer = writer(1 << 20);
        write(writer, 1, true);
        writer.prepareSegment();
        writer.roll();
        write(writer, 1, false);
        writer.prepareSegment();
        Path second = files(log, ".log").get(1);
        Files.write(second, new byte[(int) Files.size(second)]);

        LogRecovery.Result result = recover(new ArrayList<>());

        assertEquals(List.of(), result.damage());
        assertEquals(1, result.mutations());
        assertEquals(2, result.nextSegment());
        assertEquals(List.of(), recover(new ArrayList<>()).damage());
    }

    @Test
    void a_segment_that_a_full_disk_refused_does_not_count_as_missing() throws IOException {
        CountingDisk disk = new CountingDisk();
        LogWriter writer = writer(1 << 20, disk);
        write(writer, 1, true);
        writer.roll();
        disk.full = true;
        Slices bytes = encoded(mutation(7));
        frame.begin();
        frame.add(bytes);
        assertEquals(LogWriter.Commit.NO_ROOM, writer.commit(frame, true));
        disk.full = false;
        Awaitility.await().pollInterval(Duration.ofMillis(10)).until(() -> {
            writer.probe(0);
            return writer.isWritable();
        });

        writer.prepareSegment();
        writer.close();

        assertEquals(List.of(), recover(new ArrayList<>()).damage());
    }

    /** Makes the log write its next segment over the first one. */
    private static void reuseFirstSegment(LogWriter writer) throws IOException {
        writer.roll();
        writer.reuse(writer.takeBefore(2).get(0));
    }

    @Test
    void a_reused_file_is_written_without_zeros_and_its_old_frames_are_not_replayed() throws IOException {
        CountingDisk disk = new CountingDisk();
        LogWriter writer = writer(1 << 20, disk);
        write(writer, 30, true);
        reuseFirstSegment(writer);
        long written = writer.writtenBytes();

        write(writer, 10, true);

        assertEquals(1, disk.created);
        assertTrue(writer.writtenBytes() - written < 100_000);
        List<Mutation> found = new ArrayList<>();
        LogRecovery.Result result = recoverFrom(2, found);
        assertEquals(mutations(10), found);
        assertEquals(List.of(), result.damage());
        assertEquals(0, result.cutBytes());
    }

    @Test
    void a_power_failure_in_a_reused_file_loses_only_writes_that_were_not_fsynced() throws IOException {
        LogWriter writer = writer(1 << 20);
        write(writer, 30, true);
        reuseFirstSegment(writer);
        write(writer, 5, true);
        writer.prepareSegment();
        byte[] fsynced = Files.readAllBytes(files(log, ".log").get(0));
        write(writer, 10, false);
        Path segment = files(log, ".log").get(0);
        byte[] written = Files.readAllBytes(segment);
        Random random = new Random(11);
        for (int round = 0; round < ROUNDS; round++) {
            byte[] left = written.clone();
            for (int sector = 0; sector < fsynced.length; sector += 512) {
                if (random.nextBoolean()) {
                    System.arraycopy(fsynced, sector, left, sector, Math.min(512, fsynced.length - sector));
                }
            }
            Files.write(segment, left);
            List<Mutation> found = new ArrayList<>();
            LogRecovery.Result result = recoverFrom(2, found);
            assertEquals(List.of(), result.damage());
            assertEquals(mutations(5), found.subList(0, 5));
            assertEquals(mutations(found.size() - 5), found.subList(5, found.size()));
        }
    }

    @Test
    void recovery_rewrites_only_the_frames_after_the_last_known_fsync() throws IOException {
        LogWriter writer = writer(1 << 20);
        long fsyncedEnd = write(writer, 20, true).getLast();
        long end = write(writer, 5, false).getLast();

        recover(new ArrayList<>());

        assertEquals(
                List.of(List.of(fsyncedEnd, end), List.of(end, end + LogFormat.MARKER_BYTES)), recoveryDisk.writes);
        assertEquals(1, recoveryDisk.fsynced);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 20})
    void recovery_rewrites_a_segment_with_its_header_if_no_fsync_of_it_is_known(int earlierFrames) throws IOException {
        LogWriter writer = writer(1 << 20);
        write(writer, earlierFrames, true);
        writer.roll();
        long earlierBytes = writer.bytes();
        long end = write(writer, 5, false).getLast() - earlierBytes;

        recover(new ArrayList<>());

        assertEquals(List.of(List.of(0L, end), List.of(end, end + LogFormat.MARKER_BYTES)), recoveryDisk.writes);
    }

    @Test
    void a_crash_leaves_no_spare_files() throws IOException {
        LogWriter writer = writer(1 << 20);
        write(writer, 30, true);
        reuseFirstSegment(writer);
        assertEquals(1, files(log, ".spare").size());

        recoverFrom(2, new ArrayList<>());

        assertEquals(List.of(), files(log, ".spare"));
    }

    @Test
    void a_full_disk_gets_the_room_of_reused_files_back() throws IOException {
        LogWriter writer = writer(1 << 20);
        write(writer, 30, true);
        reuseFirstSegment(writer);

        writer.setFull();

        assertEquals(List.of(), files(log, ".spare"));
    }

    @Test
    void a_full_log_keeps_no_old_files() throws IOException {
        LogWriter writer = writer(1 << 20);
        write(writer, 30, true);
        writer.setFull();

        reuseFirstSegment(writer);

        assertEquals(List.of(), files(log, ".spare"));
    }

    @Test
    void a_missing_segment_is_reported_by_number() throws IOException {
        write(writer(4096), 60, true);
        List<Path> segments = files(log, ".log");
        assertTrue(segments.size() >= 3);
        Files.delete(segments.get(1));
        List<Mutation> found = new ArrayList<>();
        LogRecovery.Result result = recover(found);
        assertTrue(
                result.damage().get(0).contains("segments 2 to 2 are missing"),
                result.damage().toString());
        assertTrue(mutations(60).containsAll(found));
        assertTrue(found.contains(mutation(0)) && found.contains(mutation(59)));
    }

    @Test
    void a_missing_first_segment_is_reported() throws IOException {
        write(writer(4096), 60, true);
        Files.delete(files(log, ".log").get(0));
        assertTrue(recover(new ArrayList<>()).damage().get(0).contains("segments 1 to 1 are missing"));
    }

    @Test
    void a_segment_of_another_directory_is_not_replayed() throws IOException {
        write(writer(1 << 20), 3, true);
        List<Mutation> found = new ArrayList<>();
        LogRecovery.Result result = new LogRecovery(
                        Disk.REAL,
                        log,
                        new LogSalt(42, "another"),
                        PARTITIONS,
                        LogEndMarker.read(temporary),
                        new CollectingReplay(found))
                .recover(1);
        assertEquals(List.of(), found);
        assertTrue(result.damage().get(0).contains("another directory"));
    }

    @Test
    void a_segment_of_a_newer_format_is_refused() throws IOException {
        write(writer(1 << 20), 3, true);
        byte[] bytes = Files.readAllBytes(onlySegment());
        java.nio.ByteBuffer header = java.nio.ByteBuffer.wrap(bytes);
        java.util.zip.CRC32C crc = new java.util.zip.CRC32C();
        header.putInt(8, LogFormat.VERSION + 1);
        crc.update(bytes, 0, LogFormat.HEADER_BYTES - 4);
        header.putInt(LogFormat.HEADER_BYTES - 4, (int) crc.getValue());
        Files.write(onlySegment(), bytes);
        assertThrows(DataDirectoryException.class, () -> recover(new ArrayList<>()));
    }

    @Test
    void a_segment_that_ends_early_takes_no_more_room_than_its_frames() throws IOException {
        LogWriter writer = writer(1 << 20);
        for (int i = 0; i < 3; i++) {
            writer.prepareSegment();
            write(writer, 1, true);
            writer.roll();
        }
        long onDisk = 0;
        for (Path segment : files(log, ".log")) {
            onDisk += Files.size(segment);
        }
        assertEquals(writer.bytes() + 3 * LogFormat.MARKER_BYTES, onDisk);
    }

    @Test
    void a_segment_that_a_checkpoint_has_released_is_not_replayed_after_a_crash() throws IOException {
        LogWriter writer = writer(4096);
        write(writer, 3, true);
        writer.roll();
        write(writer, 1, true);

        List<Mutation> found = new ArrayList<>();
        assertThat(recoverFrom(2, found).damage()).isEmpty();

        assertEquals(mutations(1), found);
        assertThat(files(log, ".log")).hasSize(1);
    }

    @Test
    void a_whole_frame_that_cannot_be_decoded_is_reported() throws IOException {
        LogWriter writer = writer(4096);
        frame.begin();
        frame.add(Slices.wrap(new byte[] {-1, -1, -1}));
        writer.commit(frame, true);

        assertThat(recover(new ArrayList<>()).damage())
                .singleElement()
                .asString()
                .contains("malformed");
    }

    @Test
    void damage_is_reported_again_if_the_node_crashes_before_it_has_recorded_the_loss() throws IOException {
        long end = write(writer(4096), 3, true).getLast();
        flip(onlySegment(), end - 1);

        assertThat(recover(new ArrayList<>()).damage())
                .hasSize(1)
                .isEqualTo(recover(new ArrayList<>()).damage());
    }
}

package dev.gramme.storage;

import static dev.gramme.storage.Fixture.files;
import static dev.gramme.storage.Fixture.persistNow;
import static dev.gramme.storage.Fixture.read;
import static dev.gramme.storage.Fixture.set;
import static dev.gramme.storage.Fixture.settings;
import static dev.gramme.storage.Fixture.state;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.VersionSet;
import dev.gramme.storage.log.LogEntry;
import dev.gramme.storage.log.MutationCodec;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A value that looks like frames of the log must never be replayed, even if its own write was torn. */
class ForgedFrameTest {
    private static final int VICTIM = 1;
    private static final int CARRIER = 2;
    /**
     * A frame number that the test's log never reaches. Forged frames with it seem to be later ones, and claim that
     * everything before them was fsynced.
     */
    private static final long LATER = 1L << 20;

    @TempDir
    private Path temporary;

    private static byte[] mutation() {
        ByteWriter encoded = new ByteWriter(512);
        MutationCodec.encode(LogEntry.of(List.of(set(VICTIM, state(999, "forged")))))
                .writeTo(encoded);
        return encoded.toBytes().array();
    }

    /** A frame as anybody can make it who knows the format, but not the salt. */
    private static byte[] frame(byte[] payload) {
        ByteBuffer frame = ByteBuffer.allocate(24 + payload.length);
        frame.putInt(payload.length).putInt(0).putLong(LATER).putLong(LATER).put(payload);
        CRC32C crc = new CRC32C();
        crc.update(frame.array(), 8, frame.capacity() - 8);
        return frame.putInt(4, (int) crc.getValue()).array();
    }

    /** Stores {@code value}, and crashes before the last byte of this write is on the disk. */
    private static void tear(Path directory, byte[] value) throws IOException {
        NodeStorage storage = NodeStorage.open(settings(directory));
        persistNow(storage, set(VICTIM, state(1, "true")));
        long before = storage.status().logBytes();
        persistNow(storage, set(CARRIER, state(new Dot(1, 2), value)));
        long after = storage.status().logBytes();
        storage.crash();
        assertTrue(after - before > value.length);
        try (RandomAccessFile segment = new RandomAccessFile(
                files(directory.resolve("log"), ".log").getLast().toFile(), "rw")) {
            segment.setLength(after - 1);
        }
    }

    private static void assertNothingForged(Path directory) {
        try (NodeStorage again = NodeStorage.open(settings(directory))) {
            assertEquals(state(1, "true"), read(again, VICTIM));
            assertEquals(VersionSet.EMPTY, read(again, CARRIER));
            assertEquals(List.of(), again.status().damage());
        }
    }

    @Test
    void a_frame_within_a_value_is_not_replayed_after_a_torn_write() throws IOException {
        Path directory = temporary.resolve("forged");
        tear(directory, frame(mutation()));
        assertNothingForged(directory);
    }

    @Test
    void another_nodes_log_within_a_value_is_not_replayed() throws IOException {
        Path other = temporary.resolve("other");
        NodeStorage storage = NodeStorage.open(settings(other));
        for (int counter = 1; counter <= 5; counter++) {
            persistNow(storage, set(VICTIM, state(counter, "of another node")));
        }
        // The next segment begins with a late frame, which says that those before it were fsynced.
        assertTrue(storage.checkpoint());
        persistNow(storage, set(VICTIM, state(6, "of another node")));
        int written = (int) storage.status().logBytes();
        storage.crash();
        byte[] log = Arrays.copyOf(
                Files.readAllBytes(files(other.resolve("log"), ".log").getLast()), written);
        Path directory = temporary.resolve("node");
        tear(directory, log);
        assertNothingForged(directory);
    }
}

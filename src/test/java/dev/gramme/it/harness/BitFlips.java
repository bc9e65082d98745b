package dev.gramme.it.harness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.storage.Fixture;
import dev.gramme.storage.file.CheckpointFile;
import dev.gramme.storage.file.FileContents;
import dev.gramme.storage.file.StateFile;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * Flips bits in a node's partition files and log, and checks that the node finds the damage.
 *
 * <p>A flip counts as live if it changes what can be read from the file ({@link FileContents}, on a copy). Others have
 * no effect: they hit unused or redundant bytes, or follow another flip in the same segment of the log. The node must
 * report each live flip with the name of its file, unless it overwrote the file before anybody read the damage.
 *
 * <p>The node may be running, and may recycle, replace or quarantine a file at any time. A flip that misses its file
 * for that reason is not counted.
 */
public final class BitFlips {
    /** The log consists of few large files, so each gets several flips. */
    private static final int FLIPS_PER_SEGMENT = 6;

    private record Flip(Path file, boolean live) {
        boolean isInLog() {
            return file.toString().endsWith(".log");
        }
    }

    /** The bytes of a file, and the version in them that a start would use. */
    private static final class Snapshot {
        final byte[] bytes;
        final StateFile.@Nullable FileVersion version;

        Snapshot(Path file) throws IOException {
            version = version(file);
            bytes = Files.readAllBytes(file);
        }

        /** Reads until two reads agree, because a checkpoint may tear one. Returns null if the file is gone. */
        static @Nullable Snapshot of(Path file) throws IOException {
            try {
                while (true) {
                    Snapshot first = new Snapshot(file);
                    Snapshot second = new Snapshot(file);
                    if (Objects.equals(first.version, second.version) && Arrays.equals(first.bytes, second.bytes)) {
                        return first;
                    }
                }
            } catch (NoSuchFileException gone) {
                return null;
            }
        }
    }

    private final TestNode node;
    private final int partitions;
    private final Random random;
    private final List<Flip> round = new ArrayList<>();
    private int flipped;
    private int inLog;
    private int live;
    private int liveInLog;
    private int byScrub;
    private int byRead;
    private int truncated;
    private int overwritten;

    public BitFlips(TestNode node, int partitions, Random random) {
        this.node = node;
        this.partitions = partitions;
        this.random = random;
    }

    public int count() {
        return flipped;
    }

    /** Flips a bit in each partition file and several in each segment of the log, at most {@code most} in all. */
    public void flip(int most) throws IOException {
        round.clear();
        List<Path> files = new ArrayList<>(Fixture.files(node.data().resolve("log"), ".log"));
        files.addAll(Fixture.files(node.data().resolve("partitions"), ".mv"));
        for (Path file : files) {
            int count = file.toString().endsWith(".log") ? FLIPS_PER_SEGMENT : 1;
            for (int i = 0; i < count && round.size() < most; i++) {
                flip(file);
            }
        }
        for (Flip flip : round) {
            flipped++;
            inLog += flip.isInLog() ? 1 : 0;
            live += flip.live() ? 1 : 0;
            liveInLog += flip.isInLog() && flip.live() ? 1 : 0;
        }
    }

    private void flip(Path file) throws IOException {
        Snapshot before = Snapshot.of(file);
        if (before == null) {
            return;
        }
        byte[] bytes = before.bytes.clone();
        int length = file.toString().endsWith(".log") ? usedLength(bytes) : bytes.length;
        if (length == 0) {
            return;
        }
        int at = random.nextInt(length);
        bytes[at] ^= (byte) (1 << random.nextInt(8));
        // The comparison is slow, so it follows the write.
        if (replace(file, at, before.bytes[at], bytes[at])) {
            String contentsBefore = contents(before.bytes, before.version, file);
            round.add(new Flip(file, !contentsBefore.equals(contents(bytes, before.version, file))));
        }
    }

    /** Replaces one byte. Returns false if the node has changed that byte or removed the file. */
    private static boolean replace(Path file, int at, byte expected, byte replacement) throws IOException {
        try (var channel = Files.newByteChannel(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer found = ByteBuffer.allocate(1);
            if (channel.position(at).read(found) != 1 || found.get(0) != expected) {
                return false;
            }
            channel.position(at).write(ByteBuffer.wrap(new byte[] {replacement}));
            return true;
        } catch (NoSuchFileException gone) {
            return false;
        }
    }

    /** Returns the length of a log segment without the space allocated in advance. */
    private static int usedLength(byte[] bytes) {
        int end = bytes.length;
        while (end > 0 && bytes[end - 1] == 0) {
            end--;
        }
        return end;
    }

    private String contents(byte[] bytes, StateFile.@Nullable FileVersion version, Path name) throws IOException {
        if (version == null) {
            return "nothing";
        }
        Path copy = Files.createTempFile("flip", String.valueOf(name.getFileName()));
        try {
            Files.write(copy, bytes);
            return FileContents.of(copy, partitions, version);
        } finally {
            Files.delete(copy);
        }
    }

    /** The version of a file that a start would use; null if it would use none. Nobody reads the others. */
    private static StateFile.@Nullable FileVersion version(Path file) throws IOException {
        String name = String.valueOf(file.getFileName());
        return name.endsWith(".mv")
                ? CheckpointFile.read(file.resolveSibling("../checkpoint"))
                        .fileVersions()
                        .get(Integer.valueOf(name.replace(".mv", "")))
                : StateFile.FileVersion.UNKNOWN;
    }

    /**
     * Checks the flips of the last round, after the node had time to find them.
     *
     * @param output the node's log since then
     * @param scrub the report of its scrub
     */
    public void account(String output, JsonObject scrub) throws IOException {
        List<String> damage =
                output.lines().filter(line -> line.contains("Damage found: ")).toList();
        List<String> scrubbed = scrub.getJsonArray("found").stream()
                .map(found -> ((JsonObject) found).getString("file"))
                .toList();
        for (Flip flip : round) {
            if (flip.live()) {
                account(flip, damage, scrubbed, output);
            }
        }
    }

    private void account(Flip flip, List<String> damage, List<String> scrubbed, String output) throws IOException {
        String name = flip.file().getFileName().toString();
        if (scrubbed.stream().anyMatch(file -> file.endsWith(name))) {
            byScrub++;
        } else if (damage.stream().anyMatch(line -> line.contains(name))) {
            byRead++;
        } else if (flip.isInLog() && output.contains("bytes of an unfinished write")) {
            truncated++;
        } else {
            assertThat(isOverwritten(flip))
                    .as("nothing reported the flipped bit in %s:\n%s", flip.file(), output)
                    .isTrue();
            overwritten++;
        }
    }

    private boolean isOverwritten(Flip flip) throws IOException {
        if (flip.isInLog()) {
            return !Files.exists(flip.file());
        }
        Snapshot now = Snapshot.of(flip.file());
        return now == null || FileContents.isWhole(contents(now.bytes, now.version, flip.file()));
    }

    @Override
    public String toString() {
        return flipped + " bits flipped, " + inLog + " of them in the log; " + live + " had an effect, " + liveInLog
                + " of those in the log: found by the scrub " + byScrub + ", by a read or at the start " + byRead
                + ", cut at the start as an unfinished write " + truncated + ", overwritten before any read "
                + overwritten;
    }
}

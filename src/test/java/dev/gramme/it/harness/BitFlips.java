package dev.gramme.it.harness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.storage.CheckpointMark;
import dev.gramme.storage.record.FileContents;
import dev.gramme.storage.record.RecordFile;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Flips bits in a node's partition files and log, and checks that the node finds the damage.
 *
 * <p>A flip counts as live if it changes what can be read from the file ({@link FileContents}, on a copy). Others have
 * no effect: they hit unused or redundant bytes, or follow another flip in the same segment of the log. The node must
 * report each live flip with the name of its file, unless it overwrote the file before anybody read the damage.
 */
public final class BitFlips {
    /** The log consists of few large files, so each gets several flips. */
    private static final int FLIPS_PER_SEGMENT = 6;

    private record Flip(Path file, boolean live) {
        boolean isInLog() {
            return file.toString().endsWith(".log");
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
        List<Path> files = new ArrayList<>();
        try (Stream<Path> all = Files.walk(node.data())) {
            all.filter(file -> file.toString().matches(".*/(partitions/.*\\.mv|log/.*\\.log)"))
                    .sorted()
                    .forEach(files::add);
        }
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
        byte[] bytes = Files.readAllBytes(file);
        int length = file.toString().endsWith(".log") ? usedLength(bytes) : bytes.length;
        if (length == 0) {
            return;
        }
        int at = random.nextInt(length);
        byte before = bytes[at];
        String contentsBefore = contents(bytes, file);
        bytes[at] ^= (byte) (1 << random.nextInt(8));
        boolean isLive = !contentsBefore.equals(contents(bytes, file));
        try (var channel = Files.newByteChannel(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            assertThat(before).isNotEqualTo(bytes[at]);
            channel.position(at).write(ByteBuffer.wrap(bytes, at, 1));
        }
        round.add(new Flip(file, isLive));
    }

    /** Returns the length of a log segment without the space allocated in advance. */
    private static int usedLength(byte[] bytes) {
        int end = bytes.length;
        while (end > 0 && bytes[end - 1] == 0) {
            end--;
        }
        return end;
    }

    private String contents(byte[] bytes, Path name) throws IOException {
        RecordFile.Extent version = version(name);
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
    private static RecordFile.@Nullable Extent version(Path file) throws IOException {
        String name = String.valueOf(file.getFileName());
        return name.endsWith(".mv")
                ? CheckpointMark.read(file.resolveSibling("../checkpoint"))
                        .extents()
                        .get(Integer.valueOf(name.replace(".mv", "")))
                : RecordFile.Extent.UNKNOWN;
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
            boolean isUndamaged = flip.isInLog()
                    ? !Files.exists(flip.file())
                    : !Files.exists(flip.file())
                            || FileContents.isWhole(contents(Files.readAllBytes(flip.file()), flip.file()));
            assertThat(isUndamaged)
                    .as("nothing reported the flipped bit in %s:\n%s", flip.file(), output)
                    .isTrue();
            overwritten++;
        }
    }

    @Override
    public String toString() {
        return flipped + " bits flipped, " + inLog + " of them in the log; " + live + " had an effect, " + liveInLog
                + " of those in the log: found by the scrub " + byScrub + ", by a read or at the start " + byRead
                + ", cut at the start as an unfinished write " + truncated + ", overwritten before any read "
                + overwritten;
    }
}

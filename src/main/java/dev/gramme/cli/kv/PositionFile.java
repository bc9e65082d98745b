package dev.gramme.cli.kv;

import dev.gramme.protocol.changes.Position;
import dev.gramme.protocol.watch.ShardReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The file in which {@code gramme watch --resume} saves how far it has read a change stream: one position for each
 * shard of the stream, separated by commas.
 */
final class PositionFile {
    private static final int MAX_BYTES = 8 << 10;

    private final Path path;

    PositionFile(Path path) {
        this.path = path;
    }

    /** Returns null if the file does not exist. */
    @Nullable
    String read(String bucket) throws IOException {
        if (!Files.exists(path)) {
            return null;
        }
        if (!Files.isRegularFile(path)) {
            throw new IOException("--resume needs a file, and " + path + " is none");
        }
        try (InputStream in = Files.newInputStream(path)) {
            String text = new String(in.readNBytes(MAX_BYTES), StandardCharsets.UTF_8)
                    .replace("\ufeff", "")
                    .strip();
            if (!isValid(bucket, text)) {
                throw new IOException(advice(text.isEmpty() ? "is empty" : "does not hold a position"));
            }
            return text;
        }
    }

    static boolean isValid(String bucket, String positions) {
        return Stream.of(positions.split(",", -1))
                .allMatch(each -> ShardReader.isKeyword(each) || Position.parse(bucket, each) != null);
    }

    String advice(String problem) {
        return "the --resume file " + path + ' ' + problem
                + ". Delete it to begin anew, with --after start for the changes of the last day";
    }

    /** Without the fsync, a crash could leave an empty file. */
    void save(String positions) throws IOException {
        Path next = path.resolveSibling(path.getFileName() + ".new");
        Files.writeString(
                next,
                positions + '\n',
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.DSYNC);
        Files.move(next, path, StandardCopyOption.ATOMIC_MOVE);
    }
}

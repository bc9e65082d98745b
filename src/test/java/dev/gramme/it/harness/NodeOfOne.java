package dev.gramme.it.harness;

import io.quarkus.test.common.QuarkusTestResourceLifecycleManager;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The properties that make the packaged program a server: a cluster of one node with one copy of each key, on a new
 * directory.
 */
public final class NodeOfOne implements QuarkusTestResourceLifecycleManager {
    private static final Path DATA = Path.of("target", "packaged-node").toAbsolutePath();

    @Override
    public Map<String, String> start() {
        deleteData();
        return Map.of(
                "gramme.node-id",
                "n1",
                "gramme.data",
                DATA.toString(),
                "gramme.replicas",
                "1",
                "gramme.bridge",
                "127.0.0.1:0",
                "gramme.memory",
                "1g",
                "gramme.dynamodb",
                "true",
                // Much shorter than in production, so that a test can wait for it.
                "quarkus.http.idle-timeout",
                "3s",
                // The same value as in the command {@code server}.
                "vertx.disableURIValidation",
                "true");
    }

    /** Deletes the data of the last run. */
    private static void deleteData() {
        if (!Files.exists(DATA)) {
            return;
        }
        try (Stream<Path> files = Files.walk(DATA)) {
            List<Path> deepestFirst = files.sorted(Comparator.reverseOrder()).toList();
            for (Path file : deepestFirst) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The process ends later and writes to its directory until then, so a later run deletes it. */
    @Override
    public void stop() {}
}

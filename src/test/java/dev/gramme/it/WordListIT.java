package dev.gramme.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.it.harness.Members;
import dev.gramme.it.harness.Program;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import dev.gramme.testing.Prerequisites;
import java.io.IOException;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Imports part of Debian's word list ({@code wamerican}) into a cluster, while one node is killed and another paused.
 * The import itself is killed too, and continued.
 */
@Tag("native-in-ci")
class WordListIT {
    private static final Path WORDS = Path.of("/usr/share/dict/american-english");
    /** Every tenth word gives enough keys for a minute of load. */
    private static final int STEP = 10;

    private static final int READERS = 48;

    @TempDir
    private Path directory;

    @Test
    void every_word_is_read_back_after_an_import_through_a_killed_and_a_paused_node() throws Exception {
        Prerequisites.require(Files.exists(WORDS), "needs " + WORDS + " (apt-get install wamerican)");
        Path words = Files.write(directory.resolve("words"), sample(Files.readAllLines(WORDS)));
        try (TestCluster cluster = TestCluster.start(directory, 5);
                ExecutorService background = Executors.newVirtualThreadPerTaskExecutor()) {
            String[] command = {
                "import", words.toString(), "--bucket", "words", "--concurrency", "192", "--url", cluster.urls()
            };
            Process killed = Program.start(directory.resolve("killed.txt"), command);
            awaitImported(cluster, words, 0.05);
            killed.destroyForcibly().waitFor();
            Future<Program.Run> importing = background.submit(() -> Program.run(directory, command));
            awaitImported(cluster, words, 0.15);
            cluster.node(5).kill9();
            awaitImported(cluster, words, 0.35);
            cluster.node(4).pause();
            awaitImported(cluster, words, 0.55);
            cluster.node(4).resume();
            cluster.node(5).start();
            Program.Run done = finish(importing);
            assertThat(done.status()).as(done.err()).isZero();
            assertThat(done.err()).startsWith("continuing after record ");
            cluster.awaitReady();
            Members.awaitAllUp(cluster);
            Members.awaitNoHints(cluster);
            readBack(cluster, Files.readAllLines(words));
        }
    }

    private static List<String> sample(List<String> words) {
        return IntStream.range(0, words.size())
                .filter(i -> i % STEP == 0)
                .mapToObj(words::get)
                .toList();
    }

    private static Program.Run finish(Future<Program.Run> importing) throws InterruptedException, ExecutionException {
        return importing.get();
    }

    /** Waits until the import has written this share of the words, according to its progress file. */
    private void awaitImported(TestCluster cluster, Path words, double share) throws IOException {
        long total;
        try (Stream<String> lines = Files.lines(words)) {
            total = lines.count();
        }
        Path progress = directory.resolve("words.gramme-import");
        Awaitility.await("import at " + share)
                .atMost(Duration.ofMinutes(5))
                .pollInterval(Duration.ofMillis(50))
                .until(() -> {
                    if (!Files.exists(progress)) {
                        return false;
                    }
                    String[] fields = Files.readString(progress).strip().split(" ");
                    return fields.length > 1 && Long.parseLong(fields[1]) >= share * total;
                });
    }

    /** Reads every word with R = 2 from different nodes. Each must have exactly one version. */
    private static void readBack(TestCluster cluster, List<String> words) throws InterruptedException {
        Queue<String> wrong = new ConcurrentLinkedQueue<>();
        Semaphore turns = new Semaphore(READERS);
        try (ExecutorService readers = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < words.size(); i++) {
                String word = words.get(i);
                TestNode node = cluster.nodes().get(i % cluster.nodes().size());
                turns.acquire();
                readers.execute(() -> {
                    try {
                        HttpResponse<String> response = node.get("/v1/kv/words/" + encode(word) + "?r=2");
                        if (response.statusCode() != 200 || !response.body().equals(word)) {
                            wrong.add(word + ": " + response.statusCode() + " " + response.body());
                        }
                    } catch (RuntimeException e) {
                        wrong.add(word + ": " + e);
                    } finally {
                        turns.release();
                    }
                });
            }
        }
        List<String> shown = new ArrayList<>(wrong).subList(0, Math.min(10, wrong.size()));
        assertThat(wrong.size()).as("wrong words, for example %s", shown).isZero();
    }

    private static String encode(String word) {
        return URLEncoder.encode(word, StandardCharsets.UTF_8).replace("+", "%20");
    }
}

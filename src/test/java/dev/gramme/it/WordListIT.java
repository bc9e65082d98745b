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
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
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
    /** Every tenth word gives enough keys for the faults, although the native executable needs only seconds. */
    private static final int STEP = 10;

    private static final int READERS = 48;

    @TempDir
    private Path directory;

    @Test
    void every_word_is_read_back_after_an_import_through_a_killed_and_a_paused_node() throws Exception {
        Prerequisites.require(Files.exists(WORDS), "needs " + WORDS + " (apt-get install wamerican)");
        Path words = Files.write(directory.resolve("words"), sample(Files.readAllLines(WORDS)));
        try (TestCluster cluster = TestCluster.start(directory, 5)) {
            try (RunningImport killed = new RunningImport(cluster, words, directory.resolve("killed.txt"))) {
                killed.awaitRunningAt(0.05);
            }
            try (RunningImport continued = new RunningImport(cluster, words, directory.resolve("continued.txt"))) {
                continued.awaitRunningAt(0.15);
                cluster.node(5).kill9();
                continued.awaitRunningAt(0.35);
                cluster.node(4).pause();
                continued.awaitImported(0.55);
                cluster.node(4).resume();
                cluster.node(5).start();
                continued.awaitSuccess();
                assertThat(continued.output()).startsWith("continuing after record ");
            }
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

    /** A {@code gramme import} in the background. Closing kills it. */
    private static final class RunningImport implements AutoCloseable {
        private static final Duration TIMEOUT = Duration.ofMinutes(5);

        private final Path log;
        private final Path progress;
        private final long total;
        private final Process process;

        RunningImport(TestCluster cluster, Path words, Path log) throws IOException {
            this.log = log;
            this.progress = words.resolveSibling(words.getFileName() + ".gramme-import");
            this.total = Files.readAllLines(words).size();
            this.process = Program.start(
                    log,
                    "import",
                    words.toString(),
                    "--bucket",
                    "words",
                    "--concurrency",
                    "192",
                    "--url",
                    cluster.urls());
        }

        /** As {@link #awaitImported}, but the import must still run, or the next fault would test nothing. */
        void awaitRunningAt(double share) throws IOException {
            awaitImported(share);
            assertThat(process.isAlive())
                    .as("still running at %s: %s", share, report())
                    .isTrue();
        }

        /**
         * Waits until this share of the words is written. The progress file may never show it: while one batch waits
         * for a paused node, the others can write all later words. The import then ends with that batch, and deletes
         * the file.
         */
        void awaitImported(double share) throws IOException {
            await("import at " + share, () -> !process.isAlive() || savedProgress() >= share * total);
        }

        void awaitSuccess() throws IOException {
            await("the end of the import", () -> !process.isAlive());
        }

        /** Also fails if the import has ended with an error. */
        private void await(String what, Callable<Boolean> condition) throws IOException {
            try {
                Awaitility.await(what)
                        .atMost(TIMEOUT)
                        .pollInterval(Duration.ofMillis(50))
                        .until(condition);
            } catch (ConditionTimeoutException timeout) {
                throw new AssertionError(timeout.getMessage() + "\n" + report(), timeout);
            }
            if (!process.isAlive() && process.exitValue() != 0) {
                throw new AssertionError("while waiting for " + what + ": " + report());
            }
        }

        private long savedProgress() throws IOException {
            try {
                return Long.parseLong(Files.readString(progress).split(" ", -1)[1]);
            } catch (NoSuchFileException notYetOrNoLonger) {
                return 0;
            }
        }

        String output() throws IOException {
            return Files.readString(log);
        }

        private String report() throws IOException {
            String state = process.isAlive() ? "is running" : "has ended with status " + process.exitValue();
            return "the import " + state + ", and its progress file shows " + savedProgress() + " of " + total + "\n"
                    + output();
        }

        @Override
        public void close() {
            process.destroyForcibly().onExit().join();
        }
    }
}

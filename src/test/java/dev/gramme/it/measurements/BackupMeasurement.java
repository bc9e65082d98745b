package dev.gramme.it.measurements;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.it.harness.Figures;
import dev.gramme.it.harness.Members;
import dev.gramme.it.harness.Program;
import dev.gramme.it.harness.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures a backup and a restore of many keys: from five nodes, again without any changes, and into three nodes of
 * another cluster. Every key is then read back with all its siblings.
 *
 * <p>The test also backs up those three nodes and compares the files of both backups. Two files have the same name only
 * if every key in them has the same state, down to its dots. Exactly one file differs, because it holds the record of
 * the first restore.
 *
 * <p>Start it by hand, after {@code mvn package -DskipTests}:
 *
 * <pre>mvn -Dit.test=BackupMeasurement -Dgramme.backup.keys=1000000 failsafe:integration-test</pre>
 *
 * <p>The table is printed and written to {@code target/figures/backup.md}. System properties:
 *
 * <ul>
 *   <li>{@code gramme.backup.keys}: number of keys (100,000)
 *   <li>{@code gramme.backup.valueBytes}: size of each value (100)
 *   <li>{@code gramme.backup.minutes}: time limit for writing the keys (60)
 * </ul>
 */
class BackupMeasurement {
    private static final int KEYS = Integer.getInteger("gramme.backup.keys", 100_000);
    private static final int VALUE_BYTES = Integer.getInteger("gramme.backup.valueBytes", 100);
    private static final Duration TIMEOUT = Duration.ofMinutes(Integer.getInteger("gramme.backup.minutes", 60));

    @TempDir
    private Path directory;

    private final StringBuilder table = new StringBuilder();

    private interface Step {
        /** Runs the step and returns what to report about it. */
        String run() throws IOException, InterruptedException;
    }

    @Test
    void five_nodes_are_backed_up_and_restored_into_three() throws Exception {
        ManyKeys keys = new ManyKeys(KEYS, VALUE_BYTES);
        Path backup = directory.resolve("backup");
        table.append(String.format(
                Locale.ROOT,
                "%,d keys of values of %d bytes, %,d of them with two siblings; N = 3, 256 partitions\n\n"
                        + "| step | seconds | result |\n"
                        + "|---|---|---|\n",
                KEYS,
                VALUE_BYTES,
                keys.withSiblings()));
        try (TestCluster source =
                TestCluster.start(Files.createDirectory(directory.resolve("source")), 5, "--cluster", "source")) {
            timed("write to five nodes", () -> {
                keys.write(source.nodes(), TIMEOUT);
                return "";
            });
            Members.awaitNoHints(source);
            run("back up five nodes", "backup", "--to", backup.toString(), "--url", source.urls());
            run("back up again without changes", "backup", "--to", backup.toString(), "--url", source.urls());
        }
        run("verify the backup", "restore", "--from", backup.toString(), "--verify-only");
        try (TestCluster target =
                TestCluster.start(Files.createDirectory(directory.resolve("target")), 3, "--cluster", "target")) {
            run("restore into three nodes", "restore", "--from", backup.toString(), "--url", target.urls());
            Path again = directory.resolve("again");
            run("back up those three", "backup", "--to", again.toString(), "--url", target.urls());
            SortedSet<String> others = names(again);
            others.removeAll(names(backup));
            assertThat(others).as("the file with the record of the restore").hasSize(1);
            timed("read every key from them, R = 2", () -> {
                assertThat(keys.findWrong(target.nodes())).isEmpty();
                return KEYS + " keys, with every value and sibling as written";
            });
        }
    }

    private static SortedSet<String> names(Path backup) throws IOException {
        try (Stream<Path> files = Files.list(backup.resolve("data"))) {
            SortedSet<String> names = new TreeSet<>();
            files.forEach(file -> names.add(file.getFileName().toString()));
            return names;
        }
    }

    private void run(String step, String... arguments) throws IOException, InterruptedException {
        timed(step, () -> {
            Program.Run run = Program.run(directory, TIMEOUT, arguments);
            assertThat(run.status()).as(run.out() + run.err()).isZero();
            return run.out().strip();
        });
    }

    /** Prints the table after each step, because a later one may fail. */
    private void timed(String step, Step work) throws IOException, InterruptedException {
        long start = System.nanoTime();
        String result = work.run();
        table.append(
                String.format(Locale.ROOT, "| %s | %.1f | %s |\n", step, (System.nanoTime() - start) / 1e9, result));
        Figures.show("backup", table.toString());
    }
}

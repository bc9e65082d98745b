package dev.gramme.it.torture;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.it.harness.Members;
import dev.gramme.it.harness.Place;
import dev.gramme.it.harness.Shell;
import dev.gramme.it.harness.TestNode;
import dev.gramme.it.torture.Probes.Probe;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.awaitility.Awaitility;

/**
 * Backs the cluster of a campaign up, always into the same directory, and restores it. A restore into the running
 * cluster must bring nothing back that was replaced or deleted since, which the clients would see.
 */
record Backups(Stage stage) {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    List<Fault> all() {
        return List.of(
                new Fault("kill during a backup", this::killDuringBackup),
                new Fault("kill during a restore", this::killDuringRestore));
    }

    private void killDuringBackup() throws IOException, InterruptedException {
        List<TestNode> nodes = stage.shuffledNodes();
        Path files = Files.createDirectories(backup().resolve("data"));
        long before = files.toFile().lastModified();
        Process first = start(nodes.get(0).commandAtUrl("backup", "--to", backup().toString(), "--concurrency", "1"));
        killWhen(() -> files.toFile().lastModified() != before, first, nodes.get(1), Probe.KILLED_IN_BACKUP);
        backUp();
    }

    private void killDuringRestore() throws IOException, InterruptedException {
        List<TestNode> nodes = stage.shuffledNodes();
        backUp();
        stage.last();
        List<String> restore =
                nodes.get(0).commandAtUrl("restore", "--from", backup().toString(), "--concurrency", "1");
        long before = backup().toFile().lastModified();
        killWhen(
                () -> backup().toFile().lastModified() != before,
                start(restore),
                nodes.get(1),
                Probe.KILLED_IN_RESTORE);
        boolean isRestored = awaitEnd(start(restore)) == 0;
        stage.probes().record(Probe.RESTORED, isRestored);
        if (!isRestored) {
            assertThat(output()).as("only a purge of deletes excuses a refusal").contains("--return-deleted");
        }
    }

    /** Kills a node once a command is at work, and starts it again. The command may fail. */
    private void killWhen(BooleanSupplier isAtWork, Process command, TestNode node, Probe probe)
            throws InterruptedException {
        try {
            Awaitility.await("the command is at work")
                    .atMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(10))
                    .until(() -> !command.isAlive() || isAtWork.getAsBoolean());
            node.kill9();
            stage.probes().record(probe, command.isAlive());
            node.start().awaitReady();
        } finally {
            awaitEnd(command);
        }
        Members.awaitAllUp(stage.cluster());
    }

    private void backUp() throws IOException, InterruptedException {
        assertSucceeds(stage.cluster().node(1).commandAtUrl("backup", "--to", backup().toString()));
    }

    /** Makes a last backup, and restores it into a new cluster of one node. */
    TestNode restoreElsewhere(String... flags) throws IOException, InterruptedException {
        Path directory = stage.directory();
        List<String> all = new ArrayList<>(List.of("--cluster", "copy", "--replicas", "1", "--partitions", "8"));
        all.addAll(List.of(flags));
        TestNode copy =
                new TestNode("copy", Place.onLoopback(), directory.resolve("copy"), directory.resolve("copy.log"), all);
        try {
            copy.start();
            backUp();
            copy.awaitReady();
            assertSucceeds(copy.commandAtUrl("restore", "--from", backup().toString()));
            return copy;
        } catch (Throwable e) {
            copy.close();
            throw e;
        }
    }

    private void assertSucceeds(List<String> command) throws IOException, InterruptedException {
        int status = awaitEnd(start(command));
        assertThat(status).as(output()).isZero();
    }

    private Process start(List<String> command) throws IOException {
        return Shell.logged(stage.directory().resolve("command.txt"), command).start();
    }

    private static int awaitEnd(Process command) throws InterruptedException {
        try {
            assertThat(command.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .as("the command has ended")
                    .isTrue();
            return command.exitValue();
        } finally {
            command.destroyForcibly();
        }
    }

    private String output() throws IOException {
        return Files.readString(stage.directory().resolve("command.txt"));
    }

    private Path backup() {
        return stage.directory().resolve("backup");
    }
}

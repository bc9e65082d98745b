package dev.gramme.it.development;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.client.Bucket;
import dev.gramme.client.Gramme;
import dev.gramme.client.RequestFailedException;
import dev.gramme.it.harness.Members;
import dev.gramme.it.harness.Shell;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.testing.Prerequisites;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("native-in-ci")
class LocksIT {
    private static final Duration SOON = Duration.ofMinutes(2);

    @TempDir
    private Path directory;

    private final List<Process> processes = new ArrayList<>();
    private Bucket<LockContenders.Ledger> ledgers;

    @AfterEach
    void stop() {
        processes.forEach(Workspace::kill);
    }

    @Test
    void contenders_in_three_languages_never_commit_with_an_outdated_token_under_pauses_and_kills() throws Exception {
        Python.require();
        Path typescript = buildTypeScriptContenders();
        try (TestCluster cluster = TestCluster.start(directory, 3, "--partitions", "8");
                Gramme gramme = Gramme.connect(cluster.node(3).url())) {
            Members.awaitComplete(cluster);
            gramme.ensure("locks", Map.of("consistency", "strong"));
            ledgers = gramme.bucket("locks", LockContenders.Ledger.class);
            ledgers.put("ledger", new LockContenders.Ledger(0, List.of()));
            start(javaContenders(cluster));
            start(new ProcessBuilder("node", typescript.toString(), cluster.urls()));
            start(Python.program("contenders.py", cluster.urls(), "threads"));
            start(Python.program("contenders.py", cluster.urls(), "asyncio"));
            awaitCommits();

            signalHolder(0, "STOP");
            cluster.node(1).kill9();
            resumeOutdatedHolder(0);
            cluster.node(1).start().awaitReady();
            Members.awaitAllUp(cluster);
            for (int process = 1; process < processes.size(); process++) {
                signalHolder(process, "STOP");
                resumeOutdatedHolder(process);
            }

            signalHolder(2, "KILL");
            cluster.node(2).pause();
            awaitCommits();
            cluster.node(2).resume();
            signalHolder(1, "KILL");
            signalHolder(0, "KILL");
            awaitCommits();

            LockContenders.Ledger ledger = ledger();
            assertThat(ledger.tokens()).isSorted().doesNotHaveDuplicates().hasSize(ledger.count());
        }
    }

    private Path buildTypeScriptContenders() throws IOException, InterruptedException {
        Prerequisites.requirePrograms("node", "npm");
        Workspace workspace = new Workspace(directory);
        Path client = workspace.copy("clients/typescript");
        String build =
                "npm ci --ignore-scripts --no-audit --no-fund --prefer-offline && node_modules/.bin/tsc --noCheck";
        workspace.run(new ProcessBuilder("sh", "-c", build).directory(client.toFile()));
        return client.resolve("dist/test/contenders.js");
    }

    private static ProcessBuilder javaContenders(TestCluster cluster) {
        return new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                LockContenders.class.getName(),
                cluster.urls());
    }

    private void start(ProcessBuilder contenders) throws IOException {
        processes.add(contenders
                .redirectErrorStream(true)
                .redirectOutput(log(processes.size()).toFile())
                .start());
    }

    private void signalHolder(int process, String signal) throws IOException {
        processes
                .get(process)
                .outputWriter(StandardCharsets.UTF_8)
                .append(signal + "\n")
                .flush();
        awaitLog(process, "holding at " + signal);
    }

    private void resumeOutdatedHolder(int process) throws IOException, InterruptedException {
        awaitCommits();
        Shell.run("kill", "-CONT", Long.toString(processes.get(process).pid()));
        awaitLog(process, "told of the loss", "ConditionFailed");
    }

    private void awaitCommits() {
        int goal = ledger().tokens().size() + 10;
        Awaitility.await().atMost(SOON).until(() -> ledger().tokens().size() >= goal);
    }

    /** With one node away, a read times out if a busy host stalls another. */
    private LockContenders.Ledger ledger() {
        return Awaitility.await()
                .atMost(SOON)
                .ignoreExceptionsInstanceOf(RequestFailedException.class)
                .until(() -> ledgers.get("ledger"), Optional::isPresent)
                .orElseThrow();
    }

    private void awaitLog(int process, String... lines) {
        Awaitility.await()
                .atMost(SOON)
                .untilAsserted(() -> assertThat(log(process)).content().contains(lines));
    }

    private Path log(int process) {
        return directory.resolve("contenders-" + process + ".log");
    }
}

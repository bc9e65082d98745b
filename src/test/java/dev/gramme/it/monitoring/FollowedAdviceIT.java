package dev.gramme.it.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.cli.Terminal;
import dev.gramme.it.harness.Members;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import dev.gramme.it.harness.Values;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** One mishap after another hits n4, and an operator does exactly what the doctor says. */
@Tag("native-in-ci")
@Tag("mostly-waits")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class FollowedAdviceIT {
    private static final Pattern COMMAND = Pattern.compile("`gramme (cluster [^`]*)`");
    private static final Drill DRILL = new Drill();

    @TempDir
    private static Path directory;

    private static TestCluster cluster;
    private static TestNode healthy;
    private static TestNode sick;

    @BeforeAll
    static void start() {
        cluster = TestCluster.start(directory, 4, "--partitions=8");
        Members.awaitAllUp(cluster);
        Members.awaitComplete(cluster);
        healthy = cluster.node(1);
        sick = cluster.node(4);
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    @Order(1)
    void a_failed_backup_is_reported_until_one_completes() throws Exception {
        Path location = Files.createDirectory(directory.resolve("backups"));
        Path obstacle = Files.createFile(location.resolve("data"));
        soon().until(() -> healthy.put("/v1/kv/b/before?w=3", "1").statusCode() == 204);
        assertThat(run("backup --to " + location).status()).isNotZero();
        adviceOf("backup-failed", "gramme backup");

        Files.delete(obstacle);
        soon().until(() -> run("backup --to " + location).status() == 0);
        awaitEndOf("backup-failed");
    }

    @Test
    @Order(2)
    void a_node_that_started_without_its_volume_goes_back_to_it() throws Exception {
        DRILL.fault("n4", "empty data directory", "rolled back", "without a clean shutdown");
        Path volume = directory.resolve("volume");
        sick.stop();
        Files.move(sick.data(), volume);
        sick.start().awaitReady();
        assertThat(adviceOf("empty-directory", "mount the volume")).contains("volume is not mounted");
        soon().until(() -> sick.put("/v1/kv/b/meanwhile?w=3", "2").statusCode() == 204);

        sick.stop();
        sick.wipe();
        Files.deleteIfExists(sick.data());
        Files.move(volume, sick.data());
        sick.start().awaitReady();
        awaitEndOf("empty-directory");
        for (String key : List.of("before", "meanwhile")) {
            soon().until(() -> sick.status("/v1/kv/b/" + key) == 200);
        }
    }

    @Test
    @Order(3)
    void the_third_restart_is_a_loop() throws Exception {
        Members.awaitAllUp(cluster);
        sick.kill9();
        sick.start().awaitReady();
        adviceOf("restart-loop", "no clean shutdown");
    }

    @Test
    @Order(4)
    void a_change_that_waits_for_a_dead_member_is_cancelled_or_goes_on_without_it() throws Exception {
        sick.kill9();
        soon().until(() -> "down".equals(Members.liveness(healthy).get("n4")));
        beginChange();
        follow(adviceOf("ring-change-blocked", "cancel"), "cancel");
        awaitEndOf("ring-change-blocked");

        beginChange();
        follow(adviceOf("ring-change-blocked", "cluster evict"), "cluster evict");
        awaitEndOf("ring-change-blocked");

        follow(adviceOf("member-evicted", "remove --force n4"), "remove --force");
        awaitEndOf("member-evicted");
        assertThat(healthy.status("/v1/kv/b/meanwhile")).isEqualTo(200);
    }

    private static void beginChange() {
        mustRun("cluster weight n2 150");
        mustRun("cluster commit");
    }

    /** Runs the commands of the sentence that has these words. */
    private static void follow(String advice, String words) {
        String sentence = Pattern.compile("(?<=\\.) ")
                .splitAsStream(advice)
                .filter(each -> each.contains(words))
                .findFirst()
                .orElseThrow();
        COMMAND.matcher(sentence).results().forEach(command -> mustRun(command.group(1)));
    }

    private static void mustRun(String command) {
        Terminal.Run run = run(command.equals("cluster commit") ? command + " --yes" : command);
        assertThat(run.status()).as(command + ": " + run.err()).isZero();
    }

    private static Terminal.Run run(String command) {
        List<String> words = new ArrayList<>(List.of(command.split(" ")));
        words.add("--url=" + healthy.url());
        return Terminal.run(words.toArray(String[]::new));
    }

    private static String adviceOf(String rule, String words) {
        return awaitAdvice(rule, advice -> advice.orElse("").contains(words)).orElseThrow();
    }

    private static void awaitEndOf(String rule) {
        awaitAdvice(rule, Optional::isEmpty);
    }

    private static Optional<String> awaitAdvice(String rule, Predicate<Optional<String>> isAwaited) {
        return Objects.requireNonNull(soon().until(
                        () -> Values.json(DRILL.ask(healthy))
                                .path("findings")
                                .valueStream()
                                .filter(finding -> finding.path("rule").asText().equals(rule))
                                .map(finding -> finding.path("advice"))
                                .map(JsonNode::asText)
                                .findFirst(),
                        isAwaited));
    }

    private static ConditionFactory soon() {
        return Awaitility.await()
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(500))
                .ignoreExceptionsInstanceOf(UncheckedIOException.class)
                .atMost(Duration.ofMinutes(2));
    }
}

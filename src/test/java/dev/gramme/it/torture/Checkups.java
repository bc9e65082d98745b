package dev.gramme.it.torture;

import dev.gramme.api.Json;
import dev.gramme.api.cluster.Diagnosis;
import dev.gramme.api.cluster.Diagnosis.Finding;
import dev.gramme.it.harness.TestNode;
import dev.gramme.it.monitoring.Drill;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Asks the doctor during a campaign. Whenever clients have suffered for half a minute, it must have named a member. The
 * random faults are mostly shorter, so the campaign ends with {@link #drills} that last until it names the right one.
 * A failed check goes to the {@link CheckupLog}, and the campaign continues.
 */
final class Checkups implements AutoCloseable {
    private static final Duration HALF_A_MINUTE = Duration.ofSeconds(30);
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Duration GAP = Duration.ofSeconds(3);
    private static final Duration SILENCE = Duration.ofSeconds(10);

    /** These stay true between faults, because of the campaign's setup, its workloads or earlier damage. */
    private static final Set<String> PERMANENT = Set.of(
            "unsecured",
            "hot-key",
            "many-siblings",
            "backup-failed",
            "backup-overdue",
            "restart-loop",
            "empty-directory",
            "disk-damage",
            "disk-filling",
            "requests-refused");

    /** These list the nodes that suffer, which need not be at fault. */
    private static final Set<String> EFFECTS =
            Set.of("requests-failing", "slow-requests", "task-stalled", "stream-lag", "purge-blocked", "no-report");

    private interface LastingFault {
        void run(TestNode victim, TestNode other) throws Exception;
    }

    private final Stage stage;
    private final Service service;
    private final CheckupLog log;
    private final boolean isStrict;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final Future<?> watching;
    private int turn;
    private long failedAttempts;
    private long explainedNanos = System.nanoTime();

    /** @param isStrict false on a host that may be busy, where neither silence nor speed can be demanded */
    Checkups(Stage stage, Service service, CheckupLog log, boolean isStrict) {
        this.stage = stage;
        this.service = service;
        this.log = log;
        this.isStrict = isStrict;
        this.watching = timer.scheduleWithFixedDelay(this::watch, 0, GAP.toNanos(), TimeUnit.NANOSECONDS);
    }

    private Duration limit() {
        return isStrict ? HALF_A_MINUTE : TIMEOUT;
    }

    private void watch() {
        long before = failedAttempts;
        failedAttempts = service.failedAttempts();
        List<TestNode> nodes = List.copyOf(stage.cluster().nodes());
        TestNode asked = nodes.get(turn++ % nodes.size());
        Optional<List<Finding>> findings = ask(asked);
        if (failedAttempts == before || findings.orElse(List.of()).stream().anyMatch(Checkups::blames)) {
            explainedNanos = System.nanoTime();
        } else if (findings.isPresent() && System.nanoTime() - explainedNanos >= limit().toNanos()) {
            log.missed("named no member while clients suffered for " + limit().toSeconds() + " s", asked);
            explainedNanos = System.nanoTime();
        }
    }

    private static boolean blames(Finding finding) {
        return !finding.nodes().isEmpty() && !EFFECTS.contains(finding.rule());
    }

    private static boolean isAlarm(Finding finding) {
        return !finding.level().equals("info");
    }

    /** Empty if the node does not answer. */
    private Optional<List<Finding>> ask(TestNode node) {
        Optional<List<Finding>> findings = findingsAt(node);
        log.answered(node, findings);
        return findings;
    }

    private static Optional<List<Finding>> findingsAt(TestNode node) {
        try {
            HttpResponse<String> answer =
                    node.send("/v1/cluster/doctor", request -> request.timeout(GAP.multipliedBy(2)));
            if (answer.statusCode() != 200) {
                return Optional.empty();
            }
            Diagnosis diagnosis = Json.read(answer.body().getBytes(StandardCharsets.UTF_8), Diagnosis.class);
            return Optional.of(diagnosis.findings().stream()
                    .filter(finding -> !PERMANENT.contains(finding.rule()))
                    .filter(finding -> !finding.title().endsWith("without a clean shutdown"))
                    .toList());
        } catch (UncheckedIOException | IOException isDown) {
            return Optional.empty();
        }
    }

    List<Fault> drills() {
        Fault freeze = drill("freeze", this::freeze);
        return isStrict
                ? List.of(
                        drill("stutter", this::stutter),
                        drill("stalling disk", this::stallDisk),
                        drill("broken link", this::breakLink),
                        freeze)
                : List.of(freeze);
    }

    private Fault drill(String name, LastingFault fault) {
        return new Fault(name + ", until the doctor names it", () -> {
            List<TestNode> nodes = stage.shuffledNodes();
            if (isStrict) {
                expect(
                        "did not fall silent",
                        nodes.getLast(),
                        Awaitility.await().during(SILENCE).atMost(TIMEOUT),
                        findings -> findings.stream().noneMatch(Checkups::isAlarm));
            }
            fault.run(nodes.getFirst(), nodes.getLast());
        });
    }

    private void freeze(TestNode victim, TestNode other) throws Exception {
        victim.pause();
        try {
            repeatUntilNamed(() -> stage.pass(100, 200), other, victim);
        } finally {
            victim.resume();
        }
    }

    private void stutter(TestNode victim, TestNode other) throws Exception {
        Fault.Happening once = () -> {
            victim.pause();
            stage.pass(300, 600);
            victim.resume();
            stage.pass(300, 900);
        };
        repeatUntilNamed(once, other, victim);
    }

    private void stallDisk(TestNode victim, TestNode other) throws Exception {
        repeatUntilNamed(() -> stage.disks().stall(victim, () -> stage.pass(2_000, 3_000)), other, victim);
    }

    private void breakLink(TestNode victim, TestNode other) throws Exception {
        stage.network()
                .lose(stage.network().hostOf(victim.id()), stage.network().hostOf(other.id()));
        try {
            repeatUntilNamed(() -> stage.pass(100, 200), other, victim, other);
        } finally {
            stage.network().heal();
        }
    }

    /** Repeats a step until one finding blames exactly the culprits. */
    private void repeatUntilNamed(Fault.Happening step, TestNode asked, TestNode... culprits) throws Exception {
        List<String> names = Stream.of(culprits).map(TestNode::id).sorted().toList();
        Predicate<Finding> isRight = finding ->
                isAlarm(finding) && blames(finding) && finding.nodes().equals(names);
        CompletableFuture<Void> named = CompletableFuture.runAsync(
                () -> expect(
                        "did not name " + names + " in time",
                        asked,
                        Awaitility.await().atMost(limit()),
                        findings -> {
                            checkTruth(findings, names, asked);
                            return findings.stream().anyMatch(isRight);
                        }),
                Thread::startVirtualThread);
        while (!named.isDone()) {
            step.happen();
        }
        named.join();
    }

    /** Logs the untruths among the findings. Only a strict campaign has waited for those of earlier faults to end. */
    private void checkTruth(List<Finding> findings, List<String> culprits, TestNode asked) {
        if (isStrict) {
            Drill drill = new Drill();
            culprits.forEach(drill::fault);
            drill.untruths(findings).forEach(untruth -> log.missed(untruth, asked));
        }
    }

    private void expect(String otherwise, TestNode asked, ConditionFactory waiting, Predicate<List<Finding>> holds) {
        try {
            waiting.pollInterval(Duration.ofSeconds(1))
                    .until(() -> ask(asked).filter(holds).isPresent());
        } catch (ConditionTimeoutException e) {
            log.missed(otherwise, asked);
        }
    }

    @Override
    public void close() {
        timer.close();
        if (watching.state() == Future.State.FAILED) {
            throw new AssertionError("the doctor could not be asked", watching.exceptionNow());
        }
    }
}

package dev.gramme.it.torture;

import static java.nio.file.StandardWatchEventKinds.ENTRY_CREATE;
import static java.nio.file.StandardWatchEventKinds.ENTRY_MODIFY;

import dev.gramme.it.harness.Members;
import dev.gramme.it.harness.Program;
import dev.gramme.it.harness.TestNode;
import dev.gramme.it.torture.Probes.Probe;
import dev.gramme.storage.Fixture;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Kills, pauses and restarts nodes, and sets their clocks wrong. */
record ProcessFaults(Stage stage, Clients clients) {
    private static final int MOST_WRONG_SECONDS = 15;

    /** Enough for a slow start, and the ten quiet seconds after which a node compacts its files. */
    private static final Duration WATCH_TIME = Duration.ofSeconds(45);

    private static final int BALLAST_KEYS = 8;
    private static final int BALLAST_BYTES = 400_000;

    List<Fault> all() {
        List<Fault> faults = new ArrayList<>(List.of(
                new Fault("kill", this::kill),
                new Fault("kill all nodes", this::killAll),
                new Fault("kill during the start", this::killDuringStart),
                new Fault("kill during recovery", this::killDuringRecovery),
                new Fault("kill during a checkpoint", this::killDuringCheckpoint),
                new Fault("kill during compaction", this::killDuringCompaction),
                new Fault("pause", this::pause),
                new Fault("stutter", this::stutter),
                new Fault("short freezes", this::freezeBriefly),
                new Fault("rolling restart", () -> restartAll(Program.own()))));
        if (WrongClock.isPossible()) {
            faults.add(new Fault("wrong clock", this::wrongClock));
        } else {
            stage.probes().recordImpossible("wrong clock (needs faketime)");
        }
        return faults;
    }

    private void kill() throws InterruptedException {
        List<TestNode> nodes = stage.shuffledNodes();
        nodes.getFirst().kill9();
        stage.pauseSometimes(nodes.getLast());
        stage.pass(0, 5_000);
        nodes.getFirst().start().awaitReady();
    }

    private void killAll() throws InterruptedException {
        for (TestNode node : stage.shuffledNodes()) {
            node.kill9();
        }
        stage.cluster().nodes().forEach(TestNode::start);
        stage.cluster().awaitReady();
    }

    private void killDuringStart() throws InterruptedException {
        TestNode node = stage.anyNode();
        for (int i = 0; i < 3; i++) {
            node.kill9();
            node.start();
            stage.pass(0, 2_500);
        }
        node.awaitReady();
    }

    /** Kills a node when it has begun to change the directory that the last kill has left. */
    private void killDuringRecovery() throws IOException, InterruptedException {
        TestNode node = stage.anyNode();
        node.kill9();
        int logged = node.log().length();
        killAtChange(node, node.data().resolve("log"), "", node::start);
        stage.probes()
                .record(Probe.KILLED_IN_RECOVERY, !node.log().substring(logged).contains(" is up: "));
        node.start().awaitReady();
    }

    /** A node that is told to stop writes all its changes to the partitions' files. */
    private void killDuringCheckpoint() throws IOException, InterruptedException {
        TestNode node = stage.anyNode();
        stage.probes()
                .record(Probe.KILLED_IN_CHECKPOINT, killAtChange(node, partitionsOf(node), ".mv", node::terminate));
        node.start().awaitReady();
    }

    /** Leaves large replaced values in the node's files first, so that they are worth compacting. */
    private void killDuringCompaction() throws IOException, InterruptedException {
        TestNode node = stage.anyNode();
        clients.setPolicy("ballast", "last-write-wins");
        putBallast(Fixture.noise(1, BALLAST_BYTES));
        node.stop();
        node.start().awaitReady();
        putBallast("x");
        node.stop();
        stage.probes()
                .record(Probe.KILLED_IN_COMPACTION, killAtChange(node, partitionsOf(node), ".mv.new", node::start));
        node.start().awaitReady();
    }

    private void putBallast(String value) {
        for (int i = 0; i < BALLAST_KEYS; i++) {
            clients.insist(
                    "/v1/kv/ballast/" + i + "?w=3", request -> request.PUT(HttpRequest.BodyPublishers.ofString(value)));
        }
    }

    private static Path partitionsOf(TestNode node) {
        return node.data().resolve("partitions");
    }

    /**
     * Kills a node as soon as it writes a file whose name ends like this, or when it has not done so for long.
     *
     * @return whether it wrote such a file
     */
    private static boolean killAtChange(TestNode node, Path directory, String suffix, Runnable cause)
            throws IOException, InterruptedException {
        try (WatchService watch = directory.getFileSystem().newWatchService()) {
            directory.register(watch, ENTRY_CREATE, ENTRY_MODIFY);
            cause.run();
            long deadlineNanos = System.nanoTime() + WATCH_TIME.toNanos();
            boolean isChanged = false;
            while (!isChanged && node.runs() && System.nanoTime() < deadlineNanos) {
                WatchKey key = watch.poll(100, TimeUnit.MILLISECONDS);
                if (key != null) {
                    isChanged = key.pollEvents().stream()
                            .anyMatch(event -> String.valueOf(event.context()).endsWith(suffix));
                    key.reset();
                }
            }
            node.kill9();
            return isChanged;
        }
    }

    private void pause() {
        TestNode node = stage.anyNode();
        node.pause();
        stage.last();
        node.resume();
    }

    /** The node does nothing most of the time, as if others had taken its CPU. */
    private void stutter() {
        TestNode node = stage.anyNode();
        for (int i = 0; i < 30; i++) {
            node.pause();
            stage.pass(0, 400);
            node.resume();
            stage.pass(0, 100);
        }
    }

    /** Each freeze is too short for the failure detector, and for the node to refuse what has waited through it. */
    private void freezeBriefly() {
        for (int i = 0; i < 15; i++) {
            TestNode node = stage.anyNode();
            node.pause();
            stage.pass(20, 700);
            node.resume();
            stage.pass(0, 300);
        }
    }

    /** Restarts one node after the other, with this build. */
    void restartAll(Program.Build build) throws InterruptedException {
        for (TestNode node : stage.shuffledNodes()) {
            node.stop();
            node.upgradeTo(build).start().awaitReady();
            Members.awaitAllUp(stage.cluster());
        }
    }

    private void wrongClock() throws InterruptedException {
        TestNode node = stage.anyNode();
        Duration error = Duration.ofSeconds(
                stage.random().nextInt(2, MOST_WRONG_SECONDS) * (stage.random().nextBoolean() ? 1L : -1L));
        node.stop();
        long fromNanos = stage.circumstances().nowNanos();
        node.withClock(error).start().awaitReady();
        stage.last();
        node.stop();
        stage.circumstances().recordWrongClock(fromNanos, error);
        node.withClock(Duration.ZERO).start().awaitReady();
    }
}

package dev.gramme.it.measurements.sick;

import dev.gramme.it.harness.Members;
import dev.gramme.it.harness.Operator;
import dev.gramme.it.harness.Place;
import dev.gramme.it.harness.Program;
import dev.gramme.it.harness.Relay;
import dev.gramme.it.harness.Shell;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import dev.gramme.testing.FreePorts;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Six nodes, the last of which can be made sick. */
final class SickCluster implements AutoCloseable {
    private static final int NODES = 6;
    private static final String SENT_MESSAGES = "gramme_bridge_sent_messages";

    private final Path slowDisk;
    private final TestCluster cluster;
    private final TestNode victim;
    private final Relay link = new Relay();
    private String victimUrl;
    /** A restart resets the node's counter. */
    private double sentBeforeRestarts;

    SickCluster(Program.Build build, Path directory) throws IOException, InterruptedException {
        Path library = directory.resolve("slow.so");
        Shell.run("gcc", "-shared", "-fPIC", "-o", library.toString(), "src/test/resources/monitoring/slow-fsync.c");
        slowDisk = directory.resolve("slow");
        List<String> preload = List.of("env", "LD_PRELOAD=" + library, "SLOW_FSYNC_SWITCH=" + slowDisk);
        Place.Chooser places = id -> {
            Place place = Place.onLoopback();
            return id.equals("n" + NODES) ? new Place(preload, place.http(), place.bridge(), place.url()) : place;
        };
        cluster = TestCluster.start(build, directory, places, NODES, "--dynamodb");
        victim = cluster.node(NODES);
        victimUrl = victim.url();
    }

    List<String> healthyUrls() {
        return cluster.nodes().stream().limit(NODES - 1).map(TestNode::url).toList();
    }

    String allUrls() {
        return String.join(",", healthyUrls()) + ',' + victimUrl;
    }

    double sentMessages() {
        return sentBeforeRestarts
                + cluster.nodes().stream()
                        .mapToDouble(node -> node.metric(SENT_MESSAGES))
                        .sum();
    }

    void awaitWhole() {
        Members.awaitAllUp(cluster);
        Members.awaitComplete(cluster);
        Members.awaitNoHints(cluster);
    }

    /** Restarts the node behind the link, which has no delay yet. */
    void insertLink() throws IOException, InterruptedException {
        String http = behindLink(victim.http());
        victim.stop();
        victim.with("--advertise", behindLink(victim.bridge()), "--advertise-http", http)
                .start()
                .awaitReady();
        victimUrl = "http://" + http;
        awaitWhole();
    }

    /** Both addresses are host:port. */
    private String behindLink(String address) throws IOException {
        int port = FreePorts.next();
        link.forward(port, Integer.parseInt(address.replaceFirst(".*:", "")));
        return "127.0.0.1:" + port;
    }

    /** Returns when the node is well again. */
    void suffer(Sickness sickness, Duration time) throws IOException, InterruptedException {
        switch (sickness) {
            case HEALTHY -> Thread.sleep(time);
            case STUTTERS -> alternate(500, 2_500, time);
            case STARVED -> alternate(190, 10, time);
            case FROZEN -> alternate(time.toMillis(), 0, time);
            case SLOW_DISK -> delayFsyncs(300, time);
            case HUNG_DISK -> delayFsyncs(Integer.MAX_VALUE, time);
            case RESTARTED, KILLED -> restart(sickness == Sickness.KILLED, time);
            case RING_CHANGE -> changeRing(time);
            case SLOW_LINK -> {
                link.delay(Duration.ofMillis(100), Duration.ZERO);
                Thread.sleep(time);
                link.delay(Duration.ZERO, Duration.ZERO);
            }
        }
    }

    /** One shell sends all signals, because starting a process for each would take as long as the node may run. */
    private void alternate(long stoppedMillis, long runningMillis, Duration time)
            throws IOException, InterruptedException {
        Process shell = new ProcessBuilder("sh").start();
        try (PrintWriter commands = new PrintWriter(shell.outputWriter(), true)) {
            for (long left = time.toMillis(); left > 0; left -= stoppedMillis + runningMillis) {
                commands.println("kill -STOP " + victim.handle().pid());
                Thread.sleep(stoppedMillis);
                commands.println("kill -CONT " + victim.handle().pid());
                Thread.sleep(runningMillis);
            }
        }
        shell.waitFor();
    }

    private void delayFsyncs(int millis, Duration time) throws IOException, InterruptedException {
        Files.writeString(slowDisk, Integer.toString(millis));
        Thread.sleep(time);
        Files.delete(slowDisk);
    }

    /** The node is down for half of the time, and catches up in the rest. */
    private void restart(boolean isKilled, Duration time) throws InterruptedException {
        sentBeforeRestarts += victim.metric(SENT_MESSAGES);
        if (isKilled) {
            victim.kill9();
        } else {
            victim.stop();
        }
        Thread.sleep(time.dividedBy(2));
        victim.start().awaitReady();
        Thread.sleep(time.dividedBy(2));
    }

    /** Lowers and restores the node's weight in turn, until the time is over. */
    private void changeRing(Duration time) {
        long endNanos = System.nanoTime() + time.toNanos();
        while (System.nanoTime() < endNanos) {
            long version = Operator.status(victim).at("/ring/version").asLong();
            Operator.insist(cluster.node(1), at -> Operator.weight(at, victim.id(), version % 2 == 1 ? 50 : 100));
            Operator.awaitSettled(cluster.nodes(), version + 1);
        }
    }

    @Override
    public void close() throws IOException {
        cluster.close();
        link.close();
    }
}

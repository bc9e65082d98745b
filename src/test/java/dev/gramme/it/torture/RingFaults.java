package dev.gramme.it.torture;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.it.harness.Members;
import dev.gramme.it.harness.Operator;
import dev.gramme.it.harness.TestNode;
import dev.gramme.it.torture.Probes.Probe;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;

/** Changes the ring. The cluster has as many members after each change as before. */
record RingFaults(Stage stage) {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    List<Fault> all() {
        return List.of(
                new Fault("change a weight", this::changeWeight),
                new Fault("join and leave", this::joinAndLeave),
                new Fault("replace a dead node", this::replace),
                new Fault("kill during a transfer", this::killDuringTransfer));
    }

    private void changeWeight() {
        List<TestNode> nodes = stage.shuffledNodes();
        long next = nextRing();
        // No two changes set the same weight, so each one changes the ring.
        int weight = 50 + 25 * stage.random().nextInt(6) + (int) (next % 25);
        Operator.insist(nodes.get(0), at -> Operator.weight(at, nodes.get(1).id(), weight));
        stage.pauseSometimes(nodes.get(2));
        Operator.awaitSettled(stage.cluster().nodes(), next);
    }

    private void joinAndLeave() throws IOException, InterruptedException {
        List<TestNode> nodes = stage.shuffledNodes();
        long next = nextRing();
        TestNode joining = startAnother();
        Operator.commitJoins(nodes.get(0), joining.id());
        stage.pauseSometimes(nodes.get(1));
        admit(joining, next);
        dismiss(nodes.get(0), nodes.get(2));
    }

    /** Kills a joining node, or one of the others, when the first partition has arrived. */
    private void killDuringTransfer() throws IOException, InterruptedException {
        List<TestNode> nodes = stage.shuffledNodes();
        long next = nextRing();
        TestNode joining = startAnother();
        TestNode victim = stage.random().nextBoolean() ? joining : nodes.get(1);
        Operator.commitJoins(nodes.get(0), joining.id());
        Awaitility.await("a partition has arrived")
                .atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .until(() -> hasReceived(Operator.status(joining), next));
        victim.kill9();
        stage.probes()
                .record(Probe.KILLED_IN_TRANSFER, Operator.status(nodes.get(0)).hasNonNull("change"));
        victim.start();
        victim.awaitAnswer("/q/health/started", 200);
        admit(joining, next);
        dismiss(nodes.get(0), nodes.get(2));
    }

    private static boolean hasReceived(JsonNode status, long ring) {
        return status.path("ring").path("version").asLong() == ring
                || status.path("change")
                        .path("members")
                        .valueStream()
                        .anyMatch(member -> member.path("received").asInt() > 0);
    }

    private void replace() throws IOException, InterruptedException {
        List<TestNode> nodes = stage.shuffledNodes();
        TestNode at = nodes.get(0);
        TestNode dead = nodes.get(1);
        long next = nextRing();
        dead.kill9();
        stage.circumstances().recordLostDisk(dead.id());
        stage.cluster().forget(dead);
        TestNode successor = startAnother();
        Awaitility.await("the killed node is down, and its successor is known")
                .atMost(TIMEOUT)
                .until(() -> "down".equals(Members.liveness(at).get(dead.id()))
                        && Members.liveness(at).containsKey(successor.id()));
        Operator.insist(at, asked -> Operator.replace(asked, dead.id(), successor.id()));
        admit(successor, next);
    }

    /** Starts a node that waits to join, and that clients do not know yet. */
    private TestNode startAnother() throws IOException, InterruptedException {
        String id = "n" + (stage.cluster().everStarted().size() + 1);
        stage.disks().mount(id);
        TestNode node = stage.cluster().add(id);
        stage.cluster().forget(node);
        return node;
    }

    private void admit(TestNode node, long ring) {
        node.awaitReady();
        stage.cluster().remember(node);
        Operator.awaitSettled(stage.cluster().nodes(), ring);
    }

    private void dismiss(TestNode at, TestNode leaving) throws InterruptedException {
        long next = nextRing();
        Members.awaitAllUp(stage.cluster());
        Operator.insist(at, asked -> Operator.leave(asked, leaving.id()));
        Operator.awaitSettled(stage.cluster().nodes(), next);
        stage.cluster().forget(leaving);
        Operator.awaitNothingStored(leaving);
        leaving.stop();
    }

    private long nextRing() {
        return Operator.status(stage.cluster().node(1))
                        .path("ring")
                        .path("version")
                        .asLong()
                + 1;
    }
}

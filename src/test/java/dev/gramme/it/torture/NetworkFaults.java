package dev.gramme.it.torture;

import dev.gramme.it.harness.TestNode;
import dev.gramme.it.torture.Probes.Probe;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Splits, delays and loses the traffic between nodes. Clients still reach all of them. */
record NetworkFaults(Stage stage) {
    /** Tells by the places of two nodes in a random order, from 0, whether the packets between them are lost. */
    private interface Shape {
        boolean loses(int from, int to);
    }

    List<Fault> all() throws InterruptedException {
        List<Fault> faults = new ArrayList<>(List.of(
                split("split off one node", (from, to) -> from == 0 || to == 0),
                split("split in two", (from, to) -> from < 2 != to < 2),
                split("split in three", (from, to) -> from / 2 != to / 2),
                split("split, one node reaches both sides", (from, to) -> from != 2 && to != 2 && from < 2 != to < 2),
                split("split, each node reaches two others", (from, to) -> Math.abs(from - to) % 3 != 1),
                split("one node hears nobody", (from, to) -> to == 0),
                split("one link loses one direction", (from, to) -> from == 0 && to == 1)));
        if (stage.network().canThrottle()) {
            faults.add(new Fault("delay", () -> throttle(1 << 20, "overlimits", Probe.PACKETS_DELAYED)));
            faults.add(new Fault("packet loss", () -> throttle(2 << 10, "dropped", Probe.PACKETS_LOST)));
        } else {
            stage.probes().recordImpossible("delay and packet loss (need the kernel's token bucket filter)");
        }
        return faults;
    }

    private Fault split(String name, Shape shape) {
        return new Fault(name, () -> {
            List<TestNode> nodes = stage.shuffledNodes();
            for (int from = 0; from < nodes.size(); from++) {
                for (int to = 0; to < nodes.size(); to++) {
                    if (from != to && shape.loses(from, to)) {
                        stage.network().lose(hostOf(nodes.get(from)), hostOf(nodes.get(to)));
                    }
                }
            }
            stage.pauseSometimes(stage.anyNode());
            stage.last();
            stage.network().heal();
        });
    }

    /** Makes the links to two nodes about as slow as their traffic needs, or slower. */
    private void throttle(int queueBytes, String counter, Probe probe) throws IOException, InterruptedException {
        List<TestNode> nodes = stage.shuffledNodes().subList(0, 2);
        for (TestNode node : nodes) {
            stage.network().throttle(hostOf(node), stage.random().nextInt(16, 64), queueBytes);
        }
        stage.last();
        stage.probes().record(probe, stage.network().countOfThrottle(hostOf(nodes.getFirst()), counter) > 0);
        stage.network().heal();
    }

    private int hostOf(TestNode node) {
        return stage.network().hostOf(node.id());
    }
}

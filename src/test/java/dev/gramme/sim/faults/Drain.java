package dev.gramme.sim.faults;

import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import java.util.function.BooleanSupplier;

/**
 * An operator who sees nothing but readiness, like Kubernetes when it drains hosts with local disks. As soon as all
 * nodes are ready, the next one gets an empty disk. Some restart once more while they rebuild.
 */
final class Drain {
    private static final long PROBE_NANOS = 10 * Timeline.MILLI;

    private final SimCluster cluster;
    private final Timeline timeline;
    private final BooleanSupplier healed;
    private int evictions;

    Drain(SimCluster cluster, BooleanSupplier healed) {
        this.cluster = cluster;
        this.timeline = cluster.timeline();
        this.healed = healed;
    }

    void begin(Randomness dice) {
        after(dice.between(2, 4) * Timeline.SECOND, () -> probe(dice));
    }

    private void probe(Randomness dice) {
        if (cluster.nodes().stream().allMatch(Drain::isReady)) {
            evict(cluster.nodes().get(evictions++ % cluster.nodes().size()), dice);
        } else {
            after(PROBE_NANOS, () -> probe(dice));
        }
    }

    private static boolean isReady(SimNode node) {
        NodeProcess process = node.process();
        return process != null && process.isReady();
    }

    private void evict(SimNode node, Randomness dice) {
        cluster.disturbed();
        node.wipeDisk();
        after(dice.between(100, 2_000) * Timeline.MILLI, () -> {
            cluster.disturbed();
            node.start();
            if (dice.chance(0.3)) {
                after(dice.between(10, 500) * Timeline.MILLI, () -> restartIfUnready(node));
            }
            probe(dice);
        });
    }

    private void restartIfUnready(SimNode node) {
        if (node.isUp() && !isReady(node)) {
            cluster.disturbed();
            node.crash();
            node.start();
        }
    }

    private void after(long nanos, Runnable action) {
        timeline.after(nanos, () -> {
            if (!healed.getAsBoolean()) {
                action.run();
            }
        });
    }
}

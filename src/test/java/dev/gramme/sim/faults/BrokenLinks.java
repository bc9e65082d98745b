package dev.gramme.sim.faults;

import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.network.BrokenLink;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Breaks one link after another, most of them for long enough that a member could be suspected and evicted. */
record BrokenLinks(SimCluster cluster, BooleanSupplier isHealed, Randomness dice) {
    void begin() {
        after(dice.between(100, 2_000), this::breakOne);
    }

    private void breakOne() {
        List<SimNode> nodes = new ArrayList<>(cluster.nodes());
        if (nodes.size() < 2) {
            begin();
            return;
        }
        dice.shuffle(nodes);
        // The simulated values are tiny, so the limit lies between the sizes of a ping and of a key's state.
        int maxPassingBytes = dice.chance(0.4) ? (int) dice.between(80, 300) : 0;
        BrokenLink link = new BrokenLink(nodes.get(0).id(), nodes.get(1).id(), dice.chance(0.5), maxPassingBytes);
        note("*** " + link);
        cluster.network().split(link);
        after(dice.between(1_000, 9_000), () -> {
            note("*** mended: " + link);
            cluster.network().reconnect(link);
            begin();
        });
    }

    private void note(String event) {
        cluster.disturbed();
        cluster.trace().note(cluster.timeline().nowNanos(), event);
    }

    private void after(long millis, Runnable step) {
        cluster.timeline().after(millis * Timeline.MILLI, () -> {
            if (!isHealed.getAsBoolean()) {
                step.run();
            }
        });
    }
}

package dev.gramme.sim.faults;

import dev.gramme.model.ring.NodeId;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.network.NetworkPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** The faults of whole sites, and of the links between them. */
record SiteFaults(SimCluster cluster, BooleanSupplier healed) {

    /** Cuts off the site of {@code node}, and tells {@code meanwhile} of some node. Returns for how long. */
    long cut(SimNode node, Randomness dice, Consumer<SimNode> meanwhile) {
        long nanos = dice.between(2_000, 12_000) * Timeline.MILLI;
        NetworkPartition split = new NetworkPartition(
                new TreeSet<>(siteOf(node).stream().map(SimNode::id).toList()), false);
        note("*** the links of " + split.side() + " are cut");
        cluster.network().split(split);
        cluster.timeline()
                .after(dice.between(0, 1_000) * Timeline.MILLI, () -> meanwhile.accept(dice.pick(cluster.nodes())));
        cluster.timeline().after(nanos, () -> {
            if (!healed.getAsBoolean()) {
                note("*** the links of " + split.side() + " are back");
                cluster.network().reconnect(split);
            }
        });
        return nanos;
    }

    private void note(String what) {
        cluster.trace().note(cluster.timeline().nowNanos(), what);
        cluster.linkDisturbed();
    }

    /** Returns all nodes in the site of {@code node}, or all but one or two. */
    List<SimNode> mostOfSite(SimNode node, Randomness dice) {
        List<SimNode> site = new ArrayList<>(siteOf(node));
        dice.shuffle(site);
        return site.subList(0, Math.max(1, site.size() - dice.below(3)));
    }

    private List<SimNode> siteOf(SimNode node) {
        return cluster.nodes().stream()
                .filter(other -> cluster.sites().areTogether(node.id(), other.id()))
                .toList();
    }

    /** See {@link Fault#LAGGING_SITES}. */
    void lag() {
        List<NodeId> first = cluster.nodes().stream()
                .limit(cluster.scenario().sites())
                .map(SimNode::id)
                .toList();
        cluster.network()
                .loseVersions((from, to) -> !healed.getAsBoolean()
                        && (first.contains(to) || !cluster.sites().areTogether(from, to)));
    }
}

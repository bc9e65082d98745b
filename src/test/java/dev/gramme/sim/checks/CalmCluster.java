package dev.gramme.sim.checks;

import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.faults.Fault;
import dev.gramme.sim.scenario.Feature;

/** Tells the checkers of sites when nothing but distance can delay a request. */
record CalmCluster(SimCluster cluster) {
    /** Whether no queue, disk or link can make a request late or refuse it. */
    boolean isUnhindered() {
        return !cluster.scenario().has(Feature.TINY_QUEUES)
                && cluster.nodes().stream().noneMatch(node -> node.disk().isSlow())
                && isNetworkReliable();
    }

    boolean isNetworkReliable() {
        return cluster.network().isReliable()
                && !cluster.scenario().has(Fault.LAGGING_SITES)
                && !cluster.scenario().has(Fault.LOSE_VERSIONS);
    }
}

package dev.gramme.sim.checks;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.protocol.transaction.Sweep;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.scenario.Feature;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that a healed cluster soon has no lock and no unfinished status of a transaction, without any client's help.
 */
public final class NoLockIsLeft {
    private static final int MAX_SECONDS = 20;

    private NoLockIsLeft() {}

    public static List<String> await(SimCluster cluster) {
        for (int i = 0; i < MAX_SECONDS && !left(cluster).isEmpty(); i++) {
            cluster.timeline().runUntil(cluster.timeline().nowNanos() + Timeline.SECOND);
        }
        cluster.history()
                .tally()
                .judged(NoLockIsLeft.class, cluster.scenario().has(Feature.TRANSACTIONS) ? cluster.partitions() : 0);
        return left(cluster);
    }

    private static List<String> left(SimCluster cluster) {
        List<String> left = new ArrayList<>();
        Ring ring = cluster.rings().settled();
        for (int partition = 0; partition < ring.partitions(); partition++) {
            for (NodeId owner : ring.owners(partition)) {
                cluster.node(owner).disk().visible().partition(partition).forEach((key, state) -> {
                    if (Sweep.unfinished(key, state) != null) {
                        left.add(owner + " still has " + Sweep.unfinished(key, state) + " at " + key);
                    }
                });
            }
        }
        return left;
    }
}

package dev.gramme.sim.availability;

import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.disk.SimDisk;
import dev.gramme.sim.network.NetworkConditions;

/** Selects the requests whose judged share is reported. Those that meet a healthy cluster would flatter it. */
public final class ActiveFaults {
    private ActiveFaults() {}

    /** Whether messages are lost or late, or a member is down, paused, changing its ring, or has a bad disk. */
    public static boolean isAnyIn(SimCluster cluster) {
        NetworkConditions network = cluster.network().conditions();
        return network.dropShare() > 0
                || network.delayShare() > 0
                || cluster.network().holdsMessages()
                || !cluster.network().splits().isEmpty()
                || cluster.rings().settled().memberIds().stream()
                        .map(cluster::node)
                        .anyMatch(ActiveFaults::isFaulty);
    }

    private static boolean isFaulty(SimNode node) {
        SimDisk disk = node.disk();
        return !node.isWorking()
                || node.process().topology().target() != null
                || disk.isSlow()
                || disk.isFull()
                || disk.readErrors().isAny()
                || disk.corruptStates().isAny();
    }
}

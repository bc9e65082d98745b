package dev.gramme.sim.checks;

import dev.gramme.sim.cluster.SimCluster;

/** Tells whether all nodes have used one and the same ring since a request began, so that its owners are certain. */
public final class SteadyRing {
    private final SimCluster cluster;
    private final long version;
    private final boolean wasUsedByAll;

    public SteadyRing(SimCluster cluster) {
        this.cluster = cluster;
        this.version = cluster.rings().settled().version();
        this.wasUsedByAll = isUsedByAll();
    }

    public boolean hasLasted() {
        return wasUsedByAll && isUsedByAll();
    }

    private boolean isUsedByAll() {
        return cluster.rings().settled().version() == version
                && cluster.serving().stream()
                        .allMatch(process -> process.topology().settled().version() == version
                                && process.topology().target() == null);
    }
}

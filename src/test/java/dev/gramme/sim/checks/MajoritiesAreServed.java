package dev.gramme.sim.checks;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.sim.SimCluster;

/** Checks that a key of a strong bucket can be used while more than half of its owners can be reached. */
public final class MajoritiesAreServed extends LiveChecker {
    private final SimCluster cluster;

    public MajoritiesAreServed(SimCluster cluster) {
        super(cluster.timeline());
        this.cluster = cluster;
    }

    /** A request has got no answer that decides it. */
    public void unanswered(NodeId asked, Key key, String request, long askedNanos) {
        judged();
        if (cluster.availability().mustDecide(asked, key, askedNanos)) {
            addFinding(key + " at " + asked + ": " + request);
        }
    }
}

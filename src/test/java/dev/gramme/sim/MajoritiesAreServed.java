package dev.gramme.sim;

import dev.gramme.ring.Key;
import dev.gramme.ring.NodeId;

/** Checks that a key of a strong bucket can be used while more than half of its owners can be reached. */
public final class MajoritiesAreServed extends LiveChecker {
    private final SimCluster cluster;

    MajoritiesAreServed(SimCluster cluster) {
        super(cluster.timeline());
        this.cluster = cluster;
    }

    /** A request has got no answer that decides it. */
    void unanswered(NodeId asked, Key key, String request, long askedNanos) {
        if (cluster.availability().mustDecide(asked, key, askedNanos)) {
            addFinding(key + " at " + asked + ": " + request);
        }
    }
}

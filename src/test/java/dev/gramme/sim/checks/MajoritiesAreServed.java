package dev.gramme.sim.checks;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Now;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.history.NodeTimes;
import org.jspecify.annotations.Nullable;

/** Checks that a key of a strong bucket can be used while more than half of its owners can be reached. */
public final class MajoritiesAreServed extends LiveChecker {
    private final SimCluster cluster;

    public MajoritiesAreServed(SimCluster cluster) {
        super(cluster.timeline());
        this.cluster = cluster;
    }

    /** A request has got an answer that decides it. */
    public void decided(NodeId asked, Key key, long askedNanos) {
        judges(excuse(asked, key, "", askedNanos));
    }

    /** A request has got no answer that decides it. */
    public void unanswered(NodeId asked, Key key, String request, long askedNanos) {
        if (judges(excuse(asked, key, request, askedNanos))) {
            addFinding(key + " at " + asked + ": " + request);
        }
    }

    /** A request has ended that need not be decided, for a reason that only its client knows. */
    public void excused(Excuse excuse) {
        judges(excuse);
    }

    private @Nullable Excuse excuse(NodeId asked, Key key, String request, long askedNanos) {
        if (new CalmCluster(cluster).excuseForUndecided(asked, key, askedNanos) instanceof Excuse ofNodes) {
            return ofNodes;
        }
        NodeTimes times = cluster.history().times();
        if (request.contains(Now.NOT_CONFIRMED)
                && times.during(asked, askedNanos, nowNanos()).anyMatch(each -> each.trust() == Now.Trust.JUMPED)) {
            return Excuse.CLOCK_WITHOUT_WITNESS;
        }
        // A proposer whose time is far ahead takes the write for late.
        return times.spreadMillis(askedNanos, nowNanos())
                        > cluster.limits().retryWindow().skewMillis()
                ? times.excuse(askedNanos, nowNanos())
                : null;
    }
}

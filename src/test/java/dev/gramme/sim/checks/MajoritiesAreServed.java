package dev.gramme.sim.checks;

import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.message.Message;
import dev.gramme.sim.availability.ActiveFaults;
import dev.gramme.sim.availability.MissedVotes;
import dev.gramme.sim.availability.WatchedStrongRequest;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.history.NodeTimes;
import dev.gramme.sim.history.Tally;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a key of a strong bucket can be used while more than half of its owners can be reached, also at the
 * moment of a crash. {@link WatchedStrongRequest} decides when that is so.
 */
public final class MajoritiesAreServed extends LiveChecker {
    private final SimCluster cluster;
    private final MissedVotes missedVotes;
    private final Set<WatchedStrongRequest> inFlight = new LinkedHashSet<>();

    public MajoritiesAreServed(SimCluster cluster) {
        super(cluster.timeline());
        this.cluster = cluster;
        this.missedVotes = new MissedVotes(cluster);
    }

    /**
     * Call this when a request is sent, and one method of the result when it ends.
     *
     * @param timeoutMillis within which the client expects a decision
     * @param options what the node is told, which may be a longer timeout
     */
    public Watch watch(NodeProcess asked, Key key, boolean isWrite, int timeoutMillis, RequestOptions options) {
        WatchedStrongRequest request =
                new WatchedStrongRequest(cluster, missedVotes, asked, key, isWrite, timeoutMillis, options);
        inFlight.add(request);
        return new Watch(request, asked.node());
    }

    void observe() {
        inFlight.forEach(WatchedStrongRequest::observe);
    }

    void queueFilled(NodeProcess process) {
        inFlight.forEach(request -> request.observeQueue(process));
    }

    void sent(NodeId from, NodeId to, Message message, long lateMillis) {
        missedVotes.sent(from, to, message, lateMillis == 0);
        inFlight.forEach(request -> request.sent(from, to, message, lateMillis));
    }

    /** One request in flight. */
    public final class Watch {
        private final WatchedStrongRequest request;
        private final NodeId asked;
        private final long askedNanos = nowNanos();
        private final boolean isDuringFault = ActiveFaults.isAnyIn(cluster);

        private Watch(WatchedStrongRequest request, NodeId asked) {
            this.request = request;
            this.asked = asked;
        }

        public void decided() {
            end(excuse(""));
        }

        public void undecided(String outcome) {
            if (end(excuse(outcome))) {
                addFinding(request + "; " + outcome);
            }
        }

        /** The request need not be decided, for a reason that only its client knows. */
        public void excused(Excuse excuse) {
            end(excuse);
        }

        private boolean end(@Nullable Excuse excuse) {
            inFlight.remove(request);
            if (isDuringFault) {
                tally().requestedDuringFault(Tally.Requests.STRONG, excuse);
            }
            return judges(excuse);
        }

        private @Nullable Excuse excuse(String outcome) {
            request.observe();
            Excuse ofNodes = request.excuse();
            if (ofNodes != null) {
                return ofNodes;
            }
            NodeTimes times = cluster.history().times();
            if (outcome.contains(Now.NOT_CONFIRMED)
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
}

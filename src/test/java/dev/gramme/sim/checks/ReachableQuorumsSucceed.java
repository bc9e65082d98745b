package dev.gramme.sim.checks;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.KeyCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.message.Message;
import dev.gramme.sim.availability.ActiveFaults;
import dev.gramme.sim.availability.ForwardBacklogs;
import dev.gramme.sim.availability.PlainRequest;
import dev.gramme.sim.availability.PurgeInquiries;
import dev.gramme.sim.availability.Recoveries;
import dev.gramme.sim.availability.SlowReplicas;
import dev.gramme.sim.availability.WatchedRequest;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.history.Tally;
import dev.gramme.sim.network.SimNetwork;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the store is always writable: a put succeeds whenever its node can reach W nodes in time, and a get
 * whenever it can reach R, also at the moment of a crash. {@link WatchedRequest} decides when that is so.
 */
public final class ReachableQuorumsSucceed extends LiveChecker {
    /** Shorter than any fault that hinders a node without ending its process. */
    private static final long POLL_NANOS = 20 * Timeline.MILLI;

    private static final long GRACE_MILLIS = 300;

    private final SimCluster cluster;
    private final Recoveries recoveries;
    private final ForwardBacklogs backlogs = new ForwardBacklogs();
    private final SlowReplicas slowReplicas = new SlowReplicas();
    private final PurgeInquiries purgeInquiries = new PurgeInquiries();
    private final Set<WatchedRequest> inFlight = new LinkedHashSet<>();
    private boolean hasBegun;

    public ReachableQuorumsSucceed(SimCluster cluster) {
        super(cluster.timeline());
        this.cluster = cluster;
        this.recoveries = new Recoveries(cluster);
    }

    public void begin() {
        hasBegun = true;
        cluster.network().observe(this::sent);
        poll();
    }

    public Recoveries recoveries() {
        return recoveries;
    }

    public PurgeInquiries purgeInquiries() {
        return purgeInquiries;
    }

    private void poll() {
        observe();
        cluster.timeline().after(POLL_NANOS, this::poll);
    }

    /** Looks at all nodes, because the state of one has changed. */
    public void observe() {
        if (hasBegun) {
            recoveries.observe();
            inFlight.forEach(WatchedRequest::observe);
            cluster.strongMajorities().observe();
        }
    }

    /** Looks at a tiny queue at once, because it may be empty again a moment later. */
    public void queueFilled(NodeProcess process) {
        inFlight.forEach(request -> request.observeQueue(process));
        cluster.strongMajorities().queueFilled(process);
    }

    private void sent(NodeId from, NodeId to, Message message, long lateMillis) {
        switch (message) {
            case Message.Requests bundle -> bundle.all().forEach(part -> sent(from, to, part, lateMillis));
            case Message.Replies bundle -> bundle.all().forEach(part -> sent(from, to, part, lateMillis));
            default -> {
                long lateOrLost = cluster.network().isConnected(from, to) ? lateMillis : SimNetwork.Observer.LOST;
                backlogs.sent(from, to, message, lateOrLost, cluster.timeline().nowNanos());
                slowReplicas.sent(
                        from, to, message, lateOrLost, cluster.timeline().nowNanos());
                purgeInquiries.sent(from, to, message, cluster.timeline().nowNanos());
                inFlight.forEach(request -> request.sent(from, to, message, lateMillis));
                cluster.strongMajorities().sent(from, to, message, lateMillis);
            }
        }
    }

    /** Returns a receiver that judges the request's outcome, and passes it on to {@code answer}. */
    public <T> Consumer<T> watch(NodeProcess asked, KeyCommand command, Consumer<T> answer) {
        Key key = command.key();
        if (!hasBegun || Bucket.isStrong(key) || Bucket.isAboutIndexes(key)) {
            return answer;
        }
        Watch watch = new Watch(asked, command);
        SimNode node = cluster.node(asked.node());
        if (node.isPaused()) {
            node.beforeResuming(watch::beginAgain);
        }
        return outcome -> {
            watch.end(outcome);
            answer.accept(outcome);
        };
    }

    /** One request in flight. */
    private final class Watch {
        private final NodeProcess asked;
        private final KeyCommand command;
        private final boolean isDuringFault = ActiveFaults.isAnyIn(cluster);
        private WatchedRequest request;

        Watch(NodeProcess asked, KeyCommand command) {
            this.asked = asked;
            this.command = command;
            this.request = begin();
        }

        private WatchedRequest begin() {
            recoveries.observe();
            WatchedRequest begun = new WatchedRequest(
                    cluster,
                    recoveries,
                    backlogs,
                    slowReplicas,
                    asked,
                    new PlainRequest(command, cluster.partitionOf(command.key())));
            inFlight.add(begun);
            long timeoutNanos = (command.options().timeoutMillis() + GRACE_MILLIS) * Timeline.MILLI;
            cluster.timeline().after(timeoutNanos, () -> end(begun, "no answer"));
            return begun;
        }

        /** The request has waited for the end of a pause, and its deadline runs only from now. */
        void beginAgain() {
            if (inFlight.remove(request)) {
                request = begin();
            }
        }

        void end(Object outcome) {
            end(request, outcome);
        }

        private void end(WatchedRequest ended, Object outcome) {
            if (!inFlight.remove(ended)) {
                return;
            }
            if (outcome instanceof PutOutcome.Failed failed
                    && failed.failure() == Failure.LATE_ATTEMPT
                    && command.options().attempt() == null) {
                addFinding(ended + "; it was no hedge, but got " + outcome);
            }
            Excuse excuse = judge(ended, outcome);
            if (isDuringFault) {
                tally().requestedDuringFault(Tally.Requests.PLAIN, excuse);
            }
        }
    }

    private @Nullable Excuse judge(WatchedRequest request, Object outcome) {
        request.observe();
        // ValidWritesAreAccepted judges such refusals.
        Excuse excuse =
                outcome instanceof PutOutcome.Failed failed && failed.failure().isSameEverywhere()
                        ? Excuse.WRITE_REFUSED
                        : request.excuse(outcome);
        if (judges(excuse) && !(outcome instanceof PutOutcome.Written || outcome instanceof GetOutcome.Read)) {
            addFinding(request + "; it got " + outcome);
        }
        return excuse;
    }
}

package dev.gramme.protocol.coordinator.get;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.coordinator.CoordinatorContext;
import dev.gramme.protocol.coordinator.GetRequest;
import dev.gramme.protocol.coordinator.PeerLatency;
import dev.gramme.protocol.coordinator.ReplicaSelector;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.hedge.RequestKind;
import dev.gramme.protocol.core.replica.ReadResult;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.Comparator;
import java.util.List;

/**
 * Reads the key from the replicas for one {@link GetOperation}. It knows the <i>candidates</i>, the nodes that the get
 * may ask, best first; it sends the requests, and records the answers in {@link ReadAttempts}. The operation decides
 * when to ask, and when the answers are enough.
 *
 * <p>If this node is a replica, it is normally read first. The requests to the others then carry the digest of its
 * state, so that a replica with the same state need not send it. Otherwise the first replica is asked for its state,
 * and the others for their digests. A digest counts as an answer once a state with that digest has arrived; if a
 * different one arrives, its replica is asked again. Hedges always ask for the state, and so do requests to other
 * sites, where a second round trip would take long.
 *
 * <p>The candidates are the key's owners and, unless the quorum is strict, fallbacks.
 */
final class ReplicaReader {
    private final long id;
    private final int partition;
    private final GetRequest request;
    private final List<NodeId> candidates;
    private final ReadAttempts attempts;
    private final CoordinatorContext context;

    /** The index of the first candidate that has not been asked. */
    private int next;

    /** @param id of the operation, which its messages carry */
    ReplicaReader(
            long id, GetRequest request, List<NodeId> candidates, ReadAttempts attempts, CoordinatorContext context) {
        this.id = id;
        this.partition = request.partition();
        this.request = request;
        this.candidates = candidates;
        this.attempts = attempts;
        this.context = context;
    }

    /** Returns the nodes that a get may ask under the current view, best first. */
    static List<NodeId> candidatesFor(GetRequest request, EventContext event, CoordinatorContext context) {
        List<NodeId> nodes =
                ReplicaSelector.forReads(request.partition(), request.strict(), request.quorum(), event, context);
        // Reading this node's own replica would block the loop on a stalled disk, so it comes after the other owners.
        if (context.ownDisk().isBypassed(request.key(), event.cluster())) {
            ReplicaSelector.moveSlowOwnersBack(nodes, request.partition(), event.cluster(), context.self()::equals);
        }
        return nodes;
    }

    boolean isAnyLeft() {
        return next < candidates.size();
    }

    boolean isNextOwner(EventContext event) {
        return event.cluster().owns(candidates.get(next), partition);
    }

    /** Whether the next candidate is a last resort: a spare node beyond the preference list, or a suspect. */
    boolean isNextFallback(EventContext event) {
        NodeId node = candidates.get(next);
        return event.cluster().forReads(partition).spare().contains(node)
                || !event.cluster().view().isReadable(node);
    }

    /** Whether the next candidate is this node, and asking it would block the loop on a stalled disk. */
    boolean isNextStalled(EventContext event) {
        return candidates.get(next).equals(context.self())
                && context.ownDisk().isBypassed(request.key(), event.cluster());
    }

    /** Moves the first candidate to the front that is not just as slow as a silent one, and returns if there is any. */
    boolean findsFallback(ReadAttempt silent, EventContext event) {
        for (int i = next; i < candidates.size(); i++) {
            NodeId node = candidates.get(i);
            boolean isStalled =
                    node.equals(context.self()) && context.ownDisk().isBypassed(request.key(), event.cluster());
            if (!isStalled && !context.isJustAsSlow(node, RequestKind.READ, silent.askedNanos, event)) {
                candidates.add(next, candidates.remove(i));
                return true;
            }
        }
        return false;
    }

    /** Tells {@link PeerLatency} which candidates were passed over, so that a later get tries them again. */
    void reportSkipped() {
        for (int i = next; i < candidates.size(); i++) {
            context.latency().skipped(candidates.get(i));
        }
    }

    /** Asks the best remaining candidate. This node reads its own state at once, without a message. */
    void askNext(EventContext event) {
        NodeId node = candidates.get(next++);
        ReadAttempt attempt = attempts.add(node, event.nanos());
        if (node.equals(context.self())) {
            takeOwn(attempt, event);
            return;
        }
        if (!event.cluster().owns(node, partition)) {
            event.out().count(MetricEvent.FALLBACK_ASKED);
        }
        context.latency().sent(node, RequestKind.READ, event.nanos());
        // If the first replica's state is still to come, the other owners among the first R probably hold the same. So
        // a digest suffices from those in this site.
        attempt.isAskedForDigest = next <= request.needed()
                && next > 1
                && attempts.all().getFirst().isWaiting()
                && attempts.firstMerged() == null
                && event.cluster().owns(node, partition)
                && event.cluster().sites().isNear(node);
        if (attempt.isAskedForDigest) {
            send(node, Message.ReplicaGet.DIGEST_SUFFICES, event);
        } else {
            askForState(attempt, event);
        }
    }

    /** Asks an owner out of turn, unless it is overloaded, or is this node with a stalled disk. */
    void askIfPossible(NodeId owner, EventContext event) {
        boolean isPossible = owner.equals(context.self())
                ? !context.ownDisk().isBypassed(request.key(), event.cluster())
                : context.latency().hasRoom(owner);
        if (isPossible) {
            candidates.remove(owner);
            candidates.add(next, owner);
            askNext(event);
        }
    }

    /** Asks all owners that are left, ahead of any fallback, because only an owner can confirm that a key is absent. */
    void askRemainingOwners(EventContext event) {
        Ring ring = event.cluster().view().ring();
        candidates.subList(next, candidates.size()).sort(Comparator.comparing(node -> !ring.owns(node, partition)));
        while (isAnyLeft() && ring.owns(candidates.get(next), partition)) {
            askNext(event);
        }
    }

    private void takeOwn(ReadAttempt attempt, EventContext event) {
        ReadResult own = context.local().read(partition, request.key(), event.cluster());
        attempt.status = own == null ? ReplicaStatus.STORAGE_BROKEN : own.status();
        if (own == null) {
            attempts.refused(attempt);
            return;
        }
        if (own.incomplete()) {
            event.out().count(MetricEvent.READ_OF_INCOMPLETE);
        }
        attempts.read(attempt, own, event);
    }

    /** Asks another node for its state, for the first time or again. */
    void askForState(ReadAttempt attempt, EventContext event) {
        // The replica has answered with a digest that matches no state. This is a new request, whose wait begins now. A
        // repeated one keeps its time, so that the replica's latency includes the silence.
        if (attempt.digest != null) {
            attempt.digest = null;
            attempt.askedNanos = event.nanos();
        }
        attempt.isAskedForDigest = false;
        if (attempt.baseline == null) {
            attempt.baseline = attempts.firstMerged();
        }
        // The digest 0 means that no state is known yet, so the replica must send its own.
        send(attempt.node, attempt.baseline == null ? 0 : digestOf(attempt.baseline), event);
    }

    private long digestOf(ReadAttempt answered) {
        if (answered.foundDigest == 0) {
            answered.foundDigest = context.local().digestOf(partition, answered.found);
        }
        return answered.foundDigest;
    }

    private void send(NodeId node, long knownDigest, EventContext event) {
        // A strict get names its ring, so that a node that is no owner in that ring refuses. 0 skips the check.
        long ring = request.strictRing();
        event.out().send(node, new Message.ReplicaGet(id, request.key(), knownDigest, ring), request.deadlineNanos());
    }

    /** Records the reply of another node, and how long it took. */
    void take(Message.ReplicaGetReply reply, ReadAttempt attempt, EventContext event) {
        attempt.status = reply.status();
        boolean incomplete = reply.status() == ReplicaStatus.INCOMPLETE || reply.status() == ReplicaStatus.DAMAGED;
        if (reply.status() != ReplicaStatus.OK && !incomplete) {
            attempts.refused(attempt);
            return;
        }
        context.latency().measured(attempt.node, event.nanos() - attempt.askedNanos);
        if (reply.unchanged()) {
            event.out().count(MetricEvent.GET_DIGEST_MATCHED);
        }
        if (incomplete) {
            context.incompleteReplicas().add(attempt.node, partition, event.nanos());
        }
        VersionSet state = reply.unchanged() && attempt.baseline != null ? attempt.baseline.found : reply.state();
        attempts.read(attempt, new ReadResult(state, reply.hinted(), reply.status(), reply.fence()), event);
    }

    /** Keeps a digest for {@link #resolveDigests}, and records how long it took. */
    void take(Message.ReplicaDigest reply, ReadAttempt attempt, EventContext event) {
        attempt.digest = reply;
        context.latency().measured(attempt.node, event.nanos() - attempt.askedNanos);
    }

    /**
     * Counts the digests whose states are known, and asks for the other states, unless the first is still to come.
     *
     * @return whether a digest did not become an answer that counts
     */
    boolean resolveDigests(EventContext event) {
        boolean isAnyUnusable = false;
        for (int i = 0; i < attempts.all().size(); i++) {
            ReadAttempt attempt = attempts.all().get(i);
            if (attempt.digest != null && attempt.isWaiting() && !attempts.awaitsFirstState()) {
                resolve(attempt, attempt.digest, event);
                isAnyUnusable |= !attempt.isMerged();
            }
        }
        return isAnyUnusable;
    }

    private void resolve(ReadAttempt attempt, Message.ReplicaDigest reply, EventContext event) {
        for (ReadAttempt other : attempts.all()) {
            if (other.isMerged() && digestOf(other) == reply.digest()) {
                event.out().count(MetricEvent.GET_DIGEST_MATCHED);
                attempts.stopWaitingFor(attempt.node);
                attempt.status = ReplicaStatus.OK;
                attempts.read(
                        attempt,
                        new ReadResult(other.found, /* hinted= */ false, ReplicaStatus.OK, reply.fence()),
                        event);
                return;
            }
        }
        event.out().count(MetricEvent.GET_DIGEST_DIFFERED);
        askForState(attempt, event);
    }

    /**
     * Adapts the candidates to a new view. A strict get adds no owners of another ring than it began with. Its R
     * answers must come from one set of owners, or they need not overlap with a write.
     */
    void updateCandidates(EventContext event) {
        ClusterView view = event.cluster().view();
        if (!request.strict() || request.strictRing() == view.ring().version()) {
            for (NodeId node : candidatesFor(request, event, context)) {
                if (!candidates.contains(node)) {
                    candidates.add(node);
                }
            }
        }
        List<NodeId> unasked = candidates.subList(next, candidates.size());
        unasked.removeIf(node -> !view.mayAnswer(node));
        unasked.sort(Comparator.comparing(node -> !view.isReadable(node)));
    }
}

package dev.gramme.protocol.coordinator.put;

import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.Quorum;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Sites;
import dev.gramme.protocol.coordinator.CoordinatorContext;
import dev.gramme.protocol.coordinator.CoordinatorLimits;
import dev.gramme.protocol.coordinator.PutRequest;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.RetryTimeout;
import dev.gramme.protocol.core.hedge.RequestKind;

/**
 * One copy of a {@link ForwardedCommand} that a candidate has not answered yet, with the times for which it is waited for.
 */
final class ForwardAttempt {
    final NodeId node;
    final long id;
    final long sentNanos;
    final RequestKind kind;

    private final PutRequest request;
    private final CoordinatorContext context;
    private final long crossSiteMillis;

    /** 0 unless the copy is an {@linkplain Offers offer}. */
    private long offerMillis;

    /** Whether the candidate has reported that it is working on the put. */
    private boolean hasProgressed;

    ForwardAttempt(NodeId node, long id, PutRequest request, EventContext event, CoordinatorContext context) {
        this.node = node;
        this.id = id;
        this.sentNanos = event.nanos();
        this.request = request;
        this.context = context;
        this.kind = kindOf(request);
        // The round trip to the candidate, and its own to the replicas. A proposer needs up to three: one to end the
        // round in progress, and two for the next.
        Sites sites = event.cluster().sites();
        int roundTrips = request.isStrong() ? 3 : request.quorum() == Quorum.LOCAL ? 0 : 1;
        this.crossSiteMillis = sites.extraMillis(node) + (long) roundTrips * sites.roundTripMillis();
    }

    private static RequestKind kindOf(PutRequest request) {
        if (request.isRead()) {
            return RequestKind.FORWARDED_READ;
        }
        return request.isStrong() ? RequestKind.PROPOSAL : RequestKind.FORWARDED_PUT;
    }

    /** Makes this copy an offer, and returns the time of day at which that ends. */
    long offer(EventContext event) {
        long patienceNanos = context.hedging().patienceNanos(kind, timeoutMillis(event));
        offerMillis = Math.max(1, patienceNanos / EventContext.NANOS_PER_MILLI) + crossSiteMillis;
        return event.now().wallMillis() + offerMillis;
    }

    boolean isOffer() {
        return offerMillis != 0;
    }

    /** Returns until when the candidate may take this copy for a current one. */
    long openUntilNanos() {
        long millis = isOffer() ? offerMillis : context.limits().replicaTimeoutMillis();
        return sentNanos + millis * EventContext.NANOS_PER_MILLI;
    }

    /** Whether an offer that has ended points to a sick candidate, rather than to a busy key. */
    boolean isNeglected(EventContext event) {
        return context.hedging().isSlow(node, event.nanos()) || !hasProgressed;
    }

    /** Returns how long to wait before the next candidate is tried, whether or not the put was hedged. */
    long timeoutMillis(EventContext event) {
        long leftMillis = (request.deadlineNanos() - event.nanos()) / EventContext.NANOS_PER_MILLI;
        long underLoadMillis = Math.max(
                context.hedging().usual(kind).underLoadMillis(event.nanos()),
                context.hedging().usual(RequestKind.STORE).underLoadMillis(event.nanos()));
        if (request.isRead()) {
            underLoadMillis = Math.max(
                    underLoadMillis, context.hedging().usual(RequestKind.READ).underLoadMillis(event.nanos()));
        }
        // Wait longer under load, but leave half of the remaining time for the next candidate.
        long millis = Math.min(leftMillis / 2, Math.max(idleTimeoutMillis(), underLoadMillis) + crossSiteMillis);
        // A strong write always waits for the round trips between sites, however short its timeout. Trying the next
        // candidate sooner would only make each owner a proposer, and stall other clients too.
        return Math.max(millis, request.isStrong() ? crossSiteMillis : 0);
    }

    /**
     * An ordinary coordinator gets time to replace a silent replica by a fallback. The proposer of a strong key has no
     * fallbacks, and gets less. A read of a strong key gets least, because any owner can answer it.
     */
    private long idleTimeoutMillis() {
        CoordinatorLimits limits = context.limits();
        if (request.isRead()) {
            return 3L * limits.hedgeCapMillis();
        }
        if (request.key().isRecord() && !request.isStrong()) {
            // The records of a batch must turn to the next coordinator together, whatever their sizes.
            return 3L * limits.replicaTimeoutMillis();
        }
        int bytes = Offers.valueBytes(((PutCommand) request.write()).action());
        return RetryTimeout.millis((request.isStrong() ? 1L : 3L) * limits.replicaTimeoutMillis(), bytes);
    }

    /** Notes a report of progress, and returns the new end of the timeout. */
    long progressed(EventContext event) {
        hasProgressed = true;
        return event.nanosIn(Math.max(idleTimeoutMillis(), context.limits().replicaTimeoutMillis()) + crossSiteMillis);
    }

    /** Records how long the candidate has taken to decide the put. */
    void measure(EventContext event) {
        long nearNanos = event.nanos() - sentNanos - crossSiteMillis * EventContext.NANOS_PER_MILLI;
        context.hedging().usual(kind).measured(nearNanos, event.nanos());
    }
}

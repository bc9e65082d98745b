package dev.gramme.protocol.coordinator.put;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Sites;
import dev.gramme.protocol.coordinator.CoordinatorContext;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.hedge.RequestKind;

/** One attempt of a {@link ForwardedCommand} that a candidate has not answered yet, with its timeouts. */
final class ForwardAttempt {
    final NodeId node;
    final long id;
    final long sentNanos;
    final RequestKind kind;

    /** Whether the command was sent without the document that it has read. */
    boolean isOutline;

    private final ForwardRules rules;
    private final long deadlineNanos;
    private final CoordinatorContext context;
    private final long crossSiteMillis;

    /** 0 unless the attempt is an {@linkplain Offers offer}. */
    private long offerMillis;

    /** Whether the candidate has reported that it is working on the put. */
    private boolean hasProgressed;

    ForwardAttempt(
            NodeId node,
            long id,
            ForwardRules rules,
            long deadlineNanos,
            EventContext event,
            CoordinatorContext context) {
        this.node = node;
        this.id = id;
        this.sentNanos = event.nanos();
        this.rules = rules;
        this.deadlineNanos = deadlineNanos;
        this.context = context;
        this.kind = rules.kind();
        // The round trip to the candidate, and its own to the replicas.
        Sites sites = event.cluster().sites();

        this.crossSiteMillis = sites.extraMillis(node) + (long) rules.roundTrips() * sites.roundTripMillis();
    }

    /** Makes this attempt an offer, and returns the time of day at which that ends. */
    long offer(EventContext event) {
        long hedgeDelayNanos = context.hedging().hedgeDelayNanos(kind, timeoutMillis(event));
        // At least 1, because 0 means no offer.
        offerMillis = Math.max(1, hedgeDelayNanos / EventContext.NANOS_PER_MILLI) + crossSiteMillis;
        return event.now().wallMillis() + offerMillis;
    }

    boolean isOffer() {
        return offerMillis != 0;
    }

    /**
     * Returns when the offer ends, or the replica timeout if the attempt is no offer. The put is not hedged before
     * then. After a hedge, the client's answer waits until then for a silent candidate, which could otherwise still
     * take the put and undo the client's next write.
     */
    long openUntilNanos() {
        long millis = isOffer() ? offerMillis : context.limits().replicaTimeoutMillis();
        return sentNanos + millis * EventContext.NANOS_PER_MILLI;
    }

    /**
     * Whether an offer that has ended points to a sick candidate. One that reports progress is only waiting for a busy
     * key, where a second coordinator would not be faster.
     */
    boolean isNeglected(EventContext event) {
        return context.hedging().isSlow(node, event.nanos()) || !hasProgressed;
    }

    /** Returns how long to wait before the next candidate is tried, whether or not the put was hedged. */
    long timeoutMillis(EventContext event) {
        long leftMillis = (deadlineNanos - event.nanos()) / EventContext.NANOS_PER_MILLI;
        long underLoadMillis = rules.underLoadMillis(context.hedging(), event.nanos());
        // Wait longer under load, but leave half of the remaining time for the next candidate.
        long millis = Math.min(leftMillis / 2, Math.max(rules.idleTimeoutMillis(), underLoadMillis) + crossSiteMillis);
        return Math.max(millis, rules.leastMillis(crossSiteMillis));
    }

    /**
     * Notes a report of progress, and returns the new end of the timeout. That is at least the replica timeout, by
     * which candidates space their reports. A read's own timeout could end between two of them.
     */
    long progressed(EventContext event) {
        hasProgressed = true;
        return event.nanosIn(
                Math.max(rules.idleTimeoutMillis(), context.limits().replicaTimeoutMillis()) + crossSiteMillis);
    }

    /**
     * Records how long the candidate has taken to decide the put, without the round trips between sites, which each
     * timeout adds for its own candidate.
     */
    void measure(EventContext event) {
        long nearNanos = event.nanos() - sentNanos - crossSiteMillis * EventContext.NANOS_PER_MILLI;
        context.hedging().usual(kind).measured(nearNanos, event.nanos());
    }
}

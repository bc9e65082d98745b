package dev.gramme.protocol.core.hedge;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.core.EventContext;
import java.util.EnumMap;
import java.util.Map;

/** Decides for the requests of one data loop when they ask a further node, and which nodes they ask last. */
public final class Hedging {
    /** Healthy nodes pause for nearly this long, so a shorter wait is no sign of sickness. Only reads hedge sooner. */
    public static final int MIN_HEDGE_DELAY_MILLIS = 15;

    public static final long MIN_HEDGE_DELAY_NANOS = MIN_HEDGE_DELAY_MILLIS * EventContext.NANOS_PER_MILLI;

    private static final long MIN_READ_HEDGE_DELAY_NANOS = 2 * EventContext.NANOS_PER_MILLI;

    private final Map<RequestKind, UsualLatency> usual = new EnumMap<>(RequestKind.class);
    private final SlowNodes slowNodes = new SlowNodes();
    private final HedgeBudget budget = new HedgeBudget();

    /** Notes that a request begins, which adds to the budget. */
    public void earn() {
        budget.earn();
    }

    /** Its samples leave out the round trips to other sites, and answers that came after another node's. */
    public UsualLatency usual(RequestKind kind) {
        return usual.computeIfAbsent(kind, first -> new UsualLatency());
    }

    /** Takes a sample of a request that needs one round trip. */
    public void answered(RequestKind kind, NodeId node, long sentNanos, EventContext event) {
        long farNanos = event.cluster().sites().extraMillis(node) * EventContext.NANOS_PER_MILLI;
        usual(kind).measured(event.nanos() - sentNanos - farNanos, event.nanos());
    }

    /**
     * Returns how long to wait for a node of this site before a hedge. Without any sample, that is {@code maxMillis}.
     */
    public long hedgeDelayNanos(RequestKind kind, long maxMillis) {
        long maxNanos = maxMillis * EventContext.NANOS_PER_MILLI;
        long nanos = usual(kind).hedgeDelayNanos();
        long minNanos = kind == RequestKind.READ ? MIN_READ_HEDGE_DELAY_NANOS : MIN_HEDGE_DELAY_NANOS;
        return nanos == 0 ? maxNanos : Math.min(maxNanos, Math.max(minNanos, nanos));
    }

    /**
     * Whether an overdue request may also go to another owner. That takes nothing from the budget if it waits for a
     * known slow node: the others have overtaken that one, so the cause is no general overload.
     */
    public boolean mayHedge(NodeId silent, long sentNanos, long nowNanos) {
        return isSlow(silent, nowNanos) || budget.take(nowNanos - sentNanos < MIN_HEDGE_DELAY_NANOS);
    }

    /** Notes that another node has answered a request on which {@code silent} is overdue. */
    public void overtaken(NodeId silent, long nowNanos) {
        slowNodes.overtaken(silent, nowNanos);
    }

    public boolean isSlow(NodeId node, long nowNanos) {
        return slowNodes.contains(node, nowNanos);
    }
}

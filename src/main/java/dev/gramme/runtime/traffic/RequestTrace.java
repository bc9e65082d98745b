package dev.gramme.runtime.traffic;

import dev.gramme.protocol.coordinator.Wait;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.impl.ContextInternal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Adds up the time that one HTTP request has waited for replicas, the disk, locks and queues. If the request turns out
 * to be slow, the result goes to the slow log that {@code gramme top} shows. The trace is stored in the Vert.x context
 * that each HTTP request has for itself (a <em>duplicate</em>). Its <em>target</em> is the key or bucket that the
 * request uses. Thread-safe.
 *
 * <p>The operations of a batch wait at the same time. Each moment counts only for the first wait that claims it, so the
 * waits never add up to more than the request took.
 */
public final class RequestTrace {
    /** Further ones count as {@link Wait#OTHER}. */
    static final int MAX_WAITS = 16;

    /** @param nanos the sum of all times that the request has waited for this since {@code firstNanos} */
    public record Waited(Wait cause, long firstNanos, long nanos) {}

    /** A {@link Waited} that still grows. */
    private static final class Sum {
        private final Wait cause;
        private final long firstNanos;
        private long nanos;

        Sum(Wait cause, long firstNanos, long nanos) {
            this.cause = cause;
            this.firstNanos = firstNanos;
            this.nanos = nanos;
        }
    }

    private final long beganNanos;
    private final List<Sum> waits = new ArrayList<>(3);
    private long accountedUntilNanos;
    private @Nullable NodeTraffic node;
    private @Nullable Target target;
    private long targetNanos;

    public RequestTrace(long beganNanos) {
        this.beganNanos = beganNanos;
        this.accountedUntilNanos = beganNanos;
    }

    /** Begins the trace of the request that this thread is handling. */
    public static RequestTrace begin(long nowNanos) {
        RequestTrace trace = new RequestTrace(nowNanos);
        if (Vertx.currentContext() instanceof ContextInternal context && context.isDuplicate()) {
            context.putLocal(RequestTrace.class, trace);
        }
        return trace;
    }

    /** Returns null unless the context is that of an HTTP request. */
    public static @Nullable RequestTrace of(@Nullable Context context) {
        return context instanceof ContextInternal own && own.isDuplicate() ? own.getLocal(RequestTrace.class) : null;
    }

    /** Notes that the request uses a key or a bucket. Only such requests can appear in the slow log. */
    public synchronized void uses(Target used, NodeTraffic at, long nowNanos) {
        if (target == null) {
            target = used;
            node = at;
            accountedUntilNanos = nowNanos;
        }
    }

    /** A request with several targets is named after its slowest one. */
    public synchronized void spent(Target on, long nanos) {
        if (nanos > targetNanos) {
            target = on;
            targetNanos = nanos;
        }
    }

    public synchronized void waited(Wait cause, long fromNanos, long untilNanos) {
        long nanos = Math.min(untilNanos - fromNanos, untilNanos - accountedUntilNanos);
        if (nanos <= 0) {
            return;
        }
        accountedUntilNanos = untilNanos;
        for (int i = 0; i < waits.size(); i++) {
            Sum earlier = waits.get(i);
            if (earlier.cause.kind() == cause.kind()
                    && (cause.kind() != Wait.Kind.REPLICA
                            || earlier.cause.nodes().equals(cause.nodes()))) {
                earlier.nanos += nanos;
                return;
            }
        }
        if (waits.size() < MAX_WAITS) {
            waits.add(new Sum(cause, untilNanos - nanos, nanos));
        }
    }

    /**
     * The client has disconnected. Waits are reported continually while the node works on a request, so the time that
     * is not accounted for was spent in a queue.
     */
    public synchronized void abandoned(long nowNanos) {
        if (target != null) {
            waited(Wait.QUEUE, beganNanos, nowNanos);
        }
    }

    public long beganNanos() {
        return beganNanos;
    }

    /** Returns the waits so far, in the order in which they first began. */
    public synchronized List<Waited> waits() {
        return waits.stream()
                .map(sum -> new Waited(sum.cause, sum.firstNanos, sum.nanos))
                .toList();
    }

    /** Returns the name of the table, or else of the bucket; null if the request has used none. */
    public synchronized @Nullable String collection() {
        return target == null || node == null
                ? null
                : Objects.requireNonNullElse(target.tableName(node.catalogue()), target.bucket());
    }

    /**
     * Adds the request to the slow log, if it was slow.
     *
     * @param status 0 if the client has disconnected
     */
    public synchronized void end(String operation, int status, @Nullable String traceId, long nowNanos) {
        long nanos = nowNanos - beganNanos;
        if (node != null && target != null && node.slowLog().isSlow(nanos)) {
            List<Waited> all = new ArrayList<>(waits());
            long otherNanos = nanos - all.stream().mapToLong(Waited::nanos).sum();
            all.add(new Waited(Wait.OTHER, beganNanos, Math.max(0, otherNanos)));
            all.sort(Comparator.comparingLong(Waited::nanos).reversed());
            node.slowLog()
                    .add(new SlowLog.Entry(System.currentTimeMillis(), operation, target, status, nanos, all, traceId));
        }
    }
}

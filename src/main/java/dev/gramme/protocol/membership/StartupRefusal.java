package dev.gramme.protocol.membership;

import dev.gramme.protocol.message.Message.Refusal;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether this process must stop because members refuse it. A member sends a {@link Refusal} to a node that
 * can't belong to its cluster, for example because it has another cluster name or the id of a running node. Three rules
 * keep a healthy node from being stopped by a wrong or late refusal:
 *
 * <ul>
 *   <li>A refusal names the process that it is for by its boot id. One meant for an earlier or another process with
 *       this id is ignored.
 *   <li>Only a young process obeys, and only if no member accepts it. If one node is misconfigured, it and the others
 *       all refuse each other, but the others accept one another, so only the misconfigured node stops.
 *   <li>The process waits before it obeys, so that members that accept it have time to say so. It obeys only if it is
 *       still being refused then.
 * </ul>
 *
 * <p>A process that is refused later in its life keeps running and shows the reason. Typically another process has
 * taken over its id while it was cut off. It can do no harm. The others talk to its successor, so it hears nobody,
 * takes every member for down, and reaches no quorum but W = 1.
 */
public final class StartupRefusal {
    /** How long the process waits for a member that accepts it. */
    private static final long TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(2_500);

    /** The last refusal must be younger than this. */
    private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final long bootId;
    private final long startedNanos;
    private final long youngNanos;

    /** The text of the first refusal that counts, which came at {@link #firstNanos}; empty if there is none. */
    private String reason = "";

    private long firstNanos;
    private long latestNanos;

    public StartupRefusal(long bootId, Timings timings, long nowNanos) {
        this.bootId = bootId;
        startedNanos = nowNanos;
        youngNanos = TimeUnit.MILLISECONDS.toNanos(timings.joiningNodeMillis());
    }

    public void handle(Refusal refusal, long nowNanos) {
        if (refusal.fatal() && refusal.bootId() == bootId) {
            if (reason.isEmpty() && nowNanos - startedNanos < youngNanos) {
                reason = "refused by node " + refusal.from() + ": " + refusal.reason();
                firstNanos = nowNanos;
            }
            latestNanos = nowNanos;
        }
    }

    /**
     * Returns why this process must stop now; empty if it need not.
     *
     * @param accepted whether a member has accepted this process
     */
    public String reasonToStop(boolean accepted, long nowNanos) {
        if (accepted) {
            reason = "";
        }
        boolean due = nowNanos - firstNanos >= TIMEOUT_NANOS && nowNanos - latestNanos < FRESH_NANOS;
        return due ? reason : "";
    }
}

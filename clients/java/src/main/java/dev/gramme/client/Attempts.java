package dev.gramme.client;

import dev.gramme.client.transport.Answer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * The retry policy for one request: which node to ask next, how long to wait, and what the attempts amount to. It asks
 * each node once, and then backs off before the next round. It also remembers whether any attempt of a write may have
 * been applied, because the result is then unknown rather than failed.
 *
 * <p>The caller supplies the time, the randomness and the responses, so that the simulator can run this class.
 * Applications do not need it.
 */
public final class Attempts {
    /** Stands for the status of a request that was sent and got no response. */
    public static final int LOST = Answer.LOST;

    /** A key in a strong bucket remembers all requests for 15 s. The rest is for delays and clock skew. */
    private static final long MAX_WRITE_NANOS = 10_000_000_000L;

    private static final long FIRST_PAUSE_NANOS = 50_000_000;

    /** The result of all attempts together. */
    public enum Outcome {
        DONE,
        CONDITION_FAILED,
        FAILED,
        UNKNOWN
    }

    private final boolean isWrite;
    private final long timeoutNanos;
    private final long deadlineNanos;
    private final List<String> askedInRound = new ArrayList<>();
    private int rounds;
    private long retryAfterNanos;
    private int status = 503;
    private boolean mayHaveActed;

    public Attempts(boolean isWrite, long timeoutNanos, long nowNanos) {
        this(isWrite, timeoutNanos, isWrite ? MAX_WRITE_NANOS : Long.MAX_VALUE, nowNanos);
    }

    /** @param maxNanos how long the cluster certainly recognises a retry */
    Attempts(boolean isWrite, long timeoutNanos, long maxNanos, long nowNanos) {
        this.isWrite = isWrite;
        this.timeoutNanos = Math.min(timeoutNanos, maxNanos);
        this.deadlineNanos = nowNanos + this.timeoutNanos;
    }

    /**
     * Whether a write may have been applied in spite of this error. That is so for every server error that does not say
     * {@code failed}, such as one from a proxy.
     *
     * @param outcome the member {@code outcome} of the problem in the response; empty if there is none
     */
    public static boolean isIndeterminate(int status, String outcome) {
        return status >= 500 && !outcome.equals("failed");
    }

    /**
     * Returns how long to wait for an attempt that begins now; 0 if less than a tenth of the timeout is left. An
     * attempt gets at most 30% of the timeout, so that there is time for a third node if two do not answer.
     */
    public long patienceNanos(long nowNanos) {
        long leftNanos = leftNanos(nowNanos);
        return leftNanos < timeoutNanos / 10 ? 0 : Math.min(leftNanos, timeoutNanos / 10 * 3);
    }

    long leftNanos(long nowNanos) {
        return deadlineNanos - nowNanos;
    }

    /** Returns the first of these nodes that has not been asked in this round. */
    public String node(List<String> order) {
        for (String node : order) {
            if (!askedInRound.contains(node)) {
                return node;
            }
        }
        return order.get(0);
    }

    /** Records a response, and returns whether another attempt may get a better one. */
    public boolean ended(String node, int status, String outcome, long retryAfterNanos) {
        this.status = status;
        this.retryAfterNanos = Math.max(this.retryAfterNanos, retryAfterNanos);
        askedInRound.add(node);
        mayHaveActed |= isWrite && isIndeterminate(status, outcome);
        return isWorthRetrying(status);
    }

    static boolean isWorthRetrying(int status) {
        return status >= 500 || status == 408 || status == 429;
    }

    /** Whether an attempt so far may have been applied, or may still be. */
    public boolean mayHaveActed() {
        return mayHaveActed;
    }

    /** Returns the pause before the next attempt: none until all nodes were asked. {@code random} is in [0, 1). */
    public long pauseNanos(int nodes, double random) {
        if (askedInRound.size() < nodes) {
            return 0;
        }
        long pauseNanos = retryAfterNanos + backoffNanos(rounds++, random);
        askedInRound.clear();
        retryAfterNanos = 0;
        return pauseNanos;
    }

    static long backoffNanos(int round, double random) {
        return (long) (random * (FIRST_PAUSE_NANOS << Math.min(round, 4)));
    }

    /**
     * Returns the outcome of all attempts. After one that may have been applied, a later error proves nothing, unless
     * it is a refusal that the key's owners have agreed on and remember.
     */
    public Outcome outcome(BooleanSupplier remembersRefusals) {
        if (status <= 300) {
            return Outcome.DONE;
        }
        if (mayHaveActed && !((status == 409 || status == 412) && remembersRefusals.getAsBoolean())) {
            return Outcome.UNKNOWN;
        }
        return status == 412 ? Outcome.CONDITION_FAILED : Outcome.FAILED;
    }
}

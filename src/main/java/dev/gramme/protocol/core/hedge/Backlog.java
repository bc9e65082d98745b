package dev.gramme.protocol.core.hedge;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The requests of one kind that one node has yet to answer. It tells an overload, in which every node has overdue
 * requests, from a crash, after which the healthy nodes have none.
 *
 * <p>Each answer removes the oldest entry, whichever request it belongs to. So a few lost messages don't make a node
 * look slow while it answers others.
 */
public final class Backlog {
    /** Fewer overdue requests may just have been lost. */
    static final int OVERDUE_REQUESTS = 4;

    private final Deque<Long> sentNanos = new ArrayDeque<>();

    /**
     * Returns until when a put passes over the nodes that are just as slow as a silent one. Their backlogs may stem
     * from links that have lost requests and work again, so the last quarter of its time is left for them.
     */
    public static long heededUntilNanos(long sentToSilentNanos, long deadlineNanos) {
        return deadlineNanos - (deadlineNanos - sentToSilentNanos) / 4;
    }

    public void sent(long nowNanos) {
        sentNanos.addLast(nowNanos);
    }

    /** A request is answered, or no longer waited for. */
    public void ended() {
        if (sentNanos.pollFirst() == null) {
            throw new IllegalStateException("more answers than requests");
        }
    }

    /** Whether several requests that were sent by this time are still unanswered. */
    public boolean reachesBackTo(long nanos) {
        return sentNanos.stream()
                        .limit(OVERDUE_REQUESTS)
                        .filter(sent -> sent <= nanos)
                        .count()
                == OVERDUE_REQUESTS;
    }
}

package dev.gramme.protocol.core.background;

/**
 * The share of the node that one kind of background work may use now. It shrinks while clients need the time (DeCandia
 * et al. 2007, 6.5), and never to nothing.
 *
 * <p>Call {@link #isOpen} before each slice, and {@link #used} after it. Work that is refused must ask again at the
 * next tick of its data loop's timer, or after {@link #RETRY_MILLIS}, or it loses its turn.
 */
public interface BackgroundBudget {
    /** For a thread that has no ticks. */
    int RETRY_MILLIS = 10;

    /** The cost of reading or merging one key, besides the bytes of its state. */
    int KEY_COST_BYTES = 1 << 10;

    /** The cost of committing and fsyncing a file, besides the bytes written. */
    int FSYNC_COST_BYTES = 32 << 10;

    /** Whether the next slice may begin. */
    boolean isOpen(long nowNanos);

    /**
     * The largest size of the next slice. It is small while the budget is small, because clients wait during a slice.
     *
     * @param mostBytes the most that the work would take by itself
     */
    int sliceBytes(int mostBytes);

    /**
     * Whether there were clients at the last {@link #isOpen}. Only they limit the size of slices. Hinted handoff and
     * the work on files then also rest between their slices. On an idle node that would only make them take longer.
     */
    default boolean yieldsToClients() {
        return sliceBytes(Integer.MAX_VALUE) < Integer.MAX_VALUE;
    }

    /**
     * A slice has ended.
     *
     * @param bytes how many it read or wrote, and as many as its other costs are worth
     */
    void used(long bytes, long nowNanos);

    /**
     * As {@link #used(long, long)}, with the data itself apart from the surcharge for keys and fsyncs. The minimum rate
     * {@linkplain #forRecovery of a recovery} counts only the data, because it is meant to copy a node in a given time.
     */
    default void used(long payloadBytes, long surchargeBytes, long nowNanos) {
        used(payloadBytes + surchargeBytes, nowNanos);
    }

    /** Returns a budget for the same kind of work while it restores lost replicas, with a higher minimum rate. */
    default BackgroundBudget forRecovery() {
        return this;
    }
}

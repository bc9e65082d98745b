package dev.gramme.model.version;

/**
 * The current time. The protocol code gets it as an argument and never reads a clock, so that the simulator can control
 * time. The package {@code protocol.clock} checks the time of day against the other members' clocks.
 *
 * @param nanos monotonic, for measuring time spans; the zero has no meaning
 * @param wallMillis since the epoch; it may jump. If the members' clocks leave doubt, this is the earliest candidate
 * @param latestMillis the latest candidate, normally the same. A time to live counts from it, so that a clock that is
 *     behind shortens none
 */
public record Now(long nanos, long wallMillis, long latestMillis, Trust trust) {
    public static final String NOT_CONFIRMED =
            "the other members have not confirmed this node's clock yet: try again, or use another node";

    /** How far a node may rely on its time of day. */
    public enum Trust {
        /** The clock is not set, or its first check is in flight. Writes that depend on their time are refused. */
        UNKNOWN,
        /** No other member could confirm it. It dates writes and hides expired values, but removes nothing. */
        UNCONFIRMED,
        /**
         * Confirmed, but the machine's clock has since jumped to {@code latestMillis}, which may be far too late.
         * {@code wallMillis} can still be relied on, but a time to live could last longer by the whole jump.
         */
        JUMPED,
        CONFIRMED
    }

    /** A time that is taken at face value. */
    public Now(long nanos, long wallMillis) {
        this(nanos, wallMillis, wallMillis, Trust.CONFIRMED);
    }

    public boolean isConfirmed() {
        return trust == Trust.CONFIRMED || trust == Trust.JUMPED;
    }

    /**
     * The time for steps that make an expiry permanent. An unconfirmed clock may be far ahead and would destroy live
     * values, so until it is confirmed, this is the first millisecond of 1970, by which nothing is due.
     */
    public long confirmedMillis() {
        return isConfirmed() ? wallMillis : 1;
    }
}

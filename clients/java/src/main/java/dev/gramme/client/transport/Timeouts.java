package dev.gramme.client.transport;

/**
 * The time limits of one HTTP request.
 *
 * @param nanos after this time the request counts as lost, so that the next attempt can begin
 * @param limitNanos until then, a request that was sent may still get a {@link LateAnswer}
 * @param maxIdleNanos the request takes no connection that has been idle for longer
 */
public record Timeouts(long nanos, long limitNanos, long maxIdleNanos) {
    public static final long ANY_CONNECTION = Long.MAX_VALUE;

    public static Timeouts of(long nanos) {
        return new Timeouts(nanos, nanos, ANY_CONNECTION);
    }
}

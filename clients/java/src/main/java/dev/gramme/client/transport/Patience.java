package dev.gramme.client.transport;

/**
 * The time limits of one HTTP request.
 *
 * @param nanos after this time the request counts as lost, so that the next attempt can begin
 * @param limitNanos until then, a request that was sent may still get a {@link LateAnswer}
 * @param maxIdleNanos the request takes no connection that has been idle for longer
 */
public record Patience(long nanos, long limitNanos, long maxIdleNanos) {
    public static final long ANY_CONNECTION = Long.MAX_VALUE;

    public static Patience of(long nanos) {
        return new Patience(nanos, nanos, ANY_CONNECTION);
    }
}

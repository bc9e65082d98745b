package dev.gramme.model.version;

/**
 * The current time. The pure packages get it as an argument and never read a clock.
 *
 * @param nanos monotonic, for measuring time spans; the zero has no meaning
 * @param wallMillis since the epoch, for {@link HybridLogicalClock} and for expiry; it may jump
 */
public record Now(long nanos, long wallMillis) {}

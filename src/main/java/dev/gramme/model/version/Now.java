package dev.gramme.model.version;

/**
 * The current time. The protocol code gets it as an argument and never reads a clock, so that the simulator can control
 * time.
 *
 * @param nanos monotonic, for measuring time spans; the zero has no meaning
 * @param wallMillis since the epoch, for {@link HybridLogicalClock} and for expiry; it may jump
 */
public record Now(long nanos, long wallMillis) {}

package dev.gramme.protocol.hints;

/**
 * Limits for the hints of an owner that is away. Beyond them, the hints go to all the other owners of their keys
 * instead: see {@link HintExpiry}.
 *
 * @param bytesPerOwner approximate size of the hints for one owner
 * @param ageMillis how long hints wait for an owner that is away all the time. This time starts again when the node
 *     that keeps them restarts
 */
public record HintLimits(long bytesPerOwner, long ageMillis) {
    public static final long DEFAULT_BYTES_PER_OWNER = 1L << 30;
    public static final long DEFAULT_AGE_MILLIS = 86_400_000;
    public static final HintLimits DEFAULT = new HintLimits(DEFAULT_BYTES_PER_OWNER, DEFAULT_AGE_MILLIS);

    /** @throws IllegalArgumentException if a limit is out of range */
    public HintLimits {
        if (bytesPerOwner < 1 || ageMillis < 1) {
            throw new IllegalArgumentException(
                    "the limits for hints must be at least 1 byte per owner and 1 millisecond; not " + bytesPerOwner
                            + " and " + ageMillis);
        }
    }
}

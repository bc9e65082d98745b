package dev.gramme.protocol.core;

/**
 * How long a request waits for its answer before it is repeated or given to another node. The time grows with the size
 * of the work, and begins again with each {@linkplain dev.gramme.protocol.message.Message.Progress report of progress}.
 * So it need not allow for slow links.
 */
public final class Patience {
    /** A busy node decodes, changes and stores at least this much. */
    private static final long BYTES_PER_MILLI = 2_500;

    private Patience() {}

    /** @param baseMillis the patience with a small request */
    public static long millis(long baseMillis, long sizeBytes) {
        return baseMillis + sizeBytes / BYTES_PER_MILLI;
    }
}

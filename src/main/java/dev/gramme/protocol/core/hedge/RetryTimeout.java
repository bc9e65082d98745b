package dev.gramme.protocol.core.hedge;

/**
 * Computes how long a request waits for an answer before it is repeated or given to another node. Unlike the deadline,
 * this timeout does not end the request. It grows with the size of the work. It need not allow for slow links, because
 * it begins again with each {@linkplain dev.gramme.protocol.message.Message.Progress report of progress}.
 */
public final class RetryTimeout {
    /** The lowest rate at which a busy node is assumed to decode, change and store data: 2.5 MB/s. */
    private static final long BYTES_PER_MILLI = 2_500;

    private RetryTimeout() {}

    /** @param baseMillis the timeout of a small request */
    public static long millis(long baseMillis, long sizeBytes) {
        return baseMillis + sizeBytes / BYTES_PER_MILLI;
    }
}

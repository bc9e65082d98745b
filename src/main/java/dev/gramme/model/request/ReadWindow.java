package dev.gramme.model.request;

/**
 * Decides how many values one request reads at the same time. A value's size is unknown until it has been read, so a
 * request begins with a few, and reads many at once only if those were small. Not thread-safe.
 */
public final class ReadWindow {
    private static final int FIRST_READS = 4;
    private static final long MAX_BYTES = 4 << 20;

    /** 0 before the first read has ended. */
    private long largestBytes;

    /** @param sizeBytes 0 if the read has found nothing, or has failed */
    public void ended(long sizeBytes) {
        largestBytes = Math.max(largestBytes, Math.max(1, sizeBytes));
    }

    /** Returns how many reads may be in flight, from 1 to {@code most}. */
    public int size(int most) {
        return Math.clamp(largestBytes == 0 ? FIRST_READS : MAX_BYTES / largestBytes, 1, most);
    }
}

package dev.gramme.model.request;

/**
 * Decides how many values a request for many keys, such as a listing, reads at the same time. A value's size is unknown
 * until it has been read, so a request begins with a few, and reads many at once only if those were small. Not
 * thread-safe.
 *
 * <p>That is only a guess, because large values may follow small ones. The hard bound is enforced elsewhere: the reads
 * are charged to the request's memory {@link Reservation}, and once they hold {@link #MAX_BYTES}, further ones fail
 * with {@link GetOutcome#NO_MEMORY}.
 */
public final class ReadWindow {
    public static final long MAX_BYTES = 4 << 20;

    /** A page ends early when its values have this size. */
    public static final int PAGE_BYTES = 1 << 20;

    private static final int FIRST_READS = 4;

    /** A page that is almost full, and one window. */
    private static final long MAX_PAGE_BYTES = PAGE_BYTES + MAX_BYTES;

    /** 0 before the first read has ended. */
    private long largestBytes;

    /** Whether a page that has values of {@code pageBytes} takes another one that has been read already. */
    public static boolean fitsPage(long pageBytes, long sizeBytes) {
        return pageBytes == 0 || pageBytes + sizeBytes <= MAX_PAGE_BYTES;
    }

    /** @param sizeBytes 0 if the read has found nothing, or has failed */
    public void ended(long sizeBytes) {
        largestBytes = Math.max(largestBytes, Math.max(1, sizeBytes));
    }

    /** Returns how many reads may be in flight, from 1 to {@code most}. */
    public int size(int most) {
        return Math.clamp(largestBytes == 0 ? FIRST_READS : MAX_BYTES / largestBytes, 1, most);
    }
}

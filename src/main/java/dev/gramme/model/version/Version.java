package dev.gramme.model.version;

import java.util.Comparator;

/**
 * One version of a key: the result of one put or delete. A {@link VersionSet} holds the concurrent ones as siblings. A
 * version has no vector clock of its own, only a dot; the set has one causal context for all siblings. The
 * <em>writer</em> below is the client.
 *
 * @param dot names the write that made it
 * @param time the reading of the coordinator's {@link HybridLogicalClock}
 * @param contiguous whether the writer had seen everything that the same actor had written to the key before. If so, a
 *     version vector can cover this dot without claiming anything that the writer has not seen
 *     ({@link #withContiguity}). It is stored with the version so that a retry gets the same answer as the first
 *     attempt
 */
public record Version(Dot dot, long time, Content content, boolean contiguous) {
    /**
     * The most ranges beyond the vector in a writer's context, unless there are more siblings. A writer that never
     * reads would name all its own versions one by one, although each has replaced the one before.
     */
    public static final int MAX_RANGES = 16;

    private static final int REVISION_TICKS = 256;

    /** A version whose actor may have written others before it that the writer had not seen. */
    public Version(Dot dot, long time, Content content) {
        this(dot, time, content, /* contiguous= */ false);
    }

    /**
     * Orders versions with the same dot. Any total order will do if it is the same on every node. Like last-write-wins,
     * this one prefers the later version. If two versions differ only in their expiry, it prefers the one that lives
     * longer, which lets a {@linkplain VersionSet#renewed renewal} win.
     */
    private static final Comparator<Version> SAME_DOT_ORDER = Comparator.comparingLong(Version::time)
            .thenComparing(Version::content)
            .thenComparing(Version::contiguous);

    /**
     * Returns the preferred one of two versions with the same dot. If the two differ and neither is a renewal or a
     * {@link Stub}, one of them was damaged.
     */
    Version preferred(Version other) {
        return SAME_DOT_ORDER.compare(this, other) >= 0 ? this : other;
    }

    /**
     * Whether the other version differs only in its expiry, because one of the two was {@linkplain VersionSet#renewed
     * renewed}.
     */
    boolean isRenewalOf(Version other) {
        long expires = content.expiresMillis();
        return expires != 0 && other.content.expiresMillis() != 0 && equals(other.withExpiry(expires));
    }

    /**
     * Returns a <em>revision</em>: the same version with a document that has all of this one's changes, but has
     * forgotten what they removed. Its time is a few ticks later, so it wins a merge against this one. Two different
     * revisions nearly always get different times, and either will do.
     */
    public Version revised(Content document) {
        return new Version(
                dot, time + 1 + Math.floorMod(document.value().crc32c(), REVISION_TICKS), document, contiguous);
    }

    boolean isRevisionOf(Version other) {
        return content.isOfDocument()
                && time > other.time
                && time - other.time <= (long) REVISION_TICKS * REVISION_TICKS;
    }

    Version withExpiry(long millis) {
        return new Version(dot, time, content.withExpiry(millis), contiguous);
    }

    Version withTime(long otherTime) {
        return new Version(dot, otherTime, content, contiguous);
    }

    /**
     * Returns this version with {@link #contiguous} set correctly. If its actor wrote earlier versions of the key that
     * the writer has not seen, no version vector can cover this one without the others. A context then names this dot
     * separately.
     *
     * @param seen the writer's context
     * @param context of the coordinator's state just before the put; it covers all that the actor has written
     */
    public Version withContiguity(CausalContext seen, CausalContext context) {
        boolean all = seen.contiguousCounterOf(dot.actor()) >= context.contiguousCounterOf(dot.actor());
        return all == contiguous ? this : new Version(dot, time, content, all);
    }

    /**
     * Returns the writer's context after this write: {@code seen} and this version. If these are too many ranges, it
     * also covers what was written between them and then replaced. That hides nothing: the versions that are still
     * there are in {@code state}, which is stored at W nodes before the writer gets its context.
     *
     * @param state of the node that answers, after this write
     */
    public CausalContext writerContext(CausalContext seen, VersionSet state) {
        return writerContext(seen, state, MAX_RANGES);
    }

    /** The same with another limit than {@link #MAX_RANGES}. */
    public CausalContext writerContext(CausalContext seen, VersionSet state, int maxRanges) {
        return contiguous ? seen.withUpTo(dot) : seen.withDot(dot).withoutGaps(maxRanges, state::hasReplaced);
    }

    /** The order of last-write-wins: by time, then by dot. */
    public boolean isLaterThan(Version other) {
        return time != other.time ? time > other.time : dot.compareTo(other.dot) > 0;
    }
}

package dev.gramme.storage.partition.names;

import dev.gramme.model.request.KeyRange;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;

/** Follows the walk of one page: it skips the known gaps, and reports where the page has passed only hidden names. */
final class GapFinder {
    /** Fewer hidden names are not worth a place in the cache. */
    private static final int MIN_NAMES = 16;
    /** An expired value counts as this many names, because its state must be read. */
    private static final int NAMES_PER_EXPIRED = 4;

    private final Gaps.Visit gaps;
    private final Gap.Scope scope;
    private final Direction direction;
    private final long wallMillis;

    /** The position behind the last listed name, or where the page began. */
    private byte[] start;

    /** The work of passing the hidden names since {@link #start}, counted in tombstones. */
    private int cost;
    /**
     * The latest expiry among those names. If the clock is set back before it, a value is live again, and the gap is
     * void.
     */
    private long sinceMillis;

    GapFinder(Gaps.Visit gaps, KeyRange range, byte[] start, long wallMillis) {
        this.gaps = gaps;
        this.scope = Gap.Scope.of(range);
        this.direction = Direction.of(range);
        this.start = start;
        this.wallMillis = wallMillis;
    }

    /**
     * Jumps over the known gap at this position, which becomes part of the current one. Returns its far end, or the
     * position itself if there is none.
     */
    byte[] skip(byte[] position) {
        Gap known = gaps.gapAt(scope, position, wallMillis);
        if (known == null) {
            return position;
        }
        // Reach the threshold at once, so that even a few hidden names next to the known gap extend it.
        cost += MIN_NAMES;
        sinceMillis = Math.max(sinceMillis, known.sinceMillis());
        return known.end(direction);
    }

    void passedTombstone() {
        cost++;
    }

    void passedExpired(VersionSet state) {
        cost += NAMES_PER_EXPIRED;
        // A stub counts as expired even if this clock has not reached its expiry. Cap the time, or the next page would
        // discard the gap as lying in the future.
        for (Version value : state.values()) {
            sinceMillis =
                    Math.max(sinceMillis, Math.min(wallMillis, value.content().expiresMillis()));
        }
    }

    void listed(byte[] name) {
        endAt(direction.before(name));
        start = direction.after(name);
        cost = 0;
        sinceMillis = 0;
    }

    void endAt(byte[] position) {
        if (cost >= MIN_NAMES) {
            gaps.found(Gap.between(scope, start, position, sinceMillis));
        }
    }
}

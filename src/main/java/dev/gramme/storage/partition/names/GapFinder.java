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

    private int hiddenNames;
    private long sinceMillis;

    GapFinder(Gaps.Visit gaps, KeyRange range, byte[] start, long wallMillis) {
        this.gaps = gaps;
        this.scope = Gap.Scope.of(range);
        this.direction = Direction.of(range);
        this.start = start;
        this.wallMillis = wallMillis;
    }

    /** Returns the far end of the gap at this position, or the position itself. */
    byte[] skip(byte[] position) {
        Gap known = gaps.gapAt(scope, position, wallMillis);
        if (known == null) {
            return position;
        }
        hiddenNames += MIN_NAMES;
        sinceMillis = Math.max(sinceMillis, known.sinceMillis());
        return known.end(direction);
    }

    void passedTombstone() {
        hiddenNames++;
    }

    void passedExpired(VersionSet state) {
        hiddenNames += NAMES_PER_EXPIRED;
        for (Version value : state.values()) {
            sinceMillis =
                    Math.max(sinceMillis, Math.min(wallMillis, value.content().expiresMillis()));
        }
    }

    void listed(byte[] name) {
        endAt(direction.before(name));
        start = direction.after(name);
        hiddenNames = 0;
        sinceMillis = 0;
    }

    void endAt(byte[] position) {
        if (hiddenNames >= MIN_NAMES) {
            gaps.found(Gap.between(scope, start, position, sinceMillis));
        }
    }
}

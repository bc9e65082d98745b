package dev.gramme.model.request;

import dev.gramme.model.text.Rejection;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.ReplacedWrites;
import dev.gramme.model.version.RetryWindow;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import java.util.List;
import java.util.Optional;

/**
 * Dates one attempt of a write that its client may <em>hedge</em>: send to a second node while the first is silent. The
 * attempt that loses this race may arrive long after the client has gone on. Its idempotency key does not make it
 * harmless, because it may meet a replica that has missed the winner, or a busy key that has forgotten it. These rules
 * do:
 *
 * <ul>
 *   <li>No attempt is dated at or after {@code hedgeMillis}, or replaces a version that is. The client's call was still
 *       in progress then, so every later write wins.
 *   <li>No attempt acts after its deadline, or where it could act twice because the key has forgotten the writes since
 *       {@code firstMillis}.
 *   <li>A first attempt does what a write without these times would do, or is refused. So a client that is wrong about
 *       the time loses nothing: it has sent no other attempt, and starts over.
 * </ul>
 *
 * <p>The rules apply only to a write that the key does not recognise. All times are milliseconds since the epoch, by
 * the latest of the members' clocks as the client has heard them.
 *
 * @param firstMillis when the client sent the first attempt
 * @param hedgeMillis before this time, the client sends no second attempt
 * @param deadlineMillis equal to {@code hedgeMillis} in the first attempt, and later in all others
 */
public record AttemptTimes(long firstMillis, long hedgeMillis, long deadlineMillis) {
    private static final long MAX_SKEW_MILLIS = RetryWindow.DEFAULT.skewMillis();

    /** Changes of a busy document wait for each other, and a document remembers thousands of them. */
    private static final long DOCUMENT_GRACE_MILLIS = 250;

    private static final long MAX_SPAN_MILLIS = 60_000;
    private static final long MAX_MILLIS = HybridLogicalClock.millis(Long.MAX_VALUE);
    private static final String FORGOTTEN =
            "the key has had too many writes since the first attempt to recognise this one";

    public boolean isValid() {
        return 0 < firstMillis
                && firstMillis < hedgeMillis
                && hedgeMillis <= deadlineMillis
                && deadlineMillis <= MAX_MILLIS
                && deadlineMillis - firstMillis <= MAX_SPAN_MILLIS;
    }

    boolean isFirst() {
        return deadlineMillis == hedgeMillis;
    }

    /** Returns the hybrid logical time of the request, given that of the node that has received it. */
    public long requestTime(long arrivalTime) {
        long first = HybridLogicalClock.firstOf(firstMillis);
        if (isInFuture(firstMillis, HybridLogicalClock.millis(arrivalTime))) {
            return arrivalTime;
        }
        return isFirst() && HybridLogicalClock.millis(arrivalTime) < hedgeMillis ? Math.max(first, arrivalTime) : first;
    }

    /** Returns the siblings that this write may replace or outrank, because they can't have come after it. */
    public List<Version> earlierVersions(VersionSet state, RetryWindow window) {
        long limitMillis = mayBeForgottenBy(state, window) ? firstMillis : hedgeMillis;
        return state.siblings().stream()
                .filter(sibling -> HybridLogicalClock.millis(sibling.time()) < limitMillis)
                .toList();
    }

    /** Returns the highest time of the {@link #earlierVersions}; 0 if there are none. */
    public long latestEarlierTime(VersionSet state, RetryWindow window) {
        return earlierVersions(state, window).stream()
                .mapToLong(Version::time)
                .max()
                .orElse(0);
    }

    private boolean mayBeForgottenBy(VersionSet state, RetryWindow window) {
        // If the last write wins, the winner's own entry may push another out of a full list before it is removed.
        int limit = Math.min(window.replacedWrites(), ReplacedWrites.MAX_REPLACED - 1);
        return isSinceFirst(state.replaced().forgottenTime(limit));
    }

    private boolean isSinceFirst(long time) {
        return HybridLogicalClock.millis(time) >= firstMillis;
    }

    /** Returns why this attempt must not write a value or a tombstone over {@code state}; empty if it may. */
    public Optional<Rejection> rejection(VersionSet state, ConflictPolicy policy, RetryWindow window, long nowMillis) {
        // If the last write wins, a forgotten write simply loses against those that have pushed it out.
        if (mayBeForgottenBy(state, window) && (isFirst() || policy != ConflictPolicy.LAST_WRITE_WINS)) {
            return Rejection.of(FORGOTTEN);
        }
        return rejectionOfReplacing(state, nowMillis).or(() -> rejectionAt(nowMillis, deadlineMillis));
    }

    /** Returns why this attempt can neither replace the siblings of {@code state} nor yield to them. */
    public Optional<Rejection> rejectionOfReplacing(VersionSet state, long nowMillis) {
        long latestMillis = HybridLogicalClock.millis(state.latestTime());
        return latestMillis >= hedgeMillis && (isFirst() || isInFuture(latestMillis, nowMillis))
                ? Rejection.of("the key has a version that is dated after this attempt")
                : Optional.empty();
    }

    /**
     * Returns why this attempt must not change a document; empty if it may.
     *
     * @param forgottenTime the document remembers all changes after this hybrid logical time
     */
    public Optional<Rejection> rejectionOfChange(long forgottenTime, long nowMillis) {
        return isSinceFirst(forgottenTime)
                ? Rejection.of(FORGOTTEN)
                : rejectionAt(nowMillis, deadlineMillis + DOCUMENT_GRACE_MILLIS);
    }

    private Optional<Rejection> rejectionAt(long nowMillis, long endMillis) {
        if (isInFuture(firstMillis, nowMillis)) {
            return Rejection.of("the first attempt is dated " + (firstMillis - nowMillis) + " ms in the future");
        }
        return nowMillis >= endMillis
                ? Rejection.of("the attempt came " + (nowMillis - deadlineMillis) + " ms after its deadline")
                : Optional.empty();
    }

    private static boolean isInFuture(long millis, long nowMillis) {
        return millis > nowMillis + MAX_SKEW_MILLIS;
    }
}

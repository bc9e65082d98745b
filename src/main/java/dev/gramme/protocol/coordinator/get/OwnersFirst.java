package dev.gramme.protocol.coordinator.get;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import java.util.List;
import java.util.function.Predicate;

/**
 * Decides how long a get with R answers still waits for the key's owners, and whether its result is confirmed.
 *
 * <p>A fallback has only the hints that it was given, so its answer must not take the place of an owner that could
 * answer too. Unless R complete owners have answered, the get waits:
 *
 * <ul>
 *   <li>for every owner that is up, as long as a put would wait before it uses a fallback;
 *   <li>for suspected owners equally long, but only while the result is unconfirmed. Behind one broken link, a member
 *       stays suspected indefinitely;
 *   <li>for the owners that are up until its deadline, if it has found nothing and no complete owner has answered.
 * </ul>
 */
final class OwnersFirst {
    /** The owners in the read ring when the get began. Future owners may have nothing yet. */
    private final List<NodeId> owners;

    private final ReadAttempts attempts;
    private final long missDeadlineNanos;

    /** @param missDeadlineNanos when a get that has found nothing stops waiting */
    OwnersFirst(List<NodeId> owners, ReadAttempts attempts, long missDeadlineNanos) {
        this.owners = owners;
        this.attempts = attempts;
        this.missDeadlineNanos = missDeadlineNanos;
    }

    /**
     * Whether owners vouch for the result: a complete one has answered, or a majority of incomplete ones. All owners of
     * a new cluster are incomplete, so none of its reads would be confirmed otherwise.
     */
    boolean isConfirmed() {
        return count(ReadAttempt.State.COMPLETE) > 0 || 2 * count(ReadAttempt.State.INCOMPLETE) > owners.size();
    }

    /** Returns the owners to ask now, because a fallback or an incomplete replica might answer in their place. */
    List<NodeId> unasked(ClusterView view) {
        if (haveQuorum() || !isAnySubstituted()) {
            return List.of();
        }
        // The get has R answers, but no owner vouches for them. Only then is a suspect worth its likely timeout.
        boolean needsSuspects = attempts.tracker().isEnoughWithIncomplete() && !isConfirmed();
        return owners.stream()
                .filter(owner -> attempts.of(owner) == null)
                .filter(owner -> needsSuspects ? view.mayAnswer(owner) : view.isReadable(owner))
                .toList();
    }

    /**
     * Returns until when the get waits; {@code Long.MIN_VALUE} if it awaits no owner. A result without any version
     * waits longest, because fallbacks answer just so for a key that exists, and the client would hear "not found".
     *
     * @param usualNanos the end of the usual wait
     */
    long awaitedUntilNanos(ClusterView view, long usualNanos) {
        if (haveQuorum()) {
            return Long.MIN_VALUE;
        }
        if (isAnyPending(view::isReadable)) {
            boolean isMiss = count(ReadAttempt.State.COMPLETE) == 0
                    && attempts.tracker().merged().isEmpty();
            return isMiss ? Math.max(usualNanos, missDeadlineNanos) : usualNanos;
        }
        return !isConfirmed() && isAnyPending(view::mayAnswer) ? usualNanos : Long.MIN_VALUE;
    }

    private boolean haveQuorum() {
        return count(ReadAttempt.State.COMPLETE) >= attempts.tracker().needed();
    }

    /** Whether a fallback was asked, or no further answer is expected, so that the get may end without an owner. */
    private boolean isAnySubstituted() {
        for (int i = 0; i < attempts.all().size(); i++) {
            if (!owners.contains(attempts.all().get(i).node)) {
                return true;
            }
        }
        return attempts.tracker().waiting() == 0;
    }

    /** Whether one of these owners has yet to be asked, or to answer. */
    private boolean isAnyPending(Predicate<NodeId> among) {
        return owners.stream()
                .filter(among)
                .anyMatch(owner -> !(attempts.of(owner) instanceof ReadAttempt attempt) || attempt.isWaiting());
    }

    private int count(ReadAttempt.State state) {
        int count = 0;
        for (int i = 0; i < attempts.all().size(); i++) {
            ReadAttempt attempt = attempts.all().get(i);
            count += attempt.state == state && owners.contains(attempt.node) ? 1 : 0;
        }
        return count;
    }
}

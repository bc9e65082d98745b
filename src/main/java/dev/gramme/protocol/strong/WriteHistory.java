package dev.gramme.protocol.strong;

import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.ReplacedWrite;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;

/**
 * The latest writes that led to a state of a strong key. The key remembers their idempotency keys to recognize retries
 * ({@link RecentRequests}), and forgets the oldest ones to make room. During a restore, {@link RestoredVersions}
 * compares two of these lists to find out whether the version in the backup descends from the current one. This is
 * unrelated to a bucket's history, which is a change stream.
 *
 * @param writes those outside transactions, the oldest first
 * @param committedTime hybrid logical time of the last version that a transaction wrote; 0 if none is remembered
 * @param forgottenBeforeSeconds earlier writes may have made room for later requests; 0 if none has
 */
record WriteHistory(List<Write> writes, long committedTime, long forgottenBeforeSeconds) {
    /**
     * @param keyHash of the write's idempotency key
     * @param seconds since the epoch, by the clock of the node that has carried it out
     */
    record Write(long keyHash, long seconds) {}

    boolean contains(Bytes idempotencyKey) {
        return keyHashes().contains(ReplacedWrite.hash(idempotencyKey));
    }

    /** Whether a write at this hybrid logical time is too early to be remembered here. */
    boolean hasForgotten(long time) {
        return HybridLogicalClock.millis(time) / 1_000 < forgottenBeforeSeconds;
    }

    /**
     * Whether this history has the writes of {@code earlier} in the same order, followed by further ones. Either may
     * have forgotten its beginning, so B C D continues A B C, but A B D does not. If the last write of {@code earlier}
     * is missing here, it must be old enough to have been forgotten, and so must all before it. Histories that part
     * show rival proposals, and restoring the backup's could undo the write that was acknowledged.
     */
    boolean continues(WriteHistory earlier) {
        if (earlier.writes.isEmpty()) {
            return true;
        }
        List<Long> own = keyHashes();
        List<Long> theirs = earlier.keyHashes();
        int end = own.lastIndexOf(theirs.getLast()) + 1;
        if (end == 0) {
            // The oldest writes are forgotten first. If this history has an earlier one but lacks the last, it has not
            // forgotten that, but has taken another path.
            return earlier.writes.getLast().seconds < forgottenBeforeSeconds && sharesNoWriteWith(earlier);
        }
        int shared = Math.min(end, theirs.size());
        return end < own.size()
                && own.subList(end - shared, end).equals(theirs.subList(theirs.size() - shared, theirs.size()));
    }

    boolean sharesNoWriteWith(WriteHistory other) {
        return Collections.disjoint(new HashSet<>(keyHashes()), other.keyHashes());
    }

    private List<Long> keyHashes() {
        return writes.stream().map(Write::keyHash).toList();
    }
}

package dev.gramme.protocol.strong;

import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.ReplacedWrite;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;

/**
 * The writes that led to a state of a strong key, as far as its {@link RecentRequests} remember them. {@link
 * RestoredVersions} compares two of these to find out whether the version in a backup descends from the current one.
 * Rounds that write nothing add nothing to it.
 *
 * @param writes those outside transactions, the oldest first
 * @param committedTime hybrid logical time of the last version that a transaction wrote; 0 if none is remembered
 * @param forgottenBeforeSeconds earlier writes may have made room for later requests; 0 if none has
 */
record WriteHistory(List<Write> writes, long committedTime, long forgottenBeforeSeconds) {
    /** @param seconds since the epoch, by the proposer's clock */
    record Write(long keyHash, long seconds) {}

    boolean contains(Bytes idempotencyKey) {
        return keyHashes().contains(ReplacedWrite.hash(idempotencyKey));
    }

    /** Whether a write at this hybrid logical time is too early to be remembered here. */
    boolean hasForgotten(long time) {
        return HybridLogicalClock.millis(time) / 1_000 < forgottenBeforeSeconds;
    }

    /** Whether this history has the writes of {@code earlier} in the same order, followed by further ones. */
    boolean continues(WriteHistory earlier) {
        if (earlier.writes.isEmpty()) {
            return true;
        }
        List<Long> own = keyHashes();
        List<Long> theirs = earlier.keyHashes();
        int end = own.lastIndexOf(theirs.getLast()) + 1;
        if (end == 0) {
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

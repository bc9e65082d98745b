package dev.gramme.model.version;

import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The latest writes of one key that were sent to a second coordinator, by a hedge or after a timeout. The silent
 * coordinator may have made a version too, and sends it when it wakes up or is reconnected. A busy key has forgotten an
 * ordinary write by then, and would show that version as a sibling. So {@link ReplacedWrites} keeps these few writes
 * apart, where ordinary ones don't push them out. Immutable, and a join-semilattice under {@link #union}.
 *
 * <p>For a document, an entry names one duplicate of a change instead of a version, and is never marked as replaced.
 *
 * @param entries at most {@value #MAX_RESENT}, the oldest first
 */
public record ResentWrites(List<Entry> entries) {
    public static final int MAX_RESENT = 32;
    public static final ResentWrites NONE = new ResentWrites(List.of());

    private static final Comparator<ReplacedWrite> ORDER = Comparator.comparingLong(ReplacedWrite::time)
            .thenComparingLong(ReplacedWrite::keyHash)
            .thenComparing(ReplacedWrite::dot)
            .thenComparingInt(ReplacedWrite::valueDigest);

    /** @param isReplaced false while a version of the write may still be current */
    public record Entry(ReplacedWrite write, boolean isReplaced) {}

    /** Sorts the entries, joins those of the same version, and keeps the newest. */
    public static ResentWrites of(Stream<Entry> entries) {
        SortedMap<ReplacedWrite, Boolean> joined = new TreeMap<>(ORDER);
        entries.forEach(entry -> joined.merge(entry.write, entry.isReplaced, Boolean::logicalOr));
        return new ResentWrites(joined.entrySet().stream()
                .skip(Math.max(0, joined.size() - MAX_RESENT))
                .map(each -> new Entry(each.getKey(), each.getValue()))
                .toList());
    }

    public boolean isEmpty() {
        return entries.isEmpty();
    }

    ResentWrites union(ResentWrites other) {
        return other.isEmpty() || equals(other) ? this : of(Stream.concat(entries.stream(), other.entries.stream()));
    }

    ResentWrites newest(int limit) {
        return entries.size() <= limit ? this : of(entries.stream().skip(entries.size() - limit));
    }

    /**
     * Adds a write, unless its idempotency key is known. Each further retry could otherwise add an entry, with another
     * dot or time, and push out those of other writes.
     */
    ResentWrites with(ReplacedWrite write) {
        return entries.stream().anyMatch(entry -> entry.write.keyHash() == write.keyHash())
                ? this
                : of(Stream.concat(entries.stream(), Stream.of(new Entry(write, /* isReplaced= */ false))));
    }

    /** @param isReplaced takes the hash of an idempotency key */
    ResentWrites notingReplaced(LongPredicate isReplaced) {
        return union(new ResentWrites(entries.stream()
                .filter(entry -> !entry.isReplaced && isReplaced.test(entry.write.keyHash()))
                .map(entry -> new Entry(entry.write, /* isReplaced= */ true))
                .toList()));
    }

    @Nullable
    ReplacedWrite findReplaced(long keyHash) {
        for (Entry entry : entries) {
            if (entry.isReplaced && entry.write.keyHash() == keyHash) {
                return entry.write;
            }
        }
        return null;
    }

    ResentWrites filtered(Predicate<ReplacedWrite> isKept) {
        return isEmpty() ? this : of(entries.stream().filter(entry -> isKept.test(entry.write)));
    }
}

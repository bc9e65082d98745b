package dev.gramme.model.document.crdt;

import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Dot;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The single increments of forgotten changes whose retries are still recognised: the document was converted, large
 * values have filled its journal, or a node has resent the change. With them, a merge can still take one out of a run.
 * Mutable.
 */
final class PastIncrements {
    private static final int MAX_BYTES = 256 << 10;

    /** Roughly, without its path. */
    private static final int INCREMENT_BYTES = 16;

    /** The oldest first. */
    private final SequencedSet<At<Run>> increments = new LinkedHashSet<>();

    Collection<At<Run>> all() {
        return increments;
    }

    void add(At<Run> increment) {
        increments.add(increment);
    }

    /** Returns the counter of an actor's latest one, by path. */
    Map<String, Long> latestOf(long actor) {
        return increments.stream()
                .filter(increment -> increment.value().actor() == actor)
                .collect(Collectors.toMap(
                        At::path, increment -> increment.value().to().counter(), Math::max));
    }

    /** Drops those whose changes have no receipts any more, unless they are among these attempts of resent changes. */
    void retainFor(Journal journal, Stream<Dot> resent) {
        if (!increments.isEmpty()) {
            Set<Dot> known = Stream.concat(journal.find(any -> true).stream().map(Receipt::dot), resent)
                    .collect(Collectors.toSet());
            increments.removeIf(increment -> !known.contains(increment.value().lastDot()));
        }
    }

    /** Drops the oldest of too many. */
    void limitSize() {
        long bytes = increments.stream().mapToLong(PastIncrements::sizeOf).sum();
        while (bytes > MAX_BYTES) {
            bytes -= sizeOf(increments.removeFirst());
        }
    }

    private static long sizeOf(At<Run> increment) {
        return INCREMENT_BYTES + increment.path().length();
    }

    /** Returns the changes of a context that precede all of these. */
    CausalContext before(CausalContext context) {
        CausalContext left = context;
        for (At<Run> increment : increments) {
            left = left.truncatedBefore(increment.value().lastDot());
        }
        return left;
    }
}

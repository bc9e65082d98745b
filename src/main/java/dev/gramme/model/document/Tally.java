package dev.gramme.model.document;

import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Dot;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The sum of all that one actor has added to a number. Only that actor adds to it, and knows all that it has added. So
 * of two copies, the one that has counted further contains the other.
 *
 * @param since the counter of the first dot that added something. With the path and the actor it names the tally
 * @param total everything that was added
 * @param recent the latest increments
 * @param forgotten the counter of the last increment that is not in {@code recent}; 0 if all are
 * @param takings the points up to which the sum was replaced or removed, in order; old ones are forgotten, except the
 *     latest
 * @param repeated increments that another actor has counted too, because they were retried
 */
record Tally(
        String path,
        long actor,
        long since,
        Point total,
        Increments recent,
        long forgotten,
        List<Taking> takings,
        Increments repeated) {
    /** Orders the tallies of a document. Equal ones are copies of the same tally. */
    static final Comparator<Tally> ORDER = Comparator.comparing(Tally::path)
            .thenComparing(Tally::actor, Long::compareUnsigned)
            .thenComparingLong(Tally::since);

    /** The sum after the increment with this counter. */
    record Point(long counter, BigDecimal sum) {
        static final Point NONE = new Point(0, BigDecimal.ZERO);
    }

    /**
     * A replacement or removal.
     *
     * @param upTo the last increment that the change had seen
     * @param by the dot of the change
     */
    record Taking(Point upTo, Dot by) {
        static final Comparator<Taking> ORDER = Comparator.comparingLong((Taking taking) -> taking.upTo.counter())
                .thenComparing(Taking::by);
    }

    /** Returns a new tally to which nothing was added yet. */
    static Tally first(String path, Dot dot) {
        return new Tally(path, dot.actor(), dot.counter(), Point.NONE, Increments.NONE, 0, List.of(), Increments.NONE);
    }

    Dot lastDot() {
        return new Dot(actor, total.counter());
    }

    /** @param more later increments, each with its amount */
    Tally plus(List<Point> more) {
        BigDecimal sum = total.sum();
        for (Point one : more) {
            sum = sum.add(one.sum());
        }
        Point after = new Point(more.getLast().counter(), sum);
        return new Tally(path, actor, since, after, recent.plus(more), forgotten, takings, repeated);
    }

    /** The point up to which the sum was replaced or removed. */
    private Point taken() {
        return takings.isEmpty() ? Point.NONE : takings.getLast().upTo();
    }

    /** Whether all of it was replaced or removed. */
    boolean isTaken() {
        return taken().counter() == total.counter();
    }

    /** Whether it adds something to the number that readers see, even if that is zero. */
    boolean isLive() {
        return isCounted(taken(), total);
    }

    /** Whether both are copies of one tally, and have an increment in common that neither has replaced or removed. */
    boolean overlaps(Tally other) {
        return ORDER.compare(this, other) == 0
                && Math.max(taken().counter(), other.taken().counter())
                        < Math.min(total.counter(), other.total.counter());
    }

    private boolean isCounted(Point after, Point upTo) {
        return after.counter() < Math.min(forgotten, upTo.counter())
                || recent.count(after.counter(), upTo.counter()) > repeated.count(after.counter(), upTo.counter());
    }

    /** Returns what it adds to the number now. */
    BigDecimal amount() {
        return amount(taken(), total);
    }

    private BigDecimal amount(Point after, Point upTo) {
        return upTo.sum().subtract(after.sum()).subtract(repeated.sum(after.counter(), upTo.counter()));
    }

    /**
     * Returns what it added to the number that a client with this context has read; null if it was no part of that.
     *
     * @param unsettled writes that the client has read before they were carried out again, each with what it had
     *     replaced then
     * @throws RefusedChangeException if that was forgotten
     */
    @Nullable
    BigDecimal amountReadIn(CausalContext seen, Map<Dot, CausalContext> unsettled) {
        Point upTo = lastSeenIn(seen);
        Point after = takenBy(change -> seen.covers(change) && !unsettled.containsKey(change));
        for (CausalContext one : unsettled.values()) {
            Point taken = lastKnownIn(one);
            after = taken.counter() > after.counter() ? taken : after;
        }
        return upTo.counter() > after.counter() && isCounted(after, upTo) ? amount(after, upTo) : null;
    }

    /** Whether a client with this context has read some of it. */
    boolean isReadIn(CausalContext seen) {
        return lastKnownIn(seen).counter() > takenIn(seen).counter();
    }

    /** The point up to which the sum was replaced or removed when the client read it. */
    private Point takenIn(CausalContext seen) {
        return takenBy(seen::covers);
    }

    private Point takenBy(Predicate<Dot> changes) {
        Point taken = Point.NONE;
        for (Taking taking : takings) {
            taken = changes.test(taking.by()) ? taking.upTo() : taken;
        }
        return taken;
    }

    /** Whether the increment with this dot was replaced or removed by a change that {@code seen} covers. */
    boolean isTakenIn(CausalContext seen, Dot dot) {
        return dot.counter() <= takenIn(seen).counter() && amountOf(dot) != null;
    }

    /**
     * Returns the sum after the last increment that a client with this context has seen.
     *
     * @throws RefusedChangeException if it was forgotten
     */
    Point lastSeenIn(CausalContext seen) {
        long counter = seen.contiguousCounterOf(actor);
        if (counter >= since && counter < forgotten) {
            throw new RefusedChangeException(Document.OUTDATED);
        }
        return lastKnownIn(seen);
    }

    /** Returns the same; {@link Point#NONE} if it was forgotten. */
    Point lastKnownIn(CausalContext seen) {
        long counter = seen.contiguousCounterOf(actor);
        if (counter >= total.counter()) {
            return total;
        }
        return counter < Math.max(since, forgotten)
                ? Point.NONE
                : new Point(
                        Math.max(forgotten, recent.lastUpTo(counter)),
                        total.sum().subtract(recent.sum(counter, Long.MAX_VALUE)));
    }

    /**
     * Returns the tally after a change has replaced or removed what its client had seen of it.
     *
     * @param upTo the last increment that the client had seen
     */
    Tally takenBy(Dot change, CausalContext seen, Point upTo) {
        return upTo.counter() <= takenIn(seen).counter()
                ? this
                : with(union(takings, List.of(new Taking(upTo, change))), repeated);
    }

    Tally withoutTakingsBy(Dot dot) {
        return takings.stream().noneMatch(taking -> taking.by().equals(dot))
                ? this
                : with(
                        takings.stream()
                                .filter(taking -> !taking.by().equals(dot))
                                .toList(),
                        repeated);
    }

    /** Returns what the increment with this dot has added; null if it is not one of these, or forgotten. */
    @Nullable
    BigDecimal amountOf(Dot dot) {
        int index = dot.actor() == actor ? recent.find(dot.counter()) : -1;
        return index < 0 ? null : recent.amount(index);
    }

    /** Returns the tally without the increment with this counter, because another actor has counted it too. */
    Tally withRepeated(long counter, BigDecimal amount) {
        return with(takings, repeated.union(Increments.NONE.plus(List.of(new Point(counter, amount)))));
    }

    /** Returns the tally with this increment, if it was left out. */
    Tally withoutRepeated(long counter) {
        return with(takings, repeated.without(counter));
    }

    private Tally with(List<Taking> otherTakings, Increments otherRepeated) {
        return new Tally(path, actor, since, total, recent, forgotten, otherTakings, otherRepeated);
    }

    /** Returns the join with another copy of the same tally. */
    Tally merge(Tally other) {
        long gone = Math.max(forgotten, other.forgotten);
        return new Tally(
                path,
                actor,
                since,
                total.counter() >= other.total.counter() ? total : other.total,
                recent.union(other.recent).after(gone),
                gone,
                union(takings, other.takings),
                repeated.union(other.repeated));
    }

    /** Forgets what only clients need that have not seen the changes of {@code seen}. */
    Tally forgetting(CausalContext seen) {
        long gone = Math.max(forgotten, recent.lastUpTo(seen.contiguousCounterOf(actor)));
        int taking = 0;
        while (taking < takings.size() - 1
                && seen.covers(takings.get(taking + 1).by())) {
            taking++;
        }
        return gone == forgotten && taking == 0
                ? this
                : new Tally(
                        path,
                        actor,
                        since,
                        total,
                        recent.after(gone),
                        gone,
                        takings.subList(taking, takings.size()),
                        repeated.after(Math.min(taken().counter(), gone)));
    }

    private static List<Taking> union(List<Taking> one, List<Taking> other) {
        if (other.isEmpty() || one.equals(other)) {
            return one;
        }
        List<Taking> all = new ArrayList<>(one);
        other.stream().filter(taking -> !one.contains(taking)).forEach(all::add);
        all.sort(Taking.ORDER);
        return all;
    }
}

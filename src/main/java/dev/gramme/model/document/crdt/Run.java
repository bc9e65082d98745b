package dev.gramme.model.document.crdt;

import dev.gramme.model.document.Numbers;
import dev.gramme.model.version.Dot;
import java.math.BigDecimal;
import java.util.Comparator;
import java.util.Optional;

/**
 * Consecutive increments of one number by one actor, as an interval of that actor's running total. A hot counter thus
 * needs one run for each actor, as in a PN-counter, and a change can still remove just the increments that it has seen.
 *
 * @param from the total before the first increment
 * @param to the total after the last one
 */
record Run(long actor, Point from, Point to) {
    static final Comparator<Run> ORDER =
            Comparator.comparing(Run::actor, Long::compareUnsigned).thenComparingLong(run -> run.to.counter);

    /** An actor's total after the change whose dot has this counter. */
    record Point(long counter, BigDecimal total) {
        static final Comparator<Point> ORDER = Comparator.comparingLong(Point::counter);

        Point {
            total = Numbers.normal(total);
        }
    }

    BigDecimal amount() {
        return to.total.subtract(from.total);
    }

    Dot lastDot() {
        return new Dot(actor, to.counter);
    }

    boolean overlaps(Run other) {
        return actor == other.actor && from.counter < other.to.counter && other.from.counter < to.counter;
    }

    /** Whether the point lies between the first increment and the last. */
    boolean isDividedBy(long otherActor, Point point) {
        return actor == otherActor && from.counter < point.counter && point.counter < to.counter;
    }

    /** Returns the later of the two ends that are not beyond a counter. */
    Optional<Point> endUpTo(long counter) {
        return Optional.of(to.counter <= counter ? to : from).filter(end -> end.counter <= counter);
    }

    Run after(Point point) {
        return new Run(actor, point, to);
    }

    Run upTo(Point point) {
        return new Run(actor, from, point);
    }
}

package dev.gramme.model.expression;

import dev.gramme.model.table.Item;
import dev.gramme.model.table.Value;
import dev.gramme.model.version.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A stretch of the values of one key attribute, between two cuts. A <em>cut</em> lies between values, so open and
 * closed bounds need no separate rules: {@code nr > 2 AND nr <= 5} reaches from the cut after 2 to the cut after 5.
 */
public record Interval(Cut from, Cut to) {
    public static final Interval ALL = new Interval(Cut.START, Cut.END);
    public static final Interval NONE = new Interval(Cut.START, Cut.START);

    /** Where a cut lies, seen from its value. */
    public enum Side {
        BEFORE,
        AFTER,
        AFTER_PREFIX
    }

    /**
     * @param value null at the two ends of all values
     * @param bytes the lowest {@linkplain Value.Scalar#ordered ordered bytes} above the cut; null at the upper end
     */
    public record Cut(
            Value.@Nullable Scalar value,
            Side side,
            @Nullable Bytes bytes) {
        static final Cut START = new Cut(null, Side.BEFORE, Bytes.EMPTY);
        static final Cut END = new Cut(null, Side.AFTER, null);

        static Cut before(Value.Scalar value) {
            return new Cut(value, Side.BEFORE, value.ordered());
        }

        static Cut after(Value.Scalar value) {
            return new Cut(value, Side.AFTER, value.ordered().next());
        }

        static Cut afterPrefix(Value.Scalar prefix) {
            return new Cut(prefix, Side.AFTER_PREFIX, prefix.ordered().afterPrefix());
        }

        /** Cuts of different values, such as "a" and "a\0", stay apart even with nothing between them. */
        boolean isApartFrom(Cut later) {
            int order = compareWith(later);
            return order < 0 || (order == 0 && !equals(later));
        }

        int compareWith(Cut other) {
            return bytes == null || other.bytes == null
                    ? Boolean.compare(bytes == null, other.bytes == null)
                    : bytes.compareTo(other.bytes);
        }
    }

    public static Interval of(Value.Scalar value) {
        return new Interval(Cut.before(value), Cut.after(value));
    }

    /** @param test one that a Query may have, with its attribute first and with scalar literals */
    public static Interval of(Condition.Test test) {
        Value.Scalar first = (Value.Scalar) test.operands().get(1).required(Item.EMPTY);
        Value.Scalar last = (Value.Scalar) test.operands().getLast().required(Item.EMPTY);
        return switch (test.operator()) {
            case EQUAL, BETWEEN -> new Interval(Cut.before(first), Cut.after(last));
            case LESS -> new Interval(Cut.START, Cut.before(first));
            case AT_MOST -> new Interval(Cut.START, Cut.after(first));
            case GREATER -> new Interval(Cut.after(first), Cut.END);
            case AT_LEAST -> new Interval(Cut.before(first), Cut.END);
            case BEGINS_WITH -> new Interval(Cut.before(first), Cut.afterPrefix(first));
            default -> throw new IllegalArgumentException("no test of a key: " + test.operator());
        };
    }

    /** Returns the same values as ascending intervals that are not empty and do not overlap. */
    public static List<Interval> union(List<Interval> all) {
        List<Interval> ascending = all.stream()
                .filter(interval -> !interval.isEmpty())
                .sorted(Comparator.comparing(Interval::from, Cut::compareWith))
                .toList();
        List<Interval> union = new ArrayList<>();
        for (Interval next : ascending) {
            if (union.isEmpty() || union.getLast().to.isApartFrom(next.from)) {
                union.add(next);
            } else if (union.getLast().to.compareWith(next.to) < 0) {
                union.add(new Interval(union.removeLast().from, next.to));
            }
        }
        return union;
    }

    /** Returns the values that lie in both unions. */
    public static List<Interval> intersection(List<Interval> some, List<Interval> others) {
        List<Interval> common = new ArrayList<>();
        for (int i = 0, j = 0; i < some.size() && j < others.size(); ) {
            Interval one = some.get(i);
            Interval other = others.get(j);
            Cut from = one.from.compareWith(other.from) >= 0 ? one.from : other.from;
            if (one.to.compareWith(other.to) <= 0) {
                common.add(new Interval(from, one.to));
                i++;
            } else {
                common.add(new Interval(from, other.to));
                j++;
            }
        }
        common.removeIf(Interval::isEmpty);
        return common;
    }

    /** Returns the values that lie in none of the intervals, in the form of {@link #union}. */
    public static List<Interval> complement(List<Interval> all) {
        List<Interval> gaps = new ArrayList<>();
        Cut reached = Cut.START;
        for (Interval next : union(all)) {
            gaps.add(new Interval(reached, next.from));
            reached = next.to;
        }
        gaps.add(new Interval(reached, Cut.END));
        gaps.removeIf(Interval::isEmpty);
        return gaps;
    }

    public boolean isEmpty() {
        return from.compareWith(to) >= 0;
    }

    public boolean contains(Value.Scalar value) {
        Cut before = Cut.before(value);
        return from.compareWith(before) <= 0 && before.compareWith(to) < 0;
    }

    /** Returns the lower bound if it belongs to the interval; null otherwise. */
    public Value.@Nullable Scalar lowest() {
        return from.side == Side.BEFORE ? from.value : null;
    }

    /** Returns the upper bound if it belongs to the interval; null otherwise. */
    public Value.@Nullable Scalar highest() {
        return to.side == Side.AFTER ? to.value : null;
    }

    /** Returns the interval's value if it has exactly one; null otherwise. */
    public Value.@Nullable Scalar only() {
        return Objects.equals(lowest(), highest()) ? lowest() : null;
    }

    /** Returns the same values, with each bound that belongs to them as an interval of its own. */
    public Stream<Interval> withBoundsApart() {
        Cut innerFrom = lowest() instanceof Value.Scalar lowest ? Cut.after(lowest) : from;
        Cut innerTo = highest() instanceof Value.Scalar highest ? Cut.before(highest) : to;
        return innerFrom.compareWith(innerTo) > 0
                ? Stream.of(this)
                : Stream.of(new Interval(from, innerFrom), new Interval(innerFrom, innerTo), new Interval(innerTo, to))
                        .filter(part -> !part.isEmpty());
    }
}

package dev.gramme.sim.history;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Searches for an order of the operations on one key that explains all their answers, and in which each operation takes
 * effect between its request and its answer (Wing and Gong 1993, with the cache of Lowe 2017).
 */
public final class Linearization {
    private static final int MAX_STEPS = 500_000;
    private static final int MAX_REPORTED = 8;

    /** The operations that have taken effect, and the value after them. */
    private record Point(BitSet decided, BitSet undecided, Set<String> value) {}

    /** A point without what makes no difference: names that nobody has seen count only by their number. */
    private record Seen(BitSet decided, Set<String> shownNames, int names, boolean mayExpire) {}

    /** In the order of their requests. */
    private final List<StrongOperation> decided = new ArrayList<>();

    private final List<StrongOperation> undecided = new ArrayList<>();
    private final Set<String> brief = new HashSet<>();
    private final Set<String> shownNames = new HashSet<>();
    /** With the undecided operations that were used up on the way. A way that has used more of them is no better. */
    private final Map<Seen, List<BitSet>> seen = new HashMap<>();

    private Linearization(List<StrongOperation> operations) {
        operations.stream()
                .filter(StrongOperation::mayHaveActed)
                .sorted(Comparator.comparingLong(StrongOperation::invokedNanos))
                .forEach(operation -> {
                    (operation.isDecided() ? decided : undecided).add(operation);
                    shownNames.addAll(operation.shownNames());
                    if (operation.kind() == StrongOperation.Kind.PUT_BRIEF) {
                        brief.add(operation.name());
                    }
                });
    }

    /** Returns what no order explains; empty if there is an order. The key has no value at first. */
    public static Optional<String> violation(List<StrongOperation> operations) {
        return operations.stream()
                .filter(StrongOperation::hasTwoResults)
                .findFirst()
                .map(operation -> "two attempts have different results: " + operation)
                .or(() -> new Linearization(operations).search(/* sparesUnseen= */ true));
    }

    /**
     * Searches depth first.
     *
     * @param sparesUnseen whether to try all ways with fewer unseen writes before any with more. Otherwise a dead end
     *     is left only after all combinations of the undecided writes have failed in it.
     */
    private Optional<String> search(boolean sparesUnseen) {
        seen.clear();
        Deque<Point> open = new ArrayDeque<>();
        Point furthest = new Point(new BitSet(), new BitSet(), Set.of());
        open.push(furthest);
        for (int step = 0; step < MAX_STEPS && !open.isEmpty(); step++) {
            Point point = open.pop();
            if (point.decided.cardinality() == decided.size()) {
                return Optional.empty();
            }
            furthest = point.decided.cardinality() > furthest.decided.cardinality() ? point : furthest;
            if (isNew(point)) {
                for (Point next : next(point).reversed()) {
                    if (sparesUnseen && unseenWrites(next) > unseenWrites(point)) {
                        open.addLast(next);
                    } else {
                        open.push(next);
                    }
                }
            }
        }
        // Many possible repeats of seen writes may have used up the steps before a necessary unseen write was tried.
        if (!open.isEmpty() && sparesUnseen && search(/* sparesUnseen= */ false).isEmpty()) {
            return Optional.empty();
        }
        Point stuck = furthest;
        List<StrongOperation> left = IntStream.range(0, decided.size())
                .filter(i -> !stuck.decided.get(i))
                .limit(MAX_REPORTED)
                .mapToObj(decided::get)
                .toList();
        return Optional.of((open.isEmpty() ? "no order" : "no order within " + MAX_STEPS + " steps")
                + " explains what follows the value " + new TreeSet<>(stuck.value) + ": " + left);
    }

    private long unseenWrites(Point point) {
        return point.undecided.stream()
                .filter(i -> !shownNames.contains(undecided.get(i).name()))
                .count();
    }

    private boolean isNew(Point point) {
        Set<String> shown = new HashSet<>(point.value);
        shown.retainAll(shownNames);
        List<BitSet> ways = seen.computeIfAbsent(
                new Seen(point.decided, shown, point.value.size(), !Collections.disjoint(point.value, brief)),
                key -> new ArrayList<>());
        // A write whose time is over can't act on any way, so it makes no difference which ways have used it.
        long firstEndNanos = firstEndNanos(point);
        BitSet usedUp = new BitSet();
        point.undecided.stream()
                .filter(i -> undecided.get(i).endedNanos() >= firstEndNanos)
                .forEach(usedUp::set);
        return ways.stream().noneMatch(used -> used.stream().allMatch(usedUp::get)) && ways.add(usedUp);
    }

    /** Returns the time of the first answer to an operation that has yet to take effect. */
    private long firstEndNanos(Point point) {
        long firstEndNanos = Long.MAX_VALUE;
        for (int i = point.decided.nextClearBit(0);
                i < decided.size() && decided.get(i).invokedNanos() <= firstEndNanos;
                i = point.decided.nextClearBit(i + 1)) {
            firstEndNanos = Math.min(firstEndNanos, decided.get(i).endedNanos());
        }
        return firstEndNanos;
    }

    /** Returns the points that one more operation leads to, the likeliest first. */
    private List<Point> next(Point point) {
        List<Point> next = new ArrayList<>();
        long firstEndNanos = firstEndNanos(point);
        for (int i = point.decided.nextClearBit(0);
                i < decided.size() && decided.get(i).invokedNanos() <= firstEndNanos;
                i = point.decided.nextClearBit(i + 1)) {
            StrongOperation operation = decided.get(i);
            Set<String> after = operation.after(point.value);
            if (after != null && operation.changesNothing()) {
                // No order is better in which it comes later.
                return List.of(new Point(with(point.decided, i), point.undecided, after));
            } else if (after != null) {
                next.add(new Point(with(point.decided, i), point.undecided, after));
            }
        }
        if (!Collections.disjoint(point.value, brief)) {
            next.add(new Point(point.decided, point.undecided, Set.of()));
        }
        // Writes whose names nobody has seen can stand in for each other, so only the first of each sort is tried.
        Set<String> sorts = new HashSet<>();
        for (int i = point.undecided.nextClearBit(0);
                i < undecided.size() && undecided.get(i).invokedNanos() <= firstEndNanos;
                i = point.undecided.nextClearBit(i + 1)) {
            StrongOperation operation = undecided.get(i);
            Set<String> after = operation.endedNanos() < firstEndNanos ? null : operation.after(point.value);
            if (after != null && (shownNames.contains(operation.name()) || sorts.add(operation.sort()))) {
                next.add(new Point(point.decided, with(point.undecided, i), after));
            }
        }
        return next;
    }

    private static BitSet with(BitSet some, int one) {
        BitSet more = (BitSet) some.clone();
        more.set(one);
        return more;
    }
}

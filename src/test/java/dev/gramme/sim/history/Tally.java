package dev.gramme.sim.history;

import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Counts the operations that each checker has judged and excused, so that one which checks nothing is noticed. */
public final class Tally {
    /** The kinds of request whose success is demanded during faults. */
    public enum Requests {
        PLAIN,
        STRONG;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT) + " requests";
        }
    }

    private static final class Counts {
        private long judged;
        private final Map<Excuse, Long> excused = new EnumMap<>(Excuse.class);

        void add(Counts more) {
            judged += more.judged;
            more.excused.forEach((excuse, times) -> excused.merge(excuse, times, Long::sum));
        }

        double judgedPercent() {
            long all = judged
                    + excused.values().stream().mapToLong(Long::longValue).sum();
            return 100.0 * judged / Math.max(1, all);
        }

        @Override
        public String toString() {
            return "judged " + judged
                    + (excused.isEmpty()
                            ? ""
                            : String.format(Locale.ROOT, " (%.1f%%), excused %s", judgedPercent(), excused));
        }
    }

    private final Map<Class<?>, Counts> counts = new HashMap<>();
    private final Map<Requests, Counts> duringFaults = new EnumMap<>(Requests.class);

    private Counts of(Requests kind) {
        return duringFaults.computeIfAbsent(kind, each -> new Counts());
    }

    private Counts of(Class<?> checker) {
        return counts.computeIfAbsent(checker, each -> new Counts());
    }

    /** Counts an operation that the checker has held to its promise. */
    public void judged(Class<?> checker) {
        judged(checker, 1);
    }

    public void judged(Class<?> checker, long operations) {
        of(checker).judged += operations;
    }

    /** Counts an operation that the checker has let pass. */
    public void excused(Class<?> checker, Excuse excuse) {
        of(checker).excused.merge(excuse, 1L, Long::sum);
    }

    /** Counts an operation as judged if it has no excuse, and returns whether that is so. */
    public boolean judges(Class<?> checker, @Nullable Excuse excuse) {
        if (excuse == null) {
            judged(checker);
        } else {
            excused(checker, excuse);
        }
        return excuse == null;
    }

    /** Counts a request that was sent while a fault was active, towards the share of those that had to succeed. */
    public void requestedDuringFault(Requests kind, @Nullable Excuse excuse) {
        Counts requests = of(kind);
        if (excuse == null) {
            requests.judged++;
        } else {
            requests.excused.merge(excuse, 1L, Long::sum);
        }
    }

    public double judgedPercent(Requests kind) {
        return of(kind).judgedPercent();
    }

    /** By the names of the checkers. One that has met no operation has 0. */
    public Map<String, Double> judgedPercents() {
        return counts.keySet().stream()
                .collect(Collectors.toMap(
                        Class::getSimpleName, checker -> of(checker).judgedPercent()));
    }

    public long judgedBy(Class<?> checker) {
        return of(checker).judged;
    }

    /** Returns the names of the checkers that have run, but judged nothing. */
    public List<String> idleCheckers() {
        return counts.keySet().stream()
                .filter(checker -> judgedBy(checker) == 0)
                .map(Class::getSimpleName)
                .sorted()
                .toList();
    }

    public void add(Tally other) {
        other.counts.forEach((checker, more) -> of(checker).add(more));
        other.duringFaults.forEach((kind, more) -> of(kind).add(more));
    }

    /** Returns a line for each checker, and the shares of the requests that had to succeed. */
    @Override
    public String toString() {
        return counts.entrySet().stream()
                        .map(each -> each.getKey().getSimpleName() + " " + each.getValue())
                        .sorted()
                        .collect(Collectors.joining("\n"))
                + Arrays.stream(Requests.values())
                        .map(kind -> "\nOf the " + kind + " during faults: " + of(kind))
                        .collect(Collectors.joining());
    }
}

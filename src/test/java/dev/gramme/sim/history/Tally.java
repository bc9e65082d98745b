package dev.gramme.sim.history;

import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Counts the operations that each checker has judged and excused, so that one which checks nothing is noticed. */
public final class Tally {
    private static final class Counts {
        private long judged;
        private final Map<Excuse, Long> excused = new EnumMap<>(Excuse.class);

        void add(Counts more) {
            judged += more.judged;
            more.excused.forEach((excuse, times) -> excused.merge(excuse, times, Long::sum));
        }

        double judgedShare() {
            long all = judged
                    + excused.values().stream().mapToLong(Long::longValue).sum();
            return (double) judged / Math.max(1, all);
        }

        @Override
        public String toString() {
            return "judged " + judged + (excused.isEmpty() ? "" : ", excused " + excused);
        }
    }

    private final Map<Class<?>, Counts> counts = new HashMap<>();
    private final Counts puts = new Counts();
    private final Counts gets = new Counts();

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

    /** Counts a plain put or get towards the share of those that had to succeed. */
    public void requested(boolean isPut, @Nullable Excuse excuse) {
        Counts requests = isPut ? puts : gets;
        if (excuse == null) {
            requests.judged++;
        } else {
            requests.excused.merge(excuse, 1L, Long::sum);
        }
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
        puts.add(other.puts);
        gets.add(other.gets);
    }

    /** Returns a line for each checker, and the shares of the requests that had to succeed. */
    @Override
    public String toString() {
        return counts.entrySet().stream()
                        .map(each -> each.getKey().getSimpleName() + " " + each.getValue())
                        .sorted()
                        .collect(Collectors.joining("\n"))
                + share("puts", puts)
                + share("gets", gets);
    }

    private static String share(String name, Counts requests) {
        return String.format(
                Locale.ROOT, "\n%.1f%% of plain %s had to succeed: %s", 100 * requests.judgedShare(), name, requests);
    }
}

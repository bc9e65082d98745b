package dev.gramme.sim.history;

import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Counts the operations that each checker has judged and excused, so that one which checks nothing is noticed. */
public final class Tally {
    private static final class Counts {
        private long judged;
        private final Map<Excuse, Long> excused = new EnumMap<>(Excuse.class);
    }

    private final Map<Class<?>, Counts> counts = new HashMap<>();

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
        other.counts.forEach((checker, more) -> {
            judged(checker, more.judged);
            more.excused.forEach((excuse, times) -> of(checker).excused.merge(excuse, times, Long::sum));
        });
    }

    /** Returns a line for each checker. */
    @Override
    public String toString() {
        return counts.entrySet().stream()
                .map(each -> each.getKey().getSimpleName() + " judged " + each.getValue().judged
                        + (each.getValue().excused.isEmpty() ? "" : ", excused " + each.getValue().excused))
                .sorted()
                .collect(Collectors.joining("\n"));
    }
}

package dev.gramme.model.document.crdt;

import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Dot;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The increments of one number, as {@linkplain Run runs} that do not overlap. Immutable. */
record Counter(List<Run> runs) {
    static final Counter NONE = new Counter(List.of());

    /** Each increment that was applied twice leaves a gap in a run. Beyond this many runs, old gaps are closed. */
    private static final int MAX_RUNS_OF_ACTOR = 8;

    boolean isEmpty() {
        return runs.isEmpty();
    }

    BigDecimal amount() {
        return runs.stream().map(Run::amount).reduce(BigDecimal.ZERO, BigDecimal::add);
    }

    @Nullable
    Run lastOf(long actor) {
        return runs.reversed().stream()
                .filter(run -> run.actor() == actor)
                .findFirst()
                .orElse(null);
    }

    Counter plus(Run added) {
        List<Run> all = new ArrayList<>(runs.size() + 1);
        Run joined = added;
        for (Run run : runs) {
            if (run.actor() == added.actor() && run.to().equals(added.from())) {
                joined = joined.after(run.from());
            } else if (run.actor() == added.actor() && run.from().equals(added.to())) {
                joined = joined.upTo(run.to());
            } else {
                all.add(run);
            }
        }
        all.add(joined);
        all.sort(Run.ORDER);
        return new Counter(all);
    }

    Counter minus(Run removed) {
        List<Run> left = new ArrayList<>(runs.size());
        for (Run run : runs) {
            if (!run.overlaps(removed)) {
                left.add(run);
            }
            if (run.isDividedBy(removed.actor(), removed.from())) {
                left.add(run.upTo(removed.from()));
            }
            if (run.isDividedBy(removed.actor(), removed.to())) {
                left.add(run.after(removed.to()));
            }
        }
        return new Counter(left);
    }

    /** Removes the increments of an actor up to a point. */
    Counter after(long actor, Run.Point point) {
        return minus(new Run(actor, new Run.Point(0, BigDecimal.ZERO), point));
    }

    /** Whether the change with this dot lies within a run. */
    boolean spans(Dot dot) {
        return runs.stream()
                .anyMatch(run -> run.actor() == dot.actor()
                        && run.from().counter() < dot.counter()
                        && dot.counter() <= run.to().counter());
    }

    /** Returns the same increments, with a run that ends at this point, unless the context has all of that run. */
    Counter dividedAt(long actor, Run.Point point, CausalContext seen) {
        return new Counter(runs.stream()
                .flatMap(run -> run.isDividedBy(actor, point) && !seen.covers(run.lastDot())
                        ? Stream.of(run.upTo(point), run.after(point))
                        : Stream.of(run))
                .toList());
    }

    /** Returns the increments that both counters have, and those that only one has and the other has never seen. */
    Counter join(CausalContext seen, Counter other, CausalContext seenByOther) {
        List<Run> all = new ArrayList<>();
        for (Run own : runs) {
            for (Run theirs : other.runs) {
                if (own.overlaps(theirs)) {
                    Run shorter = own.to().counter() <= theirs.to().counter() ? own : theirs;
                    Run.Point from = (own.from().counter() > theirs.from().counter() ? own : theirs).from();
                    all.add(from.counter() > shorter.from().counter() ? shorter.after(from) : shorter);
                }
            }
        }
        Counter joined = new Counter(all.stream().sorted(Run.ORDER).toList());
        for (Run run : unseenBy(other, seenByOther)) {
            joined = joined.plus(run);
        }
        for (Run run : other.unseenBy(this, seen)) {
            joined = joined.plus(run);
        }
        return joined;
    }

    private List<Run> unseenBy(Counter other, CausalContext seenByOther) {
        return runs.stream()
                .filter(run -> !seenByOther.covers(run.lastDot()))
                .map(run -> other.lastOf(run.actor()) instanceof Run last && last.overlaps(run)
                        ? run.after(last.to())
                        : run)
                .toList();
    }

    /** Joins the runs of an actor that has many, where nothing between them is remembered. The amount stays. */
    Counter compacted(CausalContext forgotten) {
        List<Run> left = new ArrayList<>(runs);
        for (int i = left.size() - MAX_RUNS_OF_ACTOR - 1; i >= 0; i--) {
            Run run = left.get(i);
            Run next = left.get(i + 1);
            if (left.get(Math.min(i + MAX_RUNS_OF_ACTOR, left.size() - 1)).actor() == run.actor()
                    && next.from().counter() <= forgotten.contiguousCounterOf(run.actor())) {
                BigDecimal total = next.from().total().subtract(run.amount());
                left.set(i + 1, next.after(new Run.Point(run.from().counter(), total)));
                left.remove(i);
            }
        }
        return new Counter(left);
    }
}

package dev.gramme.model.document.crdt;

import dev.gramme.model.version.CausalContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Removes the increments that one change has seen from the fields that it removes or replaces. A run may have further
 * ones, which were concurrent, and is then divided at the latest known total that the change has seen.
 *
 * @param seen with all attempts of the changes that it has seen
 */
record SeenIncrements(Document document, Entry entry, CausalContext seen) {
    /** Returns false if seen increments may have stayed, because the place to divide their run is forgotten. */
    boolean remove(List<At<Run>> removed) {
        List<At<Field>> counters = new ArrayList<>(0);
        PathCache<Field> fields = PathCache.of(document.root);
        for (Removal removal : entry.edit().removals()) {
            if (removal instanceof Removal.All(String path)) {
                fields.at(path).forEach(path, (within, field) -> {
                    if (!field.counter.isEmpty()) {
                        counters.add(new At<>(within, field));
                    }
                });
            }
        }
        boolean isExact = true;
        for (At<Field> counter : counters) {
            Field field = counter.value();
            for (Run run : field.counter.runs()) {
                List<Run> pieces = new ArrayList<>(1);
                isExact &= findSeen(counter.path(), run, pieces);
                for (Run piece : pieces) {
                    // Two conversions may have described one increment differently, and an undo must add it only once.
                    if (field.counter.spans(piece.lastDot())) {
                        field.counter = field.counter.minus(piece);
                        removed.add(new At<>(counter.path(), piece));
                    }
                }
            }
        }
        return isExact;
    }

    private boolean findSeen(String path, Run run, List<Run> pieces) {
        long counter = seen.contiguousCounterOf(run.actor());
        if (run.to().counter() <= counter) {
            return pieces.add(run);
        }
        if (seen.counterOf(run.actor()) <= run.from().counter()) {
            return true;
        }
        List<Run> known = Stream.concat(incrementsAfter(counter, path, run).stream(), forgottenIn(path, run))
                .toList();
        // Beyond its vector, the change has seen those of which it has seen another attempt.
        known.stream()
                .filter(increment -> increment.to().counter() > counter && seen.covers(increment.lastDot()))
                .forEach(pieces::add);
        if (counter <= run.from().counter()) {
            return true;
        }
        // Without the journal, the change itself may tell, by what it has removed at the replica that it comes from.
        List<Run> cuts = entry.cuts(document.attempts)
                .filter(cut -> cut.path().equals(path) && cut.value().actor() == run.actor())
                .map(At::value)
                .toList();
        Optional<Run.Point> beforeUnseen = known.stream()
                .filter(each ->
                        each.from().counter() <= counter && counter < each.to().counter())
                .map(Run::from)
                .findFirst();
        beforeUnseen
                .or(() -> Stream.concat(known.stream(), cuts.stream())
                        .flatMap(each -> each.endUpTo(counter).stream())
                        .max(Run.Point.ORDER))
                .filter(point -> run.isDividedBy(run.actor(), point))
                .ifPresent(point -> pieces.add(run.upTo(point)));
        return beforeUnseen.isPresent() || !cuts.isEmpty();
    }

    /** Returns the remembered increments of a run after a counter, the latest first. */
    private List<Run> incrementsAfter(long counter, String path, Run run) {
        long actor = run.actor();
        long first = Math.max(counter, run.from().counter());
        return document
                .journal
                .latest(each -> each.dot().actor() == actor
                        ? each.dot().counter() > first
                        : each.undo().context().contiguousCounterOf(actor) > first)
                .stream()
                .flatMap(each -> each.edit().increments().stream())
                .filter(increment ->
                        increment.path().equals(path) && increment.value().overlaps(run))
                .map(At::value)
                .toList();
    }

    private Stream<Run> forgottenIn(String path, Run run) {
        return document.pastIncrements.all().stream()
                .filter(increment -> increment.path().equals(path))
                .map(At::value)
                .filter(increment -> increment.overlaps(run));
    }
}

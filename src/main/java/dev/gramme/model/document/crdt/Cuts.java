package dev.gramme.model.document.crdt;

import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Dot;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/**
 * The totals up to which forgotten changes have removed increments. An actor that was cut off may have gone on adding
 * to such a run, and may have forgotten its single increments too. Only this total then tells how much of it stays.
 * Mutable.
 */
final class Cuts {
    /** An actor that has crashed never confirms a cut, so the oldest ones go beyond this size. */
    private static final int MAX_BYTES = 256 << 10;

    /** Roughly, without its path. */
    private static final int CUT_BYTES = 24;

    /** @param by the change that has removed the increments */
    record Cut(String path, long actor, Run.Point upTo, Dot by) {}

    /** By path and actor, the oldest first. */
    private final SequencedMap<At<Long>, Cut> cuts = new LinkedHashMap<>();

    Collection<Cut> all() {
        return cuts.values();
    }

    void add(Cut cut) {
        cuts.merge(
                new At<>(cut.path, cut.actor),
                cut,
                (known, added) -> added.upTo.counter() > known.upTo.counter() ? added : known);
    }

    /** Takes over the cuts of changes that leave the journal, the oldest first. */
    void addAll(List<Entry> forgotten, Attempts attempts) {
        Map<Long, CausalContext> seenByActor = new HashMap<>();
        for (Entry entry : forgotten) {
            entry.cuts(attempts)
                    .forEach(run -> add(
                            new Cut(run.path(), run.value().actor(), run.value().to(), entry.dot())));
            seenByActor.put(entry.dot().actor(), entry.seen().withDot(entry.dot()));
        }
        // The actor has learned of the removal, so any state with later increments of it has the removal too.
        all().removeIf(cut ->
                seenByActor.getOrDefault(cut.actor, CausalContext.EMPTY).covers(cut.by));
        long bytes = all().stream().mapToLong(Cuts::sizeOf).sum();
        while (bytes > MAX_BYTES) {
            bytes -= sizeOf(cuts.pollFirstEntry().getValue());
        }
    }

    private static long sizeOf(Cut cut) {
        return CUT_BYTES + cut.path.length();
    }

    void applyTo(Field root) {
        for (Cut cut : all()) {
            Field field = root.at(cut.path);
            field.counter = field.counter.after(cut.actor, cut.upTo);
        }
    }
}

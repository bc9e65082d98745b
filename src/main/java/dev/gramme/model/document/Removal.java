package dev.gramme.model.document;

import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Dot;
import java.util.Comparator;

/**
 * Records that a change has removed or replaced a {@link Part}. With it, the document can tell whether a client read it
 * before or after the removal.
 *
 * @param by the change that has removed it
 * @param written the dot under which that change had seen the part. A part has several dots only if its change was
 *     repeated. A client that has read it under another dot has not noticed this removal
 */
record Removal(Stamp by, Dot written) implements Comparable<Removal> {
    private static final Comparator<Removal> ORDER =
            Comparator.comparing(Removal::by).thenComparing(Removal::written);

    boolean isIn(CausalContext seen) {
        return seen.covers(by.dot()) && seen.covers(written);
    }

    @Override
    public int compareTo(Removal other) {
        return ORDER.compare(this, other);
    }
}

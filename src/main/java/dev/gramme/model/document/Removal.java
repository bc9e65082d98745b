package dev.gramme.model.document;

import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Dot;
import java.util.Comparator;

/**
 * Records that a change has removed or replaced a {@link Part}, one value or element of a JSON document. Removed parts
 * are kept for a while, so the document can tell whether a client read it before or after the removal.
 *
 * @param by the change that has removed it
 * @param written the id (dot) of the write whose part was removed. It is normally the part's own. But if two nodes have
 *     applied one retried write, the part has two copies with different dots, which share their removals. A client that
 *     has read only the other copy has not noticed this removal
 */
record Removal(Stamp by, Dot written) implements Comparable<Removal> {
    private static final Comparator<Removal> ORDER =
            Comparator.comparing(Removal::by).thenComparing(Removal::written);

    /** Whether a client that has seen these changes has noticed the removal. */
    boolean isIn(CausalContext seen) {
        return seen.covers(by.dot()) && seen.covers(written);
    }

    @Override
    public int compareTo(Removal other) {
        return ORDER.compare(this, other);
    }
}

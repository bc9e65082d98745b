package dev.gramme.sim.history;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.CausalContext;
import java.util.Collection;
import java.util.Map;

/**
 * A hint that went to the other owners, because its own stayed away. Its writes have one replica fewer until that owner
 * catches up ({@code limits.md}). With N = 2, a single disk then holds them.
 *
 * @param known the writes that the absent owner already had
 * @param copies how many owners are left to store the hint
 */
public record ExpiredHint(Key key, CausalContext hinted, CausalContext known, int copies) {
    /** Returns the writes that the absent owner has missed. */
    Holdings missed() {
        return new Holdings(Map.of(key, hinted), Map.of(key, known));
    }

    /** Whether a disk that {@code held} this is one of the few copies, and no further owner has caught up. */
    boolean dependsOn(Holdings held, Collection<Holdings> ofOwners) {
        return isIn(held) && ofOwners.stream().filter(this::isIn).count() <= copies;
    }

    private boolean isIn(Holdings held) {
        return held.contexts() == null
                || held.contexts().getOrDefault(key, CausalContext.EMPTY).covers(hinted);
    }
}

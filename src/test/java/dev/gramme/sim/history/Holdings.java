package dev.gramme.sim.history;

import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Dot;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The writes that a disk held when it lost data.
 *
 * @param contexts of each key's state and hints; null if the disk could not be inspected, and may have held anything
 * @param kept the same for the snapshot that the disk returned to
 */
public record Holdings(@Nullable Map<Key, CausalContext> contexts, Map<Key, CausalContext> kept) {
    public static final Holdings UNKNOWN = new Holdings(null);

    public Holdings(@Nullable Map<Key, CausalContext> contexts) {
        this(contexts, Map.of());
    }

    /** Selects the disks that held this version, or one that replaced it, and did not keep it. */
    public static Predicate<Holdings> withVersion(Key key, Dot dot) {
        return held -> held.contexts == null
                || (held.contexts.getOrDefault(key, CausalContext.EMPTY).covers(dot)
                        && !held.kept.getOrDefault(key, CausalContext.EMPTY).covers(dot));
    }

    /** Selects the disks that held what an attempt wrote. If its dot is unknown, any version of the key counts. */
    public static Predicate<Holdings> withWrite(Key key, Write.Attempt attempt) {
        return attempt.outcome() instanceof PutOutcome.Written written ? withVersion(key, written.dot()) : withKey(key);
    }

    public static Predicate<Holdings> withKey(Key key) {
        return held -> held.contexts == null || held.contexts.containsKey(key);
    }

    public static Predicate<Holdings> withAnyKey(Predicate<Key> keys) {
        return held -> held.contexts == null || held.contexts.keySet().stream().anyMatch(keys);
    }
}

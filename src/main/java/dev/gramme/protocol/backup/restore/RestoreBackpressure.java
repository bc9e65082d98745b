package dev.gramme.protocol.backup.restore;

import dev.gramme.model.request.Failure;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A restore creates a hint for every other owner of each key, so it must not go faster than a node delivers them. */
public final class RestoreBackpressure {
    /** Beyond this number the node refuses pages, or the whole backup could pile up on its disk as hints. */
    static final long MAX_WAITING_HINTS = 50_000;

    private RestoreBackpressure() {}

    /**
     * Returns null if the node may take another page. Hints for nodes that are down don't count: waiting would not
     * deliver them, and they expire at a limit of their own.
     *
     * @param hints the node's number of hints, by owner
     */
    public static @Nullable RestoreOutcome refusal(Map<NodeId, Long> hints, ClusterView view) {
        long waiting = hints.entrySet().stream()
                .filter(owner -> view.mayAnswer(owner.getKey()))
                .mapToLong(Map.Entry::getValue)
                .sum();
        return waiting <= MAX_WAITING_HINTS
                ? null
                : new RestoreOutcome(
                        Failure.OVERLOADED,
                        waiting + " hints wait for other nodes; the restore can continue when fewer than "
                                + MAX_WAITING_HINTS + " are left");
    }
}

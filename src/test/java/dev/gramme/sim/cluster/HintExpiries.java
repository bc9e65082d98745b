package dev.gramme.sim.cluster;

import dev.gramme.model.ring.Topology;
import dev.gramme.model.version.CausalContext;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.hints.Hints.Hint;
import dev.gramme.sim.history.ExpiredHint;
import java.util.ArrayList;
import java.util.List;

/** Recognises the log entries in which a node passes an undelivered hint on to the other owners. */
final class HintExpiries {
    private HintExpiries() {}

    /** Call it before the entry is applied. A hint that is merely dropped has not expired, and excuses nothing. */
    static List<ExpiredHint> in(List<Mutation> logEntry, SimNode node, Topology topology) {
        List<ExpiredHint> expired = new ArrayList<>();
        for (Mutation mutation : logEntry) {
            if (mutation instanceof Mutation.DropHint drop
                    && topology.owns(drop.owner(), drop.partition())
                    && logEntry.stream().anyMatch(other -> passesOn(other, drop))
                    && node.disk().visible().hintsOf(drop.key()).get(drop.owner()) instanceof Hint hint) {
                CausalContext hinted = hint.state().context();
                CausalContext known = node.cluster()
                        .node(drop.owner())
                        .disk()
                        .durable()
                        .state(drop.key())
                        .context();
                if (!known.covers(hinted)) {
                    expired.add(new ExpiredHint(drop.key(), hinted, known, Math.max(1, topology.fewestReplicas() - 1)));
                }
            }
        }
        return expired;
    }

    private static boolean passesOn(Mutation mutation, Mutation.DropHint drop) {
        return (mutation instanceof Mutation.SetHint hint && hint.key().equals(drop.key()))
                || (mutation instanceof Mutation.SetState set && set.key().equals(drop.key()));
    }
}

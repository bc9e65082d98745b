package dev.gramme.sim.mutants;

import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.core.Effect;
import dev.gramme.protocol.core.Event;
import dev.gramme.protocol.dataplane.DataEffect;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.sim.cluster.Tampering;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Mutants that trust the answers of fallbacks. */
final class ReadMutants {
    private ReadMutants() {}

    /** A fallback counts its own answer towards R, and so waits for one owner less. */
    static final class CountsItselfAsOwner implements Tampering {
        private final Map<NodeId, ClusterView> views = new HashMap<>();

        @Override
        public Event event(NodeId self, Event event) {
            if (event instanceof DataEvent.ViewChanged(ClusterView view)) {
                views.put(self, view);
            } else if (event instanceof DataEvent.Get(long request, GetCommand get)
                    && !get.options().strict()
                    && isFallback(self, get.key())) {
                return new DataEvent.Get(
                        request,
                        get.withOptions(
                                get.options().withR(Math.max(1, get.options().r() - 1))));
            }
            return event;
        }

        private boolean isFallback(NodeId self, Key key) {
            return views.get(self) instanceof ClusterView view
                    && view.forReads(view.ring().partitionOf(key)).entries().stream()
                            .anyMatch(entry -> entry.node().equals(self) && !entry.isPrimary());
        }
    }

    /** No read is marked as unconfirmed. */
    static final class ConfirmsEveryRead implements Tampering {
        @Override
        public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
            return effects.stream().map(ConfirmsEveryRead::changed).toList();
        }

        static Effect changed(Effect effect) {
            if (!(effect instanceof DataEffect.Answer(long request, GetOutcome.Read read))) {
                return effect;
            }
            return new DataEffect.Answer(
                    request,
                    new GetOutcome.Read(
                            read.versions(),
                            read.atMillis(),
                            read.fastest(),
                            read.replies(),
                            read.replicaState(),
                            read.fence()));
        }
    }
}

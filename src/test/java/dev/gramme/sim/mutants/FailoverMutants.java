package dev.gramme.sim.mutants;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.core.Effect;
import dev.gramme.protocol.core.Event;
import dev.gramme.protocol.dataplane.DataEffect;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.message.Message;
import dev.gramme.sim.Tampering;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Nodes that serve well before a crash and some seconds after it, but not in between. */
final class FailoverMutants {
    private FailoverMutants() {}

    /** Puts use no fallbacks while a member is suspected, but not yet known to be down. */
    static final class AwaitsVerdictOnSuspects implements Tampering {
        private final Tampering withoutFallbacks = new RequestMutants.UsesNoFallbacks();
        private final Map<NodeId, Boolean> hasSuspects = new HashMap<>();

        @Override
        public Event event(NodeId self, Event event) {
            if (event instanceof DataEvent.ViewChanged(ClusterView view)) {
                hasSuspects.put(self, !view.suspects().isEmpty());
            }
            return hasSuspects.getOrDefault(self, false) ? withoutFallbacks.event(self, event) : event;
        }
    }

    /** A get asks no other replica in place of one that is silent or can't be reached. */
    static final class ReplacesNoSilentReplica implements Tampering {
        @Override
        public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
            boolean isFailover = cause instanceof DataEvent.Tick
                    || cause instanceof DataEvent.Undeliverable
                    || cause instanceof DataEvent.ViewChanged;
            return effects.stream()
                    .filter(effect -> !(isFailover
                            && effect instanceof DataEffect.Send send
                            && send.message() instanceof Message.ReplicaGet))
                    .toList();
        }
    }
}

package dev.gramme.sim.mutants;

import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.core.Effect;
import dev.gramme.protocol.core.Event;
import dev.gramme.protocol.dataplane.DataEffect;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.sim.cluster.SimNode;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** A mutant that refuses some puts without writing anything. It runs a get in their place, and replaces the answer. */
abstract class RefusesPuts extends KnowsNodes {
    private record Request(NodeId node, long number) {}

    private final PutOutcome.Failed refusal;
    private final Set<Request> refused = new HashSet<>();

    RefusesPuts(PutOutcome.Failed refusal) {
        this.refusal = refusal;
    }

    abstract boolean refuses(SimNode node, PutCommand put);

    @Override
    public void started(SimNode node) {
        super.started(node);
        refused.removeIf(request -> request.node.equals(node.id()));
    }

    @Override
    public Event event(NodeId self, Event event) {
        if (event instanceof DataEvent.Put(long request, PutCommand put) && refuses(node(self), put)) {
            refused.add(new Request(self, request));
            return new DataEvent.Get(request, new GetCommand(put.key(), put.options()));
        }
        return event;
    }

    @Override
    public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
        return effects.stream()
                .map(effect -> effect instanceof DataEffect.Answer answer
                                && refused.remove(new Request(self, answer.request()))
                        ? new DataEffect.Answer(answer.request(), refusal)
                        : effect)
                .toList();
    }
}

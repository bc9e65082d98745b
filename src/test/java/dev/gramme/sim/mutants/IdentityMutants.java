package dev.gramme.sim.mutants;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.core.Event;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.Provenance;
import dev.gramme.protocol.message.PurgeReply;
import dev.gramme.sim.Tampering;
import java.util.Set;
import java.util.function.UnaryOperator;

/** Nodes that believe a volume too readily. */
public final class IdentityMutants {

    private IdentityMutants() {}

    private static Event changed(Event event, UnaryOperator<Provenance> change) {
        return event instanceof ControlEvent.Received(NodeId from, Message.Sync sync)
                        && sync.provenance() instanceof Provenance theirs
                ? new ControlEvent.Received(from, sync.withProvenance(change.apply(theirs)))
                : event;
    }

    /** A node sees neither another node's cluster id, nor that its directory is from before ids. */
    public static final class IgnoresClusterIds implements Tampering {
        @Override
        public Event event(NodeId self, Event event) {
            return changed(
                    event,
                    m -> new Provenance(
                            0,
                            m.ringVersion(),
                            m.ringHash(),
                            Set.of(Provenance.Fact.BACKED),
                            m.judgedRun(),
                            m.objection()));
        }
    }

    /** A node admits others as if all had the first ring, and so adopts any later one. */
    public static final class AdoptsRingsWithoutWitnesses implements Tampering {
        @Override
        public Event event(NodeId self, Event event) {
            return changed(
                    event,
                    m -> new Provenance(
                            m.clusterId(),
                            Math.min(1, m.ringVersion()),
                            m.ringHash(),
                            m.facts(),
                            m.judgedRun(),
                            m.objection()));
        }
    }

    /** A node takes every owner for a witness of a purge. */
    public static final class BelievesEveryPurge implements Tampering {
        @Override
        public Event event(NodeId self, Event event) {
            return event instanceof DataEvent.Received(NodeId from, PurgeReply.Testimony testimony)
                    ? new DataEvent.Received(
                            from, new PurgeReply.Testimony(testimony.id(), PurgeReply.Knowledge.CARRIED_OUT))
                    : event;
        }
    }

    /** A node that has just started answers every request. */
    static final class ServesUnadmittedNodes implements Tampering {
        @Override
        public boolean servesUnadmittedNodes() {
            return true;
        }
    }
}

package dev.gramme.sim.faults;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Topology;
import dev.gramme.protocol.controlplane.ControlEffect;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.core.Effect;
import dev.gramme.protocol.core.Event;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.cluster.Tampering;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Each mutant breaks one condition of an eviction, and has a script in {@link EvictedWritesTest}. */
final class EvictionMutants {
    private EvictionMutants() {}

    /** The member drops its partitions like one that has left, whose successors have copied them. */
    static final class SkipsHandoff implements Tampering {
        @Override
        public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
            return effects.stream()
                    .map(effect -> effect instanceof ControlEffect.PersistTopology write
                            ? new ControlEffect.PersistTopology(write.sequence(), write.topology(), 0)
                            : effect)
                    .toList();
        }
    }

    /** The member discards its hints when it hears of its eviction. */
    static final class DiscardsHints implements Tampering {
        private final Map<NodeId, SimNode> unaware = new HashMap<>();

        @Override
        public void started(SimNode node) {
            unaware.put(node.id(), node);
        }

        @Override
        public Event event(NodeId self, Event event) {
            if (event instanceof DataEvent.ViewChanged changed
                    && changed.view().ring().isEvicted(self)
                    && unaware.remove(self) instanceof SimNode node) {
                node.disk().dropAllHints();
            }
            return event;
        }
    }

    /** The member claims to be empty, both in the poll and in gossip. Either alone would keep it out. */
    static final class RejoinsBeforeHandoff implements Tampering {
        @Override
        public Event event(NodeId self, Event event) {
            if (event instanceof ControlEvent.StoredBytesChanged) {
                return new ControlEvent.StoredBytesChanged(0);
            }
            return event instanceof ControlEvent.StorageObserved own
                    ? new ControlEvent.StorageObserved(/* isEmpty= */ true, own.report())
                    : event;
        }
    }

    /** A new owner takes only the replica of its first source, as in an ordinary ring change. */
    static final class CopiesOneSource implements Tampering {
        private final Map<NodeId, Topology> topologies = new HashMap<>();

        @Override
        public Event event(NodeId self, Event event) {
            if (event instanceof DataEvent.ViewChanged changed) {
                topologies.put(self, changed.view().topology());
            }
            if (!(event instanceof DataEvent.Received(NodeId from, Message.StatesPage page))
                    || page.entries().isEmpty()) {
                return event;
            }
            Topology topology = topologies.get(self);
            int partition =
                    topology.settled().partitionOf(page.entries().getFirst().key());
            return topology.sources(partition, self).indexOf(from) > 0
                    ? new DataEvent.Received(
                            from,
                            new Message.StatesPage(
                                    page.id(), page.status(), List.of(), true, page.fence(), page.purgedFence()))
                    : event;
        }
    }

    /** A new owner takes what an incomplete source has left, as in a forced removal. */
    static final class AcceptsIncompleteSource implements Tampering {
        @Override
        public Event event(NodeId self, Event event) {
            return event instanceof DataEvent.Received(NodeId from, Message.StatesPage page)
                            && page.status() == ReplicaStatus.INCOMPLETE
                    ? new DataEvent.Received(
                            from,
                            new Message.StatesPage(
                                    page.id(),
                                    ReplicaStatus.OK,
                                    page.entries(),
                                    page.complete(),
                                    page.fence(),
                                    page.purgedFence()))
                    : event;
        }
    }
}

package dev.gramme.sim.mutants;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.core.Effect;
import dev.gramme.protocol.core.Event;
import dev.gramme.protocol.dataplane.DataEffect;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.message.Message;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Bucket;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Mutants that fail requests during a fault or just after it, although enough nodes could serve them. */
final class RecoveryMutants {
    private RecoveryMutants() {}

    private static List<NodeId> owners(SimNode node, Key key) {
        return node.process().topology().settled().owners(node.cluster().partitionOf(key));
    }

    private static boolean isSilentButTrusted(NodeId other, SimNode node) {
        ClusterView view = node.process().view();
        return view.isReadable(other)
                && !(node.cluster().node(other).isWorking()
                        && node.cluster().network().isConnected(node.id(), other));
    }

    /** Replaces the answers to some gets by a failure. */
    private abstract static class RefusesGets extends KnowsNodes {
        private final Set<List<?>> refused = new HashSet<>();

        /** Is asked at each event, but matters only for gets. */
        abstract boolean isRefusing(SimNode node);

        @Override
        public void started(SimNode node) {
            super.started(node);
            refused.removeIf(request -> request.contains(node.id()));
        }

        @Override
        public Event event(NodeId self, Event event) {
            if (isRefusing(node(self)) && event instanceof DataEvent.Get get) {
                refused.add(List.of(self, get.request()));
            }
            return event;
        }

        @Override
        public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
            return effects.stream()
                    .map(effect -> effect instanceof DataEffect.Answer answer
                                    && refused.remove(List.of(self, answer.request()))
                            ? new DataEffect.Answer(
                                    answer.request(), new GetOutcome.Failed(Failure.UNAVAILABLE, "busy"))
                            : effect)
                    .toList();
        }
    }

    /** A node refuses the gets that have waited for the end of a pause. */
    static final class RefusesGetsAfterPause extends RefusesGets {
        private final Map<NodeId, Long> lastNanos = new HashMap<>();
        private final Map<NodeId, Long> resumedNanos = new HashMap<>();

        @Override
        boolean isRefusing(SimNode node) {
            long now = node.cluster().timeline().nowNanos();
            if (lastNanos.put(node.id(), now) instanceof Long last && now - last > 600 * Timeline.MILLI) {
                resumedNanos.put(node.id(), now);
            }
            return resumedNanos.getOrDefault(node.id(), -1L) == now;
        }
    }

    /** A node refuses gets while its own disk is slow, although the other replicas could answer. */
    static final class RefusesGetsAtSlowDisk extends RefusesGets {
        @Override
        boolean isRefusing(SimNode node) {
            return node.disk().lags();
        }
    }

    /** An owner refuses puts while its own disk is slow, although their deadlines leave time to wait for it. */
    static final class RefusesPutsAtSlowDisk extends RefusesPuts {
        RefusesPutsAtSlowDisk() {
            super(new PutOutcome.Failed(Failure.UNAVAILABLE, "the disk is slow"));
        }

        @Override
        boolean refuses(SimNode node, PutCommand put) {
            return node.disk().lags() && owners(node, put.key()).contains(node.id());
        }
    }

    /** A get takes the silence of all other owners for an overload, and asks no fallback. */
    static final class SparesFallbacks extends KnowsNodes {
        private final Set<List<?>> spared = new HashSet<>();

        @Override
        public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
            return effects.stream()
                    .filter(effect -> !(effect instanceof DataEffect.Send send
                            && send.message() instanceof Message.ReplicaGet get
                            && isSpared(send.to(), get, node(self))))
                    .toList();
        }

        private boolean isSpared(NodeId receiver, Message.ReplicaGet get, SimNode node) {
            List<NodeId> owners = owners(node, get.key());
            List<?> request = List.of(node.id(), get.id());
            if (owners.stream().allMatch(owner -> owner.equals(node.id()) || isSilentButTrusted(owner, node))) {
                spared.add(request);
            }
            return !owners.contains(receiver) && spared.contains(request);
        }
    }

    /** An owner refuses to replace a document while another owner is silent, although it has forwarded nothing. */
    static final class RefusesDocumentsWhileOwnerIsSilent extends RefusesPuts {
        RefusesDocumentsWhileOwnerIsSilent() {
            super(new PutOutcome.Failed(Failure.UNAVAILABLE, "an owner is silent"));
        }

        @Override
        boolean refuses(SimNode node, PutCommand put) {
            List<NodeId> owners = owners(node, put.key());
            return Bucket.hasDocuments(put.key())
                    && !put.seen().isEmpty()
                    && owners.contains(node.id())
                    && owners.stream().anyMatch(owner -> !owner.equals(node.id()) && isSilentButTrusted(owner, node));
        }
    }

    /**
     * A node refuses puts after a pause that was too short to make any of them stale. Faults rarely draw such a pause,
     * so each node takes one a second after its first put.
     */
    static final class RefusesPutsAfterShortPause extends RefusesPuts {
        private final Set<NodeId> scheduled = new HashSet<>();
        private final Set<NodeId> refusing = new HashSet<>();

        RefusesPutsAfterShortPause() {
            super(new PutOutcome.Failed(Failure.UNAVAILABLE, "the node was paused"));
        }

        @Override
        boolean refuses(SimNode node, PutCommand put) {
            if (scheduled.add(node.id())) {
                node.cluster().timeline().after(Timeline.SECOND, () -> pause(node));
            }
            return refusing.contains(node.id());
        }

        private void pause(SimNode node) {
            Timeline timeline = node.cluster().timeline();
            node.cluster().disturbed();
            node.pause();
            timeline.after(200 * Timeline.MILLI, () -> {
                refusing.add(node.id());
                node.resume();
                timeline.after(500 * Timeline.MILLI, () -> refusing.remove(node.id()));
            });
        }
    }

    /** The members ignore the gossip of a restarted node for seven seconds. */
    static final class ReadmitsSlowly extends KnowsNodes {
        private final Map<NodeId, Long> ignoredUntilNanos = new HashMap<>();

        @Override
        public void started(SimNode node) {
            super.started(node);
            long nowNanos = node.cluster().timeline().nowNanos();
            ignoredUntilNanos.merge(node.id(), 0L, (before, first) -> nowNanos + 7 * Timeline.SECOND);
        }

        @Override
        public Event event(NodeId self, Event event) {
            boolean isIgnored = event instanceof ControlEvent.Received received
                    && received.message() instanceof Message.WithGossip
                    && node(self).cluster().timeline().nowNanos() < ignoredUntilNanos.getOrDefault(received.from(), 0L);
            return isIgnored ? new ControlEvent.Tick() : event;
        }
    }
}

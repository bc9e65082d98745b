package dev.gramme.sim.mutants;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Effect;
import dev.gramme.protocol.core.Event;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.dataplane.DataEffect;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.hints.Hints;
import dev.gramme.protocol.message.PurgeReply;
import dev.gramme.protocol.message.PurgeRequest;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.replica.ReplicaStore;
import dev.gramme.sim.cluster.Tampering;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Mutants that purge tombstones without following the protocol. */
final class PurgeMutants {
    private PurgeMutants() {}

    /**
     * A node answers that it has promised a fence before it has. It delivers hints late, so that the answer is often
     * wrong.
     */
    static final class AnswersBeforePromising implements Tampering {
        private boolean tick;

        @Override
        public Event event(NodeId self, Event event) {
            tick = event instanceof DataEvent.Tick;
            return event;
        }

        @Override
        public Hints hints(NodeId self, Hints hints) {
            // Delays the regular delivery, which runs on ticks. At other events a node takes hints out because it has
            // learnt of a purge that it had missed; these calls are not delayed.
            return new LateHints(hints) {
                @Override
                public List<Hint> next(NodeId owner, int partition, int limit, long maxBytes) {
                    return tick
                            ? super.next(owner, partition, limit, maxBytes)
                            : hints.next(owner, partition, limit, maxBytes);
                }
            };
        }

        @Override
        public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
            if (!(cause instanceof DataEvent.Received(NodeId from, PurgeRequest.Raise raise))) {
                return effects;
            }
            List<Effect> changed = new ArrayList<>(effects);
            changed.add(
                    new DataEffect.Send(from, new PurgeReply.Done(raise.id(), ReplicaStatus.OK, raise.fence(), false)));
            return changed;
        }
    }

    /** A node takes part in every round, but keeps the tombstones. */
    static final class PurgesNothing implements Tampering {
        @Override
        public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
            return effects.stream().map(PurgesNothing::changed).toList();
        }

        private static Effect changed(Effect effect) {
            return effect instanceof DataEffect.Persist persist
                    ? new DataEffect.Persist(
                            persist.writeId(),
                            persist.mutations().stream()
                                    .map(PurgesNothing::withoutKeys)
                                    .toList())
                    : effect;
        }

        private static Mutation withoutKeys(Mutation mutation) {
            return mutation instanceof Mutation.Purge purge
                    ? new Mutation.Purge(purge.partition(), purge.purgedFence(), List.of())
                    : mutation;
        }
    }

    /** A node that learns of a missed purge keeps its old states. */
    static final class TrustsStalePartitions implements Tampering {
        @Override
        public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
            return effects.stream().map(TrustsStalePartitions::changed).toList();
        }

        private static Effect changed(Effect effect) {
            if (!(effect instanceof DataEffect.Persist persist) || !quarantines(persist)) {
                return effect;
            }
            List<Mutation> mutations = new ArrayList<>();
            for (Mutation mutation : persist.mutations()) {
                if (mutation instanceof Mutation.QuarantinePartition quarantine) {
                    mutations.add(new Mutation.Purge(quarantine.partition(), quarantine.purgedFence(), List.of()));
                } else {
                    mutations.add(mutation);
                }
            }
            return new DataEffect.Persist(persist.writeId(), mutations);
        }
    }

    private static boolean quarantines(DataEffect.Persist persist) {
        return persist.mutations().stream().anyMatch(Mutation.QuarantinePartition.class::isInstance);
    }

    /** A node promises a fence although it still has hints, which it delivers late. */
    static final class PromisesDespiteHints implements Tampering {
        @Override
        public boolean hidesHints() {
            return true;
        }

        @Override
        public Hints hints(NodeId self, Hints hints) {
            return new LateHints(hints) {
                @Override
                public boolean hasAny(int partition) {
                    return false;
                }
            };
        }
    }

    /** Delays the delivery of hints by several seconds. */
    private static class LateHints implements Hints {
        /** One of this many calls returns hints. A loop makes them in about ten seconds. */
        private static final int LATE = 2_048;

        private final Hints hints;
        private int calls;

        LateHints(Hints hints) {
            this.hints = hints;
        }

        @Override
        public VersionSet read(int partition, Key key) {
            return hints.read(partition, key);
        }

        @Override
        public @Nullable VersionSet read(int partition, Key key, NodeId owner) {
            return hints.read(partition, key, owner);
        }

        @Override
        public List<Hint> next(NodeId owner, int partition, int limit, long maxBytes) {
            return calls++ % LATE == 0 ? hints.next(owner, partition, limit, maxBytes) : List.of();
        }

        @Override
        public boolean hasAny(int partition) {
            return hints.hasAny(partition);
        }

        @Override
        public boolean mayReappear(int partition) {
            return hints.mayReappear(partition);
        }

        @Override
        public SortedMap<NodeId, Long> counts() {
            return hints.counts();
        }

        @Override
        public long bytes(NodeId owner) {
            return hints.bytes(owner);
        }
    }

    /** Owners accept states that are older than their last purge. */
    static final class AcceptsOldFences implements Tampering {
        @Override
        public ReplicaStore store(NodeId self, ReplicaStore store) {
            return new DelegatingStore(store) {
                @Override
                public PurgeFence purgedFence(int partition) {
                    return PurgeFence.NONE;
                }
            };
        }
    }
}

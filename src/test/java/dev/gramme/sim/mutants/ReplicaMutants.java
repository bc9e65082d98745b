package dev.gramme.sim.mutants;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Effect;
import dev.gramme.protocol.core.Event;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.dataplane.DataEffect;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.hints.Hints;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.replica.DotSource;
import dev.gramme.sim.cluster.Tampering;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Mutants that store, mint or send the wrong state. */
final class ReplicaMutants {
    private ReplicaMutants() {}

    /**
     * A node mints its own versions and those in hints with the same actor, although it loses them at different times.
     */
    static final class MintsHintsAsOwner implements Tampering {
        @Override
        public DotSource dots(NodeId self, DotSource dots) {
            return new DelegatingDotSource(dots) {
                @Override
                public Dot mintForHint() {
                    return mint();
                }

                @Override
                public void renewHintActor() {}

                @Override
                public long hintActor() {
                    return actor();
                }
            };
        }
    }

    /** A fallback mints with the same actor after it has delivered and dropped its hints. */
    static final class KeepsHintActor implements Tampering {
        @Override
        public DotSource dots(NodeId self, DotSource dots) {
            return new DelegatingDotSource(dots) {
                @Override
                public void renewHintActor() {}
            };
        }
    }

    /** Coordinators send only the newest sibling, with the whole context, so that the other siblings look replaced. */
    static final class SendsNewestSiblingOnly implements Tampering {
        @Override
        public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
            List<Effect> changed = new ArrayList<>();
            for (Effect effect : effects) {
                if (effect instanceof DataEffect.Send(NodeId to, Message.ReplicaPut put, long deadline)
                        && put.state().siblings().size() > 1) {
                    Version last = put.state().siblings().getLast();
                    VersionSet delta = new VersionSet(put.state().context(), List.of(last));
                    changed.add(new DataEffect.Send(
                            to, new Message.ReplicaPut(put.id(), put.key(), delta, put.hintFor(), put.fence())));
                } else {
                    changed.add(effect);
                }
            }
            return changed;
        }
    }

    /** Nodes forget the idempotency keys of replaced writes. */
    static final class ForgetsReplacedWrites implements Tampering {
        @Override
        public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
            List<Effect> changed = mapStates(
                    effects, set -> new Mutation.SetState(set.partition(), set.key(), forgotten(set.state())));
            changed.replaceAll(effect -> switch (effect) {
                case DataEffect.Send(NodeId to, Message.ReplicaPut put, long deadline) ->
                    new DataEffect.Send(
                            to,
                            new Message.ReplicaPut(
                                    put.id(), put.key(), forgotten(put.state()), put.hintFor(), put.fence()));
                case DataEffect.Send(NodeId to, Message.ReplicaGetReply reply, long deadline) ->
                    new DataEffect.Send(
                            to,
                            new Message.ReplicaGetReply(
                                    reply.id(),
                                    reply.status(),
                                    reply.unchanged(),
                                    reply.hinted(),
                                    forgotten(reply.state()),
                                    reply.fence(),
                                    reply.purgedFence()));
                default -> effect;
            });
            return changed;
        }

        private static VersionSet forgotten(VersionSet state) {
            return new VersionSet(state.context(), state.siblings());
        }
    }

    /** Replicas replace their state by the one that they receive, instead of merging both. */
    static final class OverwritesInsteadOfMerging implements Tampering {
        @Override
        public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
            if (!(cause instanceof DataEvent.Received(NodeId from, Message.ReplicaPut put))) {
                return effects;
            }
            return mapStates(
                    effects,
                    set -> set.key().equals(put.key())
                            ? new Mutation.SetState(set.partition(), set.key(), put.state())
                            : set);
        }
    }

    /** Owners forget a key at once when its last sibling is a tombstone. */
    static final class PurgesTombstonesAtOnce implements Tampering {
        @Override
        public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
            return mapStates(
                    effects,
                    set -> set.state().values().isEmpty()
                            ? new Mutation.SetState(set.partition(), set.key(), VersionSet.EMPTY)
                            : set);
        }
    }

    /** Nodes keep hints but never deliver them. */
    static final class NeverDeliversHints implements Tampering {
        @Override
        public Hints hints(NodeId self, Hints hints) {
            return new Hints() {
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
                    return List.of();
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
                public long bytes(NodeId owner) {
                    return hints.bytes(owner);
                }

                @Override
                public SortedMap<NodeId, Long> counts() {
                    return hints.counts();
                }
            };
        }
    }

    private interface Change {
        Mutation of(Mutation.SetState set);
    }

    private static List<Effect> mapStates(List<Effect> effects, Change change) {
        List<Effect> changed = new ArrayList<>();
        for (Effect effect : effects) {
            if (effect instanceof DataEffect.Persist(WriteId writeId, List<Mutation> mutations)) {
                List<Mutation> mapped = new ArrayList<>();
                mutations.forEach(m -> mapped.add(m instanceof Mutation.SetState set ? change.of(set) : m));
                changed.add(new DataEffect.Persist(writeId, mapped));
            } else {
                changed.add(effect);
            }
        }
        return changed;
    }
}

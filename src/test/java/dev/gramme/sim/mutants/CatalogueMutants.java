package dev.gramme.sim.mutants;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.controlplane.ControlEffect;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.core.Effect;
import dev.gramme.protocol.core.Event;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.client.LocalClient;
import dev.gramme.protocol.dataplane.DataEffect;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.replica.UnorderedWrites;
import dev.gramme.protocol.strong.StrongKeyMachine;
import dev.gramme.sim.clients.ForwardingClient;
import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.history.Bucket;
import java.util.List;
import java.util.function.BiConsumer;

/** Mutants that lose changes of buckets and tables, or spread them at great cost. */
final class CatalogueMutants {
    private CatalogueMutants() {}

    /** A change of one property sets all others again, to the values that its node knows. */
    static final class SetsAllProperties implements Tampering {
        @Override
        public Event event(NodeId self, Event event) {
            return event instanceof ControlEvent.SetBucket set
                    ? new ControlEvent.SetBucket(set.request(), set.properties())
                    : event;
        }
    }

    /** A node acknowledges a property that its disk has refused, without the confirmation of another member. */
    static final class AcknowledgesUnsavedProperties implements Tampering {
        @Override
        public Event event(NodeId self, Event event) {
            return event instanceof ControlEvent.BucketsSaved write
                    ? new ControlEvent.BucketsSaved(write.version(), /* isSaved= */ true)
                    : event;
        }
    }

    /** A node changes a table in its own catalogue, and asks no other node. */
    static final class ChangesTablesAlone implements Tampering {
        @Override
        public LocalClient tables(LocalClient client) {
            return new ForwardingClient(client) {
                @Override
                public void get(GetCommand command, BiConsumer<GetOutcome, Now> then) {
                    after(
                            0,
                            now -> then.accept(
                                    GetOutcome.Read.ofStrongKey(StrongKeyMachine.versionOf(VersionSet.EMPTY), 1), now));
                }

                @Override
                public void put(PutCommand command, BiConsumer<PutOutcome, Now> then) {
                    after(0, now -> then.accept(StrongKeyMachine.found(VersionSet.EMPTY, new NodeId("any"), 1), now));
                }
            };
        }
    }

    /** The strong key of a table is written even if another change came between. */
    static final class OverwritesTables implements Tampering {
        @Override
        public Event event(NodeId self, Event event) {
            return event instanceof DataEvent.Put(long request, PutCommand put)
                            && put.key().bucket().equals(Catalogue.AGREEMENTS)
                    ? new DataEvent.Put(request, put.withMode(Preconditions.NONE))
                    : event;
        }
    }

    /** Each change goes out with the whole catalogue. */
    static final class SendsWholeCatalogue implements Tampering {
        @Override
        public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
            for (Effect effect : effects) {
                if (effect instanceof ControlEffect.PublishBuckets published) {
                    Message.CataloguePage whole =
                            new Message.CataloguePage(published.buckets().list(Catalogue.Kind.ANY));
                    return effects.stream()
                            .map(each -> withBuckets(each, whole))
                            .toList();
                }
            }
            return effects;
        }

        private static Effect withBuckets(Effect effect, Message.CataloguePage table) {
            return effect instanceof ControlEffect.Send(NodeId to, Message.Sync m, long deadline)
                    ? new ControlEffect.Send(
                            to,
                            new Message.Sync(
                                    m.cluster(),
                                    m.partitions(),
                                    m.replicas(),
                                    m.lineage(),
                                    m.answersToFollow(),
                                    m.gossip(),
                                    m.ring(),
                                    table,
                                    m.accessKeys(),
                                    m.identityReport()))
                    : effect;
        }
    }

    /** Owners store no pre-consensus history, so a returning member takes its deleted values for unordered writes. */
    static final class ForgetsPreConsensusHistories implements Tampering {
        @Override
        public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
            return effects.stream()
                    .map(effect -> effect instanceof DataEffect.Persist write
                            ? new DataEffect.Persist(
                                    write.writeId(),
                                    write.mutations().stream()
                                            .map(ForgetsPreConsensusHistories::withoutHistory)
                                            .toList())
                            : effect)
                    .toList();
        }

        private static Mutation withoutHistory(Mutation mutation) {
            return mutation instanceof Mutation.SetState set
                            && Register.of(set.state()).hasPreConsensusHistory()
                    ? new Mutation.SetState(
                            set.partition(), set.key(), Register.withoutPreConsensusHistory(set.state()))
                    : mutation;
        }
    }

    /** A node drops a plain write that meets an agreed value. */
    static final class DropsUnorderedWrites implements Tampering {
        @Override
        public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
            return effects.stream()
                    .map(effect -> effect instanceof DataEffect.Persist write
                            ? new DataEffect.Persist(
                                    write.writeId(),
                                    write.mutations().stream()
                                            .map(DropsUnorderedWrites::withoutCopy)
                                            .toList())
                            : effect)
                    .toList();
        }

        private static Mutation withoutCopy(Mutation mutation) {
            return mutation instanceof Mutation.SetHint hint
                            && hint.key().bucket().equals(UnorderedWrites.BUCKET)
                    ? new Mutation.Barrier(hint.partition())
                    : mutation;
        }
    }

    /** A node confirms that it has swept a dropped bucket, but keeps its states. */
    static final class SweepsNothing implements Tampering {
        @Override
        public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
            return effects.stream()
                    .map(effect -> effect instanceof DataEffect.Persist write
                            ? new DataEffect.Persist(
                                    write.writeId(),
                                    write.mutations().stream()
                                            .map(SweepsNothing::withoutRemoval)
                                            .toList())
                            : effect)
                    .toList();
        }

        private static Mutation withoutRemoval(Mutation mutation) {
            return mutation instanceof Mutation.Purge purge
                            && purge.keys().stream()
                                    .anyMatch(each -> each.key().bucket().equals(Bucket.DROPPED))
                    ? new Mutation.Barrier(purge.partition())
                    : mutation;
        }
    }
}

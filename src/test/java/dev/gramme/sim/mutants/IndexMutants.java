package dev.gramme.sim.mutants;

import dev.gramme.model.request.KeyPage;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.core.Effect;
import dev.gramme.protocol.core.Event;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.dataplane.DataEffect;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.index.Entries;
import dev.gramme.protocol.message.IndexReply;
import dev.gramme.protocol.message.IndexRequest;
import dev.gramme.protocol.replica.ReplicaStore;
import dev.gramme.sim.cluster.Tampering;
import java.util.List;
import java.util.function.UnaryOperator;

/** Mutants whose indexes drift away from the values. */
final class IndexMutants {
    private IndexMutants() {}

    private static List<Effect> withItems(List<Effect> effects, UnaryOperator<IndexRequest.Item> change) {
        return effects.stream()
                .map(effect -> effect instanceof DataEffect.Send(NodeId to, IndexRequest request, long deadline)
                        ? new DataEffect.Send(
                                to,
                                new IndexRequest(
                                        request.id(),
                                        request.rings(),
                                        request.items().stream().map(change).toList()))
                        : effect)
                .toList();
    }

    /** The outbox is only in memory. */
    static final class KeepsOutboxInMemory implements Tampering {
        @Override
        public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
            return effects.stream()
                    .map(effect -> effect instanceof DataEffect.Persist(WriteId writeId, List<Mutation> logEntry)
                            ? new DataEffect.Persist(
                                    writeId,
                                    logEntry.stream()
                                            .filter(each -> !(each instanceof Mutation.SetPendingUpdate))
                                            .toList())
                            : effect)
                    .toList();
        }
    }

    /** An update counts as delivered although the entry's owners hold a later state that says the opposite. */
    static final class IgnoresContradictions implements Tampering {
        @Override
        public Event event(NodeId self, Event event) {
            return event instanceof DataEvent.Received(NodeId from, IndexReply reply)
                    ? new DataEvent.Received(
                            from,
                            new IndexReply(
                                    reply.id(),
                                    reply.answers().stream()
                                            .map(answer -> new IndexReply.Answer(
                                                    answer.number(), answer.isDone(), 0, answer.fence()))
                                            .toList()))
                    : event;
        }
    }

    /** An entry stays when its value changes, because its removal is dated before everything else. */
    static final class RemovesNoEntries implements Tampering {
        @Override
        public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
            return withItems(
                    effects,
                    item -> item.state().values().isEmpty() && !item.state().isEmpty()
                            ? new IndexRequest.Item(
                                    item.number(),
                                    item.partition(),
                                    item.entry(),
                                    Register.alone(new Version(new Dot(1, 1), 1, Content.delete())),
                                    item.fence())
                            : item);
        }
    }

    /** A pass finds no values, so a new index has only those that are written later. */
    static final class BuildsNothing implements Tampering {
        @Override
        public ReplicaStore store(NodeId self, ReplicaStore store) {
            return new DelegatingStore.OfListings(store) {
                @Override
                public KeyPage list(int partition, KeyRange range, int maxKeys, boolean withStates, long wallMillis) {
                    return Entries.isHidden(range.bucket())
                            ? super.list(partition, range, maxKeys, withStates, wallMillis)
                            : KeyPage.EMPTY;
                }
            };
        }
    }

    /** No node has the indexes checked after a loss. */
    static final class NeverChecksEntries implements Tampering {
        @Override
        public Event event(NodeId self, Event event) {
            return event instanceof ControlEvent.CheckIndexes ? new ControlEvent.Tick() : event;
        }
    }

    /** A sorted listing takes the positions of a single owner. */
    static final class SortsAtOneOwner implements Tampering {
        @Override
        public Event event(NodeId self, Event event) {
            if (event
                    instanceof
                    DataEvent.ListPage(long request, ListCommand.Sorted(ListCommand.Keys keys, String attribute))) {
                ListCommand.Keys ofOne = new ListCommand.Keys(
                        keys.partition(),
                        keys.range(),
                        keys.limit(),
                        true,
                        keys.options().withR(1));
                return new DataEvent.ListPage(request, new ListCommand.Sorted(ofOne, attribute));
            }
            return event;
        }
    }
}

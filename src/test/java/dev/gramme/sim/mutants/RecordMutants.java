package dev.gramme.sim.mutants;

import dev.gramme.model.request.KeyPage;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.core.Effect;
import dev.gramme.protocol.core.Event;
import dev.gramme.protocol.dataplane.DataEffect;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.replica.ReplicaStore;
import dev.gramme.sim.cluster.Tampering;
import java.util.List;
import java.util.stream.Stream;

/** Mutants that get pages of records wrong, or part the records of a batch. */
final class RecordMutants {
    private RecordMutants() {}

    /** All records seem to have the same digest, so a page shows what its first owner has. */
    static final class TrustsTheFirstOwner implements Tampering {
        @Override
        public ReplicaStore store(NodeId self, ReplicaStore store) {
            return new DelegatingStore.OfListings(store) {
                @Override
                public KeyPage list(int partition, KeyRange range, int maxKeys, boolean withStates, long wallMillis) {
                    KeyPage page = super.list(partition, range, maxKeys, withStates, wallMillis);
                    return new KeyPage(
                            page.keys().stream()
                                    .map(key -> new KeyPage.ListedKey(key.name(), key.certain(), 0, key.state()))
                                    .toList(),
                            page.last());
                }
            };
        }
    }

    /** A page that goes backwards is taken from the low end of its range. */
    static final class PagesOnlyForwards implements Tampering {
        @Override
        public ReplicaStore store(NodeId self, ReplicaStore store) {
            return new DelegatingStore.OfListings(store) {
                @Override
                public KeyPage list(int partition, KeyRange range, int maxKeys, boolean withStates, long wallMillis) {
                    KeyRange forwards = new KeyRange(
                            range.bucket(), range.prefix(), range.from(), range.to(), range.hasRecords(), false);
                    return super.list(partition, forwards, maxKeys, withStates, wallMillis);
                }
            };
        }
    }

    /** Each record of a batch travels in a message of its own. */
    static final class SendsRecordsOneByOne implements Tampering {
        @Override
        public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
            return effects.stream()
                    .flatMap(effect ->
                            effect instanceof DataEffect.Send(NodeId to, Message.Requests bundle, long deadline)
                                    ? bundle.all().stream().<Effect>map(request -> new DataEffect.Send(to, request))
                                    : Stream.of(effect))
                    .toList();
        }
    }
}

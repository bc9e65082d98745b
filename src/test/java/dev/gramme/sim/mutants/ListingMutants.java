package dev.gramme.sim.mutants;

import dev.gramme.model.request.KeyPage;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.Quorum;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.core.Event;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.replica.ReplicaStore;
import dev.gramme.sim.cluster.Tampering;
import java.util.TreeSet;

/** Mutants that list too few keys, or too many. */
final class ListingMutants {
    private ListingMutants() {}

    /** Listings wait for one replica, whatever R is. */
    static final class ListsOneReplica implements Tampering {
        @Override
        public Event event(NodeId self, Event event) {
            if (!(event instanceof DataEvent.ListPage(long request, ListCommand.Keys keys))) {
                return event;
            }
            RequestOptions o = keys.options();
            RequestOptions one = RequestOptions.DEFAULT
                    .withQuorum(o.strict() ? Quorum.STRICT : Quorum.SLOPPY)
                    .withR(1)
                    .withW(o.w())
                    .withTimeoutMillis(o.timeoutMillis())
                    .withPreferred(o.preferred());
            return new DataEvent.ListPage(
                    request, new ListCommand.Keys(keys.partition(), keys.range(), keys.limit(), keys.values(), one));
        }
    }

    /** The index does not tell deleted keys from others. */
    static final class ListsTombstones implements Tampering {
        @Override
        public ReplicaStore store(NodeId self, ReplicaStore store) {
            return new DelegatingStore.OfListings(store) {
                @Override
                public KeyPage list(int partition, KeyRange range, int maxKeys, boolean withStates, long wallMillis) {
                    TreeSet<FullName> names = new TreeSet<>(range.order());
                    store.scan(partition, null, Integer.MAX_VALUE).entries().stream()
                            .filter(entry -> range.contains(entry.key()))
                            .forEach(entry -> names.add(entry.key().fullName()));
                    return new KeyPage(
                            names.stream()
                                    .map(name -> new KeyPage.ListedKey(name, true))
                                    .toList(),
                            null);
                }
            };
        }
    }

    /** A replica says that nothing follows its page. */
    static final class CutsListingsShort implements Tampering {
        @Override
        public ReplicaStore store(NodeId self, ReplicaStore store) {
            return new DelegatingStore.OfListings(store) {
                @Override
                public KeyPage list(int partition, KeyRange range, int maxKeys, boolean withStates, long wallMillis) {
                    return new KeyPage(
                            super.list(partition, range, maxKeys, withStates, wallMillis)
                                    .keys(),
                            null);
                }
            };
        }
    }
}

package dev.gramme.storage.partition.due;

import dev.gramme.model.request.KeyPage;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.replica.LargeStateException;
import dev.gramme.protocol.replica.ReplicaStore;
import dev.gramme.storage.partition.names.KeyPageScan;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A store of a test or of the simulator that runs the production searches. */
public interface SearchingStore extends ReplicaStore {
    private SearchedPartition searched(int partition) {
        Map<Key, VersionSet> states = new TreeMap<>();
        scan(partition, null, Integer.MAX_VALUE).entries().forEach(entry -> states.put(entry.key(), entry.state()));
        return new MapPartition(states);
    }

    @Override
    default Candidates purgeCandidates(int partition, @Nullable Key after, int maxBytes, int maxKeys, long wallMillis) {
        return new DueSearch(searched(partition), maxKeys, wallMillis).purgeCandidates(after, maxBytes);
    }

    @Override
    default Candidates expiredValues(int partition, @Nullable Key after, int maxBytes, int maxKeys, long wallMillis) {
        return new DueSearch(searched(partition), maxKeys, wallMillis).expiredValues(after, maxBytes);
    }

    @Override
    default KeyPage expiryCandidates(int partition, KeyRange range, int maxKeys, String attribute, long wallMillis) {
        return new DueSearch(searched(partition), maxKeys, wallMillis).expiredItems(range, attribute);
    }

    @Override
    default KeyPage listSmall(int partition, KeyRange range, int maxKeys, boolean withStates, long wallMillis) {
        KeyPage page = list(partition, range, maxKeys, withStates, wallMillis);
        if (page.keys().stream()
                .anyMatch(key -> key.state() != null && StateCodec.sizeHint(key.state()) > KeyPageScan.PAGE_BYTES)) {
            throw new LargeStateException();
        }
        return page;
    }
}

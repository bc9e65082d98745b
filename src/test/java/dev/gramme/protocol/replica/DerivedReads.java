package dev.gramme.protocol.replica;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.replica.OwnedStates;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** For a store in memory: derives the specialised reads from {@link #read} and {@link #scan}. */
public interface DerivedReads extends ReplicaStore {
    @Override
    default long digest(int partition, Key key) {
        VersionSet state = read(partition, key);
        return state.isEmpty() ? 0 : StateDigest.of(state);
    }

    @Override
    default long digestOf(int partition, VersionSet state) {
        return StateDigest.of(state);
    }

    @Override
    default VersionSet readUncached(int partition, Key key) {
        return read(partition, key);
    }

    @Override
    default Runnable fetchAll(int partition, List<Key> keys) {
        return () -> {};
    }

    @Override
    default OwnedStates.Page scanDigests(int partition, @Nullable Key after, @Nullable Key until, int maxBytes) {
        return scan(partition, after, until, maxBytes, LEAST_ENTRY_BYTES).withDigests(false);
    }

    @Override
    default Page scanPlain(int partition, @Nullable Key after, int maxBytes) {
        return scan(partition, after, maxBytes);
    }

    @Override
    default Page scanRecords(int partition, int partitions, @Nullable Key after, int maxBytes) {
        List<Entry> records = scan(partition, null, Integer.MAX_VALUE).entries().stream()
                .filter(entry ->
                        entry.key().isRecord() && (after == null || Key.BY_NAME.compare(entry.key(), after) > 0))
                .sorted(Comparator.comparing(Entry::key, Key.BY_NAME))
                .toList();
        int count = Math.min(records.size(), Math.ceilDiv(maxBytes, LEAST_ENTRY_BYTES));
        return new Page(records.subList(0, count), count == records.size());
    }
}

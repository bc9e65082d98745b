package dev.gramme.protocol.outbox;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.replica.StoreBrokenException;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The outbox of partition 0. */
public final class MemoryOutbox implements OutboxStore {
    public boolean isUnreadable;

    private final TreeMap<Key, VersionSet> entries = new TreeMap<>();

    public void apply(List<Mutation> logEntry) {
        for (Mutation mutation : logEntry) {
            if (mutation instanceof Mutation.SetPendingUpdate set) {
                entries.put(set.entry(), set.state());
            } else if (mutation instanceof Mutation.DropPendingUpdate drop) {
                entries.remove(drop.entry());
            }
        }
    }

    public void scanIfRequested(DeliveryQueue queue) {
        if (queue.scans().tryBegin(0)) {
            entries.keySet().forEach(entry -> queue.found(0, entry, null));
        }
    }

    @Override
    public boolean hasAny(int partition) {
        return partition == 0 && !entries.isEmpty();
    }

    @Override
    public @Nullable VersionSet read(int partition, Key entry) {
        return readable().get(entry);
    }

    @Override
    public List<Key> list(int partition, @Nullable Key after, int limit) {
        return (after == null ? readable() : readable().tailMap(after, false))
                .keySet().stream().limit(limit).toList();
    }

    @Override
    public long count() {
        return entries.size();
    }

    @Override
    public boolean takeLoss() {
        return false;
    }

    private TreeMap<Key, VersionSet> readable() {
        if (isUnreadable) {
            throw new StoreBrokenException("broken by the test");
        }
        return entries;
    }
}

package dev.gramme.protocol.dataplane;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.outbox.OutboxStore;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** For nodes without indexes. */
public record EmptyOutboxStore() implements OutboxStore {
    @Override
    public boolean hasAny(int partition) {
        return false;
    }

    @Override
    public @Nullable VersionSet read(int partition, Key entry) {
        return null;
    }

    @Override
    public List<Key> list(int partition, @Nullable Key after, int limit) {
        return List.of();
    }

    @Override
    public long count() {
        return 0;
    }

    @Override
    public boolean takeLoss() {
        return false;
    }
}

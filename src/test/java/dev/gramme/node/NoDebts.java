package dev.gramme.node;

import dev.gramme.core.Debts;
import dev.gramme.ring.Key;
import dev.gramme.version.VersionSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** For nodes without indexes. */
record NoDebts() implements Debts {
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
}

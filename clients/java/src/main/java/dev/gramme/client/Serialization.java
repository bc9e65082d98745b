package dev.gramme.client;

import dev.gramme.client.values.ReadBack;
import dev.gramme.client.values.ValueMapper;
import org.jspecify.annotations.Nullable;

/** A mapper and its check. All buckets of a client share them, because both cache what they learn. Thread-safe. */
final class Serialization {
    final ValueMapper mapper;
    final ReadBack readBack;
    private @Nullable Serialization sortable;

    Serialization(ValueMapper mapper, boolean sortsTimes) {
        this.mapper = mapper;
        this.readBack = new ReadBack(mapper, sortsTimes);
        this.sortable = sortsTimes ? this : null;
    }

    synchronized Serialization withSortableTimes() {
        if (sortable == null) {
            sortable = new Serialization(mapper.withSortableTimes(), true);
        }
        return sortable;
    }
}

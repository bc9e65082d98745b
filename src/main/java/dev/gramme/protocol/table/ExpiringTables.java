package dev.gramme.protocol.table;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.request.ListCommand.ExpiringTable;
import dev.gramme.model.table.Table;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Keeps the tables that have a time to live, so that a scan parses only the definitions that have changed. */
final class ExpiringTables {
    private final SortedMap<String, ExpiringTable> tables = new TreeMap<>();
    private Catalogue followed = Catalogue.EMPTY;

    /** In the order of their buckets. */
    List<ExpiringTable> in(Catalogue catalogue) {
        for (String name : catalogue.changesSince(followed)) {
            if (catalogue.get(name) instanceof BucketProperties bucket
                    && tableIn(bucket) instanceof Table table
                    && table.timeToLive() instanceof String attribute) {
                tables.put(name, new ExpiringTable(KeyRange.all(name).in(bucket), attribute));
            } else {
                tables.remove(name);
            }
        }
        followed = catalogue;
        return List.copyOf(tables.values());
    }

    /** Returns null unless the bucket holds a table with a time to live. Most others are not even parsed. */
    static @Nullable Table tableIn(@Nullable BucketProperties bucket) {
        if (bucket == null
                || bucket.table() == null
                || bucket.isRetired()
                || !bucket.table().text().contains(Table.TIME_TO_LIVE)) {
            return null;
        }
        Table table = Table.parse(bucket.bucket(), bucket.table().text());
        return table == null || table.timeToLive() == null ? null : table;
    }
}

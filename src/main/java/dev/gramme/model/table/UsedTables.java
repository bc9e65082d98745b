package dev.gramme.model.table;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the table names of one request, and remembers their buckets. The node may hear of a table's deletion while
 * the request runs, and from then on the other nodes no longer refuse its use of the retired bucket. So the request
 * must be {@linkplain #requireLive checked} before it is answered, with a result or with an error. Not thread-safe.
 */
public final class UsedTables {
    private final List<String> buckets = new ArrayList<>(1);
    private final List<String> missing = new ArrayList<>(0);

    /**
     * Returns the table as the catalogue knows it, or null. Each creation of a name gets a new bucket, and the latest
     * one counts.
     *
     * @param tableIn parses the definition in a bucket, or returns null if it can't
     */
    public <T> @Nullable T find(String name, Catalogue catalogue, Function<BucketProperties, @Nullable T> tableIn) {
        for (BucketProperties bucket :
                TableBuckets.inUse(TableBuckets.prefix(name), catalogue).reversed()) {
            T table = tableIn.apply(bucket);
            if (table != null) {
                buckets.add(bucket.bucket());
                return table;
            }
        }
        missing.add(name);
        return null;
    }

    /** Returns and forgets the names that were not found. The node may only have missed the creation of a table. */
    public List<String> takeMissing() {
        List<String> names = List.copyOf(missing);
        missing.clear();
        return names;
    }

    /** @throws Refusal of a kind that SDKs retry, if a table that was found has been deleted */
    public void requireLive(Catalogue catalogue) {
        for (String name : buckets) {
            BucketProperties bucket = catalogue.get(name);
            if (bucket == null || bucket.isRetired()) {
                throw new Refusal(Refusal.Kind.INTERNAL, "A table of this request has just been deleted: try again");
            }
        }
    }

    /** Returns the tables that were found. Long names are cut. */
    public List<String> names() {
        return buckets.stream()
                .distinct()
                .map(bucket -> TableBuckets.tableOf(bucket, Stream::empty))
                .toList();
    }
}

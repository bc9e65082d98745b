package dev.gramme.protocol.index;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.bucket.TableDefinition;
import dev.gramme.model.ring.Key;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.StoredItems;
import dev.gramme.model.table.Table;
import dev.gramme.model.table.TableIndex;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.outbox.EntryState;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Adds a <em>projection</em> to the entries of a large DynamoDB item: a copy of the attributes that a {@code KEYS_ONLY}
 * or {@code INCLUDE} index shows. A query then need not read the item.
 *
 * <p>An entry is valid without one, because the query then reads the item. So a copy is made only if it saves most of
 * that work, and the entries of older versions get theirs with the next write or {@link Pass}.
 */
public final class Projections {
    /** Reading a smaller item costs little more than reading a copy, and also shows whether its entry is outdated. */
    static final int MIN_ITEM_BYTES = 2 << 10;

    /** A log entry holds the projections of all indexes. */
    static final int MAX_BYTES = 16 << 10;

    private Projections() {}

    /** @param resolved the state of the item that has these entries, as readers see it */
    static void addTo(Map<Key, EntryState> entries, VersionSet resolved, BucketProperties bucket) {
        TableDefinition definition = bucket.table();
        // With siblings, no single item is the value, so the query must read and resolve them.
        if (definition == null || entries.isEmpty() || resolved.values().size() != 1) {
            return;
        }
        Content item = resolved.values().getFirst().content();
        // An item has an expiry once the scan for expired items has removed it. Its entries expire with it, so no query
        // would see a copy.
        if (item.value().size() < MIN_ITEM_BYTES
                || item.expiresMillis() != 0
                || !(Table.parse(bucket.bucket(), definition.text()) instanceof Table table)) {
            return;
        }
        Map<String, Set<String>> byBucket = projectedNames(table, bucket);
        if (byBucket.isEmpty()) {
            return;
        }
        Item ofAll = StoredItems.decode(
                item.value(), name -> byBucket.values().stream().anyMatch(names -> names.contains(name)));
        int maxBytes = Math.min(MAX_BYTES, item.value().size() / 2);
        entries.replaceAll((entry, state) -> {
            Set<String> names = byBucket.get(entry.bucket());
            return names == null ? state : state.withProjection(encodedIfSmall(ofAll.only(names), maxBytes));
        });
    }

    /** Returns the attributes of the indexes that do not project all, by their hidden buckets. */
    private static Map<String, Set<String>> projectedNames(Table table, BucketProperties bucket) {
        Map<String, Set<String>> byBucket = new TreeMap<>();
        for (TableIndex index : table.indexes()) {
            Set<String> names = index.projected();
            if (names != null && bucket.indexes().named(index.inBucket().name()) instanceof Index stored) {
                byBucket.put(Entries.bucketOf(bucket.bucket(), stored), names);
            }
        }
        return byBucket;
    }

    private static Bytes encodedIfSmall(Item projection, int maxBytes) {
        try {
            Bytes json = projection.itemBytes() > maxBytes ? Bytes.EMPTY : StoredItems.encode(projection);
            return json.size() > maxBytes ? Bytes.EMPTY : json;
        } catch (Refusal writtenOverRest) {
            // The projection can't be encoded. That must not fail the write or the pass that needs the entry, so the
            // entry goes without it, and queries read the item.
            return Bytes.EMPTY;
        }
    }
}

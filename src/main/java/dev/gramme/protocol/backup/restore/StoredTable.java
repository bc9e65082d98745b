package dev.gramme.protocol.backup.restore;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.TableDefinition;
import dev.gramme.model.table.Table;
import java.util.SortedMap;
import java.util.TreeMap;

/** A DynamoDB table, in a backup or in a cluster, together with the bucket that holds its items. */
record StoredTable(BucketProperties bucket, Table table) {
    /**
     * Returns the tables among these buckets. Older versions could create a table twice, in two buckets. Clients see
     * the one whose bucket sorts last, so that one is returned.
     */
    static SortedMap<String, StoredTable> byName(SortedMap<String, BucketProperties> buckets) {
        SortedMap<String, StoredTable> tables = new TreeMap<>();
        for (BucketProperties bucket : buckets.values()) {
            TableDefinition definition = bucket.table();
            Table table = definition == null ? null : Table.parse(bucket.bucket(), definition.text());
            if (table != null) {
                tables.put(table.name(), new StoredTable(bucket, table));
            }
        }
        return tables;
    }
}

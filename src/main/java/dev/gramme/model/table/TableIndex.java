package dev.gramme.model.table;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.model.bucket.Index;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A secondary index of a DynamoDB table. It is implemented by an ordinary index of the bucket that stores the table
 * ({@link #inBucket}), whose fields point into the items' typed JSON, such as {@code /customer/S}.
 *
 * @param projected the attributes that a query returns, keys included; null for all
 */
public record TableIndex(
        String name,
        boolean isGlobal,
        KeySchema key,
        @Nullable Set<String> projected) {
    /** @param description of the index, within that of a table with this key and these definitions */
    static TableIndex of(JsonNode description, boolean isGlobal, KeySchema ofTable, JsonNode definitions) {
        KeySchema key = KeySchema.of(description.path("KeySchema"), definitions);
        JsonNode projection = description.path("Projection");
        Set<String> projected = new LinkedHashSet<>(ofTable.names());
        projected.addAll(key.names());
        projection.path("NonKeyAttributes").forEach(name -> projected.add(name.asText()));
        boolean isAll = projection.path("ProjectionType").asText().equals("ALL");
        return new TableIndex(description.path("IndexName").asText(), isGlobal, key, isAll ? null : projected);
    }

    /**
     * Returns the definition of the bucket's index, not yet built. Its name is a hash, because DynamoDB allows longer
     * ones.
     */
    public Index inBucket() {
        return Index.of(
                TableBuckets.hash(name),
                key.ranges().isEmpty()
                        ? List.of(field(key.hashes()))
                        : List.of(field(key.hashes()), field(key.ranges())));
    }

    private static String field(List<KeySchema.Attribute> attributes) {
        return attributes.stream()
                .map(attribute -> StoredItems.pointer(attribute.name()) + '/' + attribute.type())
                .collect(Collectors.joining(Index.AND));
    }

    /** An item that is older than the index may have an invalid key. The bucket's index has an entry even for that. */
    public boolean contains(Item item) {
        return key.isValidIn(item);
    }

    public Item project(Item item) {
        return projected == null ? item : item.only(projected);
    }

    /** @throws Refusal if the item has an attribute of this index's key that the index can't take */
    void check(Item item, boolean isUpdate) {
        for (KeySchema.Attribute attribute : key.attributes()) {
            Value value = item.get(attribute.name());
            if (value != null && value.type() != attribute.type()) {
                throw Refusal.invalidParameter("Type mismatch for Index Key " + attribute.name() + " Expected: "
                        + attribute.type() + " Actual: " + value.type() + " IndexName: " + name);
            }
            if (value != null && value.sizeBytes() == 0) {
                throw Refusal.invalid("One or more parameter values are not valid. "
                        + (isUpdate
                                ? "The update expression attempted to update a secondary index key to a value that is not supported. "
                                        + KeySchema.isEmpty(value)
                                : "A value specified for a secondary index key is not supported. "
                                        + KeySchema.isEmpty(value) + " IndexName: " + name + ", IndexKey: "
                                        + attribute.name()));
            }
        }
        key.checkValues(item);
    }
}

package dev.gramme.model.table;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.version.Bytes;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A table of DynamoDB's API: its key and indexes, parsed from the JSON definition in its bucket's properties. It
 * validates items, and {@linkplain #nameOf(Item) maps} their keys to names in the bucket: the partition key becomes the
 * key, and the sort key names a record.
 *
 * @param definition an object with the {@code Table} as DescribeTable shows it, the {@code Tags} by their keys, and
 *     maybe the {@code TimeToLiveAttribute}, {@code SingleShard} and the id of the {@code LastChange}. Nobody
 *     changes it
 */
public record Table(String name, KeySchema key, List<TableIndex> indexes, ObjectNode definition) {
    public static final String ALWAYS_WRITABLE = "gramme:always-writable";
    public static final String DESCRIPTION = "Table";
    public static final String TAGS = "Tags";
    public static final String STREAM = "StreamSpecification";
    public static final String SINGLE_SHARD = "SingleShard";
    public static final String TIME_TO_LIVE = "TimeToLiveAttribute";
    public static final String GLOBAL_INDEXES = "GlobalSecondaryIndexes";
    public static final String LOCAL_INDEXES = "LocalSecondaryIndexes";

    /** The longest key that nodes allow by default. A longer partition key ends with its hash. */
    private static final int MAX_NAME_BYTES = 1_024;

    private static final int USUAL_SHARDS = 4;

    public static Table of(ObjectNode definition) {
        JsonNode description = definition.path(DESCRIPTION);
        JsonNode types = description.path("AttributeDefinitions");
        KeySchema key = KeySchema.of(description.path("KeySchema"), types);
        List<TableIndex> indexes = new ArrayList<>();
        description.path(LOCAL_INDEXES).forEach(index -> indexes.add(TableIndex.of(index, false, key, types)));
        description.path(GLOBAL_INDEXES).forEach(index -> indexes.add(TableIndex.of(index, true, key, types)));
        return new Table(description.path("TableName").asText(), key, indexes, definition);
    }

    /** Returns null if the text does not define a table that may lie in this bucket. */
    public static @Nullable Table parse(String bucket, String text) {
        try {
            Table table = StoredItems.parse(Bytes.utf8(text)) instanceof ObjectNode definition ? of(definition) : null;
            return table != null && bucket.startsWith(TableBuckets.prefix(table.name)) ? table : null;
        } catch (IllegalArgumentException | NoSuchElementException writtenByHand) {
            return null;
        }
    }

    /**
     * Whether the items are CRDT documents, which any single node can write. Otherwise the table's bucket is strong.
     */
    public boolean isAlwaysWritable() {
        return definition.path(TAGS).path(ALWAYS_WRITABLE).asText().equals("true");
    }

    /** The attribute that says when an item expires; null if items do not. */
    public @Nullable String timeToLive() {
        return definition.path(TIME_TO_LIVE).textValue();
    }

    /** The view type of the table's stream; empty if it has none. */
    public String streamView() {
        return definition.path(DESCRIPTION).path(STREAM).path("StreamViewType").asText();
    }

    /** The stream that the table's bucket needs; null if it has none. */
    @Nullable
    ChangeStream stream() {
        int shards = definition.path(SINGLE_SHARD).asBoolean() ? 1 : USUAL_SHARDS;
        return streamView().isEmpty() ? null : new ChangeStream(true, shards, 0);
    }

    public String streamArn(ChangeStream stream) {
        return definition.path(DESCRIPTION).path("TableArn").asText() + "/stream/" + stream.label();
    }

    /** Returns as much of the definition as the readers of the table's stream need. */
    public String definitionForStream() {
        ObjectNode kept = definition.deepCopy().retain(DESCRIPTION);
        kept.withObjectProperty(DESCRIPTION)
                .retain("TableName", "TableArn", "KeySchema", "AttributeDefinitions", STREAM);
        return StoredItems.bytes(kept).text();
    }

    /** Returns a new table like this one, but without a stream and without protection against deletion. */
    public Table copyAs(String newName, long wallMillis) {
        ObjectNode copy = definition.deepCopy();
        ObjectNode description = copy.withObjectProperty(DESCRIPTION);
        String arn = description.path("TableArn").asText().replaceFirst("/[^/]*$", "/") + newName;
        description
                .put("TableName", newName)
                .put("TableArn", arn)
                .put(
                        "TableId",
                        UUID.nameUUIDFromBytes(Bytes.utf8(arn + wallMillis).array())
                                .toString())
                .put("CreationDateTime", BigDecimal.valueOf(wallMillis, 3))
                .put("DeletionProtectionEnabled", false)
                .remove(STREAM);
        description
                .findParents("IndexArn")
                .forEach(index -> ((ObjectNode) index)
                        .put(
                                "IndexArn",
                                arn + "/index/" + index.path("IndexName").asText()));
        return of(copy);
    }

    public @Nullable TableIndex index(String indexName) {
        return indexes.stream()
                .filter(index -> index.name().equals(indexName))
                .findFirst()
                .orElse(null);
    }

    /** @throws Refusal unless these attributes are exactly a key of this table */
    public void checkKey(Item asked) {
        if (!key.isIn(asked) || asked.attributes().size() != key.names().size()) {
            throw Refusal.invalid("The provided key element does not match the schema");
        }
        key.checkValues(asked);
    }

    /** @throws Refusal unless this item, as {@link WireItems#item} returns it, has the keys that the table needs */
    public void checkItem(Item item) {
        for (KeySchema.Attribute attribute : key.attributes()) {
            Value value = item.get(attribute.name());
            if (value == null) {
                throw Refusal.invalidParameter("Missing the key " + attribute.name() + " in the item");
            }
            if (value.type() != attribute.type()) {
                throw Refusal.invalidParameter("Type mismatch for key " + attribute.name() + " expected: "
                        + attribute.type() + " actual: " + value.type());
            }
        }
        key.checkValues(item);
        checkIndexKeys(item, false);
    }

    /** @throws Refusal if one of these attributes belongs to the key of an index that can't take its value */
    public void checkIndexKeys(Item attributes, boolean isUpdate) {
        indexes.forEach(index -> index.check(attributes, isUpdate));
    }

    /**
     * @param changed the attributes that the update names. Others may be from before an index that can't take them
     * @throws Refusal unless the table can store this result of an update
     */
    public void checkUpdated(Item item, Set<String> changed) {
        Item news = item.only(changed);
        checkIndexKeys(news, true);
        for (TableIndex index : indexes) {
            // The limits on the size of a key apply to all its attributes together.
            if (index.key().isComposite() && !Collections.disjoint(index.key().names(), changed)) {
                index.key().checkValues(item);
            }
        }
        item.checkDepth();
        if (item.itemBytes() > Item.MAX_BYTES) {
            throw Item.tooLargeAfterUpdate();
        }
    }

    /** Returns the item in a stored value; null if it has none with the table's key. */
    public @Nullable Item itemIn(Bytes json) {
        Item item = StoredItems.decode(json);
        return key.isIn(item) ? item : null;
    }

    /** Returns the name in the bucket of an item that has the table's key. */
    public FullName nameOf(Item item) {
        KeySchema.Attribute range = key.range();
        return new FullName(
                nameOf(Objects.requireNonNull(key.hash().of(item))),
                range == null
                        ? Bytes.EMPTY
                        : Objects.requireNonNull(range.of(item)).ordered());
    }

    /** Returns the key in the bucket of the items with this partition key. */
    public static Bytes nameOf(Value.Scalar hash) {
        Bytes name = hash instanceof Value.Decimal ? Bytes.utf8(hash.text()) : hash.ordered();
        if (name.size() < MAX_NAME_BYTES) {
            return name;
        }
        byte[] digest = name.sha256().array();
        return Bytes.of(ByteBuffer.allocate(MAX_NAME_BYTES)
                .put(name.array(), 0, MAX_NAME_BYTES - digest.length)
                .put(digest)
                .array());
    }
}

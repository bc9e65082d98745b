package dev.gramme.model.table;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The attributes that make up the key of a DynamoDB table or index. The API calls the partition key {@code HASH} and
 * the sort key {@code RANGE}, and so does this class. Only a global index can have more than one attribute of either
 * kind.
 *
 * @param hashes the attributes of the partition key
 * @param ranges those of the sort key, the most significant first; empty if there is none
 */
public record KeySchema(List<Attribute> hashes, List<Attribute> ranges) {
    public static final int MAX_OF_ONE_KIND = 4;

    private static final int MAX_HASH_BYTES = 2_048;
    private static final int MAX_RANGE_BYTES = 1_024;

    /** An attribute of a key, with the type S, N or B. */
    public record Attribute(String name, Value.Type type) {
        /** Returns null if the item has no such attribute of this type. */
        public Value.@Nullable Scalar of(Item item) {
            return item.get(name) instanceof Value.Scalar value && value.type() == type ? value : null;
        }
    }

    /** @param elements the {@code KeySchema} of a description, whose {@code definitions} have the types */
    static KeySchema of(JsonNode elements, JsonNode definitions) {
        List<Attribute> hashes = new ArrayList<>();
        List<Attribute> ranges = new ArrayList<>();
        for (JsonNode element : elements) {
            List<Attribute> ofKind =
                    hashes.isEmpty() || element.path("KeyType").asText().equals("HASH") ? hashes : ranges;
            String name = element.path("AttributeName").asText();
            definitions
                    .valueStream()
                    .filter(definition ->
                            definition.path("AttributeName").asText().equals(name))
                    .forEach(definition -> ofKind.add(new Attribute(
                            name,
                            Value.Type.valueOf(definition.path("AttributeType").asText()))));
        }
        if (hashes.isEmpty()) {
            throw new IllegalArgumentException("a key needs an attribute");
        }
        return new KeySchema(List.copyOf(hashes), List.copyOf(ranges));
    }

    /** The first attribute of the partition key. */
    public Attribute hash() {
        return hashes.getFirst();
    }

    /** The first attribute of the sort key; null if there is none. */
    public @Nullable Attribute range() {
        return ranges.isEmpty() ? null : ranges.getFirst();
    }

    public List<Attribute> attributes() {
        List<Attribute> all = new ArrayList<>(hashes);
        all.addAll(ranges);
        return all;
    }

    public List<String> names() {
        return attributes().stream().map(Attribute::name).toList();
    }

    /** Whether the item has all attributes of this key. */
    public boolean isIn(Item item) {
        for (Attribute attribute : attributes()) {
            if (attribute.of(item) == null) {
                return false;
            }
        }
        return true;
    }

    /** Whether the item has all attributes of this key, and their values pass {@link #checkValues}. */
    public boolean isValidIn(Item item) {
        return isIn(item) && rejection(item) == null;
    }

    /** @throws Refusal if one of the item's values for this key is empty or too long */
    public void checkValues(Item item) {
        if (rejection(item) instanceof Refusal refusal) {
            throw refusal;
        }
    }

    private @Nullable Refusal rejection(Item item) {
        for (Attribute attribute : attributes()) {
            if (attribute.of(item) instanceof Value value && value.sizeBytes() == 0) {
                return Refusal.invalid(
                        "One or more parameter values are not valid. " + isEmpty(value) + " Key: " + attribute.name);
            }
        }
        if (sizeBytes(hashes, item) > MAX_HASH_BYTES) {
            return Refusal.invalidParameter(
                    "Size of hashkey has exceeded the maximum size limit of" + MAX_HASH_BYTES + " bytes");
        }
        return sizeBytes(ranges, item) > MAX_RANGE_BYTES
                ? Refusal.invalidParameter("Aggregated size of all range keys has exceeded the size limit of "
                        + MAX_RANGE_BYTES + " bytes")
                : null;
    }

    private static int sizeBytes(List<Attribute> attributes, Item item) {
        int bytes = 0;
        for (Attribute attribute : attributes) {
            bytes += attribute.of(item) instanceof Value value ? value.sizeBytes() : 0;
        }
        return bytes;
    }

    /** Whether the partition key or the sort key has several attributes. */
    public boolean isComposite() {
        return hashes.size() > 1 || ranges.size() > 1;
    }

    static String isEmpty(Value value) {
        return "The AttributeValue for a key attribute cannot contain an empty "
                + (value.type() == Value.Type.B ? "binary" : "string") + " value.";
    }
}

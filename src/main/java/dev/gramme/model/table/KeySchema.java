package dev.gramme.model.table;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The key of a table or of an index.
 *
 * @param range null if there is no sort key
 */
public record KeySchema(Attribute hash, @Nullable Attribute range) {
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
        List<Attribute> all = new ArrayList<>();
        for (JsonNode element : elements) {
            String name = element.path("AttributeName").asText();
            definitions
                    .valueStream()
                    .filter(definition ->
                            definition.path("AttributeName").asText().equals(name))
                    .forEach(definition -> all.add(new Attribute(
                            name,
                            Value.Type.valueOf(definition.path("AttributeType").asText()))));
        }
        return new KeySchema(all.getFirst(), all.size() > 1 ? all.getLast() : null);
    }

    public List<Attribute> attributes() {
        return range == null ? List.of(hash) : List.of(hash, range);
    }

    public List<String> names() {
        return range == null ? List.of(hash.name) : List.of(hash.name, range.name);
    }

    /** Whether the item has all attributes of this key. */
    public boolean isIn(Item item) {
        return hash.of(item) != null && (range == null || range.of(item) != null);
    }

    /** Whether the item has all attributes of this key, and their values pass {@link #checkValues}. */
    public boolean isValidIn(Item item) {
        return fits(hash.of(item), MAX_HASH_BYTES) && (range == null || fits(range.of(item), MAX_RANGE_BYTES));
    }

    private static boolean fits(@Nullable Value value, int maxBytes) {
        int bytes = value == null ? 0 : value.sizeBytes();
        return bytes > 0 && bytes <= maxBytes;
    }

    /** @throws Refusal if one of the item's values for this key is empty or too long */
    public void checkValues(Item item) {
        for (Attribute attribute : attributes()) {
            Value value = attribute.of(item);
            if (value != null && value.sizeBytes() == 0) {
                throw Refusal.invalid(
                        "One or more parameter values are not valid. " + isEmpty(value) + " Key: " + attribute.name);
            }
            if (value != null && attribute.equals(hash) && value.sizeBytes() > MAX_HASH_BYTES) {
                throw Refusal.invalidParameter(
                        "Size of hashkey has exceeded the maximum size limit of" + MAX_HASH_BYTES + " bytes");
            }
            if (value != null && attribute.equals(range) && value.sizeBytes() > MAX_RANGE_BYTES) {
                throw Refusal.invalidParameter("Aggregated size of all range keys has exceeded the size limit of "
                        + MAX_RANGE_BYTES + " bytes");
            }
        }
    }

    static String isEmpty(Value value) {
        return "The AttributeValue for a key attribute cannot contain an empty "
                + (value.type() == Value.Type.B ? "binary" : "string") + " value.";
    }
}

package dev.gramme.model.table;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.model.json.LoneSurrogates;
import dev.gramme.model.version.Bytes;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Converts between {@link Value}s and the typed JSON of DynamoDB's API, such as {@code {"N":"1.5"}}. Invalid input ends
 * in a {@link Refusal} with AWS's message, including its typos. {@link StoredItems} has the form that buckets hold.
 */
public final class WireItems {
    /** The limit on all names and values of a request's expressions, with their placeholders. An item's is lower. */
    public static final int MAX_VALUES_BYTES = 2 << 20;

    private static final String TOO_LARGE = "Item size has exceeded the maximum allowed size";

    private WireItems() {}

    public static Item item(JsonNode json) {
        return checked(map(json));
    }

    /** Returns the item if it is within the limits of all tables. */
    public static Item checked(Item item) {
        item.attributes().keySet().forEach(Item::checkName);
        item.checkDepth();
        if (item.itemBytes() > Item.MAX_BYTES) {
            throw Refusal.invalid(TOO_LARGE);
        }
        return item;
    }

    private static Item map(JsonNode json) {
        if (!json.isObject()) {
            throw Refusal.unexpected(json, "Map");
        }
        Map<String, Value> attributes = new LinkedHashMap<>();
        for (Map.Entry<String, JsonNode> field : json.properties()) {
            // Only the names of the item's own attributes must not be empty.
            attributes.put(field.getKey().isEmpty() ? "" : Item.checkName(field.getKey()), value(field.getValue()));
        }
        return new Item(attributes);
    }

    public static Value value(JsonNode json) {
        if (!json.isObject() && !json.isNull()) {
            throw Refusal.unexpected(json, "AttributeValue");
        }
        Value.Type found = null;
        for (Map.Entry<String, JsonNode> field : json.properties()) {
            Value.Type type = field.getValue().isNull() ? null : Value.Type.named(field.getKey());
            if (type != null && found != null) {
                throw Refusal.invalid(
                        "Supplied AttributeValue has more than one datatypes set, must contain exactly one of the supported datatypes");
            }
            found = type == null ? found : type;
        }
        if (found == null) {
            throw Refusal.invalid(
                    "Supplied AttributeValue is empty, must contain exactly one of the supported datatypes");
        }
        return value(found, json.get(found.name()));
    }

    private static Value value(Value.Type type, JsonNode json) {
        return switch (type) {
            case S, N, B -> scalar(type, json);
            case BOOL -> new Value.Bool(flag(json));
            case NULL -> {
                if (!flag(json)) {
                    throw Refusal.invalidParameter("Null attribute value types must have the value of true");
                }
                yield new Value.Null();
            }
            case L -> new Value.ListOf(elements(json).map(WireItems::value).toList());
            case M -> map(json);
            case SS, NS, BS -> set(type, json);
        };
    }

    /** AWS also takes some texts for booleans. */
    public static boolean flag(JsonNode json) {
        return switch (json.isNumber() ? "" : json.asText().toLowerCase(Locale.ROOT)) {
            case "true", "yes", "1" -> true;
            case "false", "no", "0" -> false;
            default -> throw Refusal.unexpected(json, "Boolean");
        };
    }

    /** UTF-8 can't encode a lone surrogate, so different texts would become the same key. */
    public static String checkUnicode(String text) {
        if (LoneSurrogates.occurIn(text)) {
            throw Refusal.invalidParameter("A string is not valid Unicode: it has a lone surrogate");
        }
        return text;
    }

    private static Stream<JsonNode> elements(JsonNode json) {
        if (!json.isArray()) {
            throw Refusal.unexpected(json, "List");
        }
        return json.valueStream();
    }

    static Value.Scalar scalar(Value.Type type, JsonNode json) {
        if (!json.isTextual()) {
            throw Refusal.unexpected(json, "String");
        }
        String text = json.textValue();
        if (type != Value.Type.B) {
            return type == Value.Type.S ? new Value.Text(checkUnicode(text)) : Value.Decimal.parse(text);
        }
        if (text.length() % 4 != 0) {
            throw new Refusal(
                    Refusal.Kind.SERIALIZATION,
                    "Base64 encoded length is expected a multiple of 4 bytes but found: " + text.length());
        }
        try {
            return new Value.Binary(Bytes.of(Base64.getDecoder().decode(text)));
        } catch (IllegalArgumentException e) {
            throw new Refusal(Refusal.Kind.SERIALIZATION, "Invalid Base64 character");
        }
    }

    private static Value set(Value.Type type, JsonNode json) {
        List<Value.Scalar> all = new ArrayList<>();
        long bytes = 0;
        for (JsonNode element : (Iterable<JsonNode>) elements(json)::iterator) {
            all.add(scalar(type.ofElements(), element));
            bytes += all.getLast().sizeBytes();
            // Finding duplicates and sorting would take seconds for a set that can only be refused.
            if (bytes > MAX_VALUES_BYTES) {
                throw Refusal.invalid(TOO_LARGE);
            }
        }
        if (all.isEmpty()) {
            throw Refusal.invalidParameter(
                    type == Value.Type.BS
                            ? "Binary sets should not be empty"
                            : "An " + (type == Value.Type.SS ? "string" : "number") + " set  may not be empty");
        }
        Set<Value.Scalar> different = new LinkedHashSet<>(all);
        if (different.size() == all.size()) {
            return new Value.SetOf(type, different);
        }
        String collection =
                "Input collection " + all.stream().map(Value.Scalar::text).toList();
        throw type == Value.Type.NS
                ? Refusal.invalid("Input collection contains duplicates")
                : Refusal.invalidParameter(
                        collection + (type == Value.Type.BS ? "of type BS" : "") + " contains duplicates.");
    }

    /** Returns a node that can only be written. */
    public static JsonNode json(Item item) {
        return StoredItems.raw(bytes(item));
    }

    public static Bytes bytes(Item item) {
        return ItemJsonWriter.WIRE.write(item, false);
    }
}

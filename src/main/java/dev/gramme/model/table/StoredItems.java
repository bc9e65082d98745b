package dev.gramme.model.table;

import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.util.RawValue;
import dev.gramme.model.json.ClientJsonFactory;
import dev.gramme.model.version.Bytes;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes items as buckets hold them. That is DynamoDB's typed JSON, such as <code>{"id":{"S":"a"}}</code>,
 * with two changes, so that indexes order all keys correctly and numbers can be incremented: a single number is a JSON
 * number, and bytes are hexadecimal.
 *
 * <p>In a table whose items are CRDT documents, concurrent changes may leave an attribute with several types, or with
 * none. Reading takes the first type that has a value, and leaves out what it can't understand.
 */
public final class StoredItems {
    public static final String CONTENT_TYPE = "application/json";

    private static final int MAX_JSON_BYTES = 4 << 20;
    private static final int VALUE_WEIGHT = 40;
    static final JsonMapper JSON = JsonMapper.builder(new ClientJsonFactory(new JsonFactoryBuilder()
                    // With room to spare, so that Item.checkName can say what is wrong with a longer name.
                    .streamReadConstraints(StreamReadConstraints.builder()
                            .maxNameLength(2 * Item.MAX_NAME_BYTES)
                            .build())))
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .enable(StreamWriteFeature.WRITE_BIGDECIMAL_AS_PLAIN)
            .build();

    private StoredItems() {}

    /** Returns a missing node if the text is not JSON. */
    public static JsonNode parse(Bytes text) {
        try {
            return JSON.readTree(text.array());
        } catch (IOException | NumberFormatException e) {
            return JSON.missingNode();
        }
    }

    static JsonParser parser(Bytes text, int from) throws IOException {
        return JSON.createParser(text.array(), from, text.size() - from);
    }

    /** Returns a node that stands for finished JSON, and can only be written. */
    public static JsonNode raw(Bytes json) {
        return JSON.getNodeFactory().rawValueNode(new RawValue(json.text()));
    }

    public static Bytes bytes(JsonNode json) {
        try {
            return Bytes.of(JSON.writeValueAsBytes(json));
        } catch (JsonProcessingException e) {
            throw Refusal.invalid("The request has text that is not Unicode");
        }
    }

    /** @throws Refusal if the JSON is too long, as with 30,000 numbers of the form 1E125 */
    public static Bytes encode(Item item) {
        Bytes json = ItemJsonWriter.STORED.write(item, false);
        if (json.size() > MAX_JSON_BYTES) {
            throw Refusal.invalid(
                    "Item size has exceeded the maximum allowed size: with all digits of its numbers, it takes more than 4 MiB");
        }
        return json;
    }

    /** Returns the value as an object with its type. See {@link #raw}. */
    public static JsonNode typed(Value value) {
        return raw(ItemJsonWriter.STORED.write(value, true));
    }

    /** Returns the value without its type. See {@link #raw}. */
    public static JsonNode plain(Value value) {
        return raw(ItemJsonWriter.STORED.write(value, false));
    }

    /** Returns the text by which an index knows the value. */
    public static String text(Value.Scalar value) {
        return value instanceof Value.Binary binary
                ? HexFormat.of().formatHex(binary.bytes().array())
                : value.text();
    }

    /** Returns the JSON Pointer of an attribute within its map. */
    public static String pointer(String name) {
        return '/' + name.replace("~", "~0").replace("/", "~1");
    }

    /** Estimates the memory of a write that decodes an item, and encodes it again. */
    public static long weight(Bytes text) {
        long weight = 3L * text.size();
        for (byte each : text.array()) {
            weight += each == '{' || each == ',' ? VALUE_WEIGHT : 0;
        }
        return weight;
    }

    /** Returns an empty item if the text is not JSON. */
    public static Item decode(Bytes text) {
        return decode(text, name -> true);
    }

    /** Decodes only some attributes, and skips the others. */
    public static Item decode(Bytes text, Predicate<String> isWanted) {
        try (JsonParser json = parser(text, 0)) {
            json.nextToken();
            return map(json, isWanted);
        } catch (IOException e) {
            return Item.EMPTY;
        }
    }

    /** Returns whether the parser's current value begins with this token, and skips the value otherwise. */
    private static boolean enter(JsonParser json, JsonToken start) throws IOException {
        if (!json.hasToken(start)) {
            json.skipChildren();
            return false;
        }
        return true;
    }

    private static Item map(JsonParser json, Predicate<String> isWanted) throws IOException {
        Map<String, Value> attributes = new LinkedHashMap<>(2);
        boolean isObject = enter(json, JsonToken.START_OBJECT);
        while (isObject && json.nextToken() == JsonToken.FIELD_NAME) {
            String name = json.currentName();
            json.nextToken();
            Value value = isWanted.test(name) ? value(json) : null;
            json.skipChildren();
            if (value != null) {
                attributes.put(name, value);
            }
        }
        return new Item(attributes);
    }

    private static @Nullable Value value(JsonParser json) throws IOException {
        Value value = null;
        boolean isObject = enter(json, JsonToken.START_OBJECT);
        while (isObject && json.nextToken() == JsonToken.FIELD_NAME) {
            Value.Type type = Value.Type.named(json.currentName());
            json.nextToken();
            if (value == null && type != null) {
                value = value(type, json);
            }
            json.skipChildren();
        }
        return value;
    }

    private static @Nullable Value value(Value.Type type, JsonParser json) throws IOException {
        return switch (type) {
            case S, N, B -> scalar(type, json);
            case BOOL -> new Value.Bool(json.getValueAsBoolean());
            case NULL -> new Value.Null();
            case M -> map(json, name -> true);
            case L -> {
                List<Value> elements = new ArrayList<>(0);
                boolean isArray = enter(json, JsonToken.START_ARRAY);
                while (isArray && json.nextToken() != JsonToken.END_ARRAY) {
                    Optional.ofNullable(value(json)).ifPresent(elements::add);
                }
                yield new Value.ListOf(elements);
            }
            case SS, NS, BS -> {
                Set<Value.Scalar> elements = new LinkedHashSet<>(2);
                boolean isArray = enter(json, JsonToken.START_ARRAY);
                while (isArray && json.nextToken() != JsonToken.END_ARRAY) {
                    Optional.ofNullable(scalar(type.ofElements(), json)).ifPresent(elements::add);
                }
                yield elements.isEmpty() ? null : new Value.SetOf(type, elements);
            }
        };
    }

    private static Value.@Nullable Scalar scalar(Value.Type type, JsonParser json) throws IOException {
        String text = json.currentToken().isScalarValue() ? json.getText() : "";
        json.skipChildren();
        try {
            return switch (type) {
                case N ->
                    text.length() > Value.Decimal.MAX_CHARACTERS
                            ? null
                            : new Value.Decimal(new BigDecimal(text, Value.Decimal.DIGITS));
                case B -> new Value.Binary(Bytes.of(HexFormat.of().parseHex(text)));
                default -> new Value.Text(text);
            };
        } catch (IllegalArgumentException | ArithmeticException | Refusal writtenOverRest) {
            return null;
        }
    }
}

package dev.gramme.model.table;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.gramme.model.version.Bytes;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes items as buckets hold them. That is DynamoDB's JSON with two changes, so that indexes order all keys
 * rightly and documents can count: a single number is a JSON number, and bytes are hexadecimal.
 *
 * <p>Concurrent changes of a document may leave an attribute with several types, or with none. Reading takes the first
 * type that has a value, and leaves out what it can't understand.
 */
public final class StoredItems {
    public static final String CONTENT_TYPE = "application/json";

    private static final int MAX_JSON_BYTES = 4 << 20;
    private static final JsonMapper JSON = JsonMapper.builder(JsonFactory.builder()
                    // With room to spare, so that Item.checkName can say what is wrong with a longer name.
                    .streamReadConstraints(StreamReadConstraints.builder()
                            .maxNameLength(2 * Item.MAX_NAME_BYTES)
                            .build())
                    .build())
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .enable(StreamWriteFeature.WRITE_BIGDECIMAL_AS_PLAIN)
            .build();

    private StoredItems() {}

    /** Returns a missing node if the text is no JSON. */
    public static JsonNode parse(Bytes text) {
        try {
            return JSON.readTree(text.array());
        } catch (IOException | NumberFormatException e) {
            return JSON.missingNode();
        }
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
        Bytes json = bytes(json(item));
        if (json.size() > MAX_JSON_BYTES) {
            throw Refusal.invalid(
                    "Item size has exceeded the maximum allowed size: with all digits of its numbers, it takes more than 4 MiB");
        }
        return json;
    }

    public static ObjectNode json(Item item) {
        ObjectNode json = JSON.createObjectNode();
        item.attributes().forEach((name, value) -> json.set(name, typed(value)));
        return json;
    }

    /** Returns the value as an object with its type. */
    public static ObjectNode typed(Value value) {
        return JSON.createObjectNode().set(value.type().name(), plain(value));
    }

    /** Returns the value without its type. */
    public static JsonNode plain(Value value) {
        return switch (value) {
            case Value.Decimal decimal -> DecimalNode.valueOf(decimal.number());
            case Value.Scalar scalar -> TextNode.valueOf(text(scalar));
            case Value.Bool bool -> BooleanNode.valueOf(bool.isTrue());
            case Value.Null none -> BooleanNode.TRUE;
            case Item map -> json(map);
            case Value.ListOf list ->
                JSON.createArrayNode()
                        .addAll(list.elements().stream().map(StoredItems::typed).toList());
            case Value.SetOf set ->
                JSON.createArrayNode()
                        .addAll(set.elements().stream()
                                .map(element -> TextNode.valueOf(text(element)))
                                .toList());
        };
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

    public static Item decode(Bytes text) {
        return map(parse(text));
    }

    private static Item map(JsonNode json) {
        Map<String, Value> attributes = new LinkedHashMap<>();
        json.properties().forEach(field -> attributes.computeIfAbsent(field.getKey(), name -> value(field.getValue())));
        return new Item(attributes);
    }

    private static @Nullable Value value(JsonNode typed) {
        for (Map.Entry<String, JsonNode> field : typed.properties()) {
            Value.Type type = Value.Type.named(field.getKey());
            Value value = type == null ? null : value(type, field.getValue());
            if (value != null) {
                return value;
            }
        }
        return null;
    }

    private static @Nullable Value value(Value.Type type, JsonNode json) {
        return switch (type) {
            case S, N, B -> scalar(type, json);
            case BOOL -> new Value.Bool(json.asBoolean());
            case NULL -> new Value.Null();
            case M -> map(json);
            case L ->
                new Value.ListOf(json.valueStream()
                        .flatMap(element -> Stream.ofNullable(value(element)))
                        .toList());
            case SS, NS, BS -> {
                Set<Value.Scalar> elements = new LinkedHashSet<>();
                json.forEach(element ->
                        Optional.ofNullable(scalar(type.ofElements(), element)).ifPresent(elements::add));
                yield elements.isEmpty() ? null : new Value.SetOf(type, elements);
            }
        };
    }

    private static Value.@Nullable Scalar scalar(Value.Type type, JsonNode json) {
        try {
            return switch (type) {
                case N -> new Value.Decimal(new BigDecimal(json.asText()).round(new MathContext(38)));
                case B -> new Value.Binary(Bytes.of(HexFormat.of().parseHex(json.asText())));
                default -> new Value.Text(json.asText());
            };
        } catch (IllegalArgumentException | ArithmeticException | Refusal writtenOverRest) {
            return null;
        }
    }
}

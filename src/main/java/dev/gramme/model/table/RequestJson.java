package dev.gramme.model.table;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.model.version.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.AbstractMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;

/**
 * Parses the JSON body of a request to DynamoDB's API, within a memory limit for its operation. The size of the body is
 * not enough of a bound, because an item of many small values takes 20 times as much memory as its JSON. So the parser
 * adds up an estimate of the heap bytes, called the <em>weight</em>, and refuses the request as soon as that is too
 * high.
 */
public final class RequestJson {
    /** The body of a BatchWriteItem, as at AWS. */
    public static final int MAX_BYTES = 16 << 20;

    /** Enough for the JSON of the largest item, together with the largest ExpressionAttributeValues. */
    private static final int MAX_ITEM_REQUEST_BYTES = 8 << 20;

    private static final int MAX_TABLE_REQUEST_BYTES = 1 << 20;

    /** The heaviest valid item weighs 80 MB: a list of 400,000 empty strings. */
    private static final long MAX_ITEM_REQUEST_WEIGHT = 96 << 20;

    private static final long MAX_TABLE_REQUEST_WEIGHT = 4 << 20;

    /** Once a batch is this heavy, its further items stay in the body, and are read again when they are needed. */
    private static final long MAX_KEPT_WEIGHT = 8 << 20;

    /** The memory of a value with all that is made of it, without its text. */
    private static final int VALUE_WEIGHT = 96;

    /** Attributes and entries of parameters also become entries of maps, paths and actions. */
    private static final int MEMBER_WEIGHT = 400;

    /**
     * Each level of an item takes two of JSON. This is three times what an item may have, so that the item's own check
     * can report a mistake.
     */
    private static final int MAX_DEPTH = 6 * Item.MAX_DEPTH;

    private static final int DEPTH_OF_PUT_REQUEST = 4;
    private static final List<String> LISTS_OF_VALUES = List.of("L", "SS", "NS", "BS");
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private final String operation;
    private final Bytes body;
    private final JsonParser parser;
    private final LongConsumer memory;
    private final long maxWeight;
    private long weight;

    private RequestJson(String operation, Bytes body, JsonParser parser, LongConsumer memory) {
        this.operation = operation;
        this.body = body;
        this.parser = parser;
        this.memory = memory;
        this.maxWeight = isAboutItems(operation) ? MAX_ITEM_REQUEST_WEIGHT : MAX_TABLE_REQUEST_WEIGHT;
    }

    /**
     * Returns the request, which nobody may change.
     *
     * @param memory is told of all further bytes that the request needs; it may throw
     * @throws Refusal if the body is too large for the operation, or not a JSON object
     */
    public static JsonNode parse(String operation, Bytes body, LongConsumer memory) {
        int maxBytes = operation.equals("BatchWriteItem")
                ? MAX_BYTES
                : isAboutItems(operation) ? MAX_ITEM_REQUEST_BYTES : MAX_TABLE_REQUEST_BYTES;
        if (body.size() > maxBytes) {
            throw tooLarge(operation, "it has " + body.size() + " bytes; at most " + maxBytes + " are allowed");
        }
        // The texts, and their bytes when they are stored.
        memory.accept(2L * body.size());
        try (JsonParser parser = StoredItems.parser(body, 0)) {
            if (parser.nextToken() == JsonToken.START_OBJECT) {
                return new RequestJson(operation, body, parser, memory).value("", 0);
            }
        } catch (IOException | NumberFormatException e) {
            throw notAnObject();
        }
        throw notAnObject();
    }

    private static boolean isAboutItems(String operation) {
        return operation.contains("Item")
                || operation.contains("Execute")
                || operation.equals("Query")
                || operation.equals("Scan");
    }

    private static Refusal notAnObject() {
        return new Refusal(Refusal.Kind.SERIALIZATION, "The body is not a JSON object.");
    }

    private static Refusal tooLarge(String operation, String why) {
        boolean isWrite = List.of("PutItem", "UpdateItem", "BatchWriteItem").contains(operation);
        return Refusal.invalid((isWrite ? "Item size has exceeded the maximum allowed size. " : "")
                + "The request is too large for " + operation + ": " + why);
    }

    private void weigh(int more) {
        weight += more;
        if (weight > maxWeight) {
            throw tooLarge(operation, "it has too many values");
        }
        memory.accept(more);
    }

    /** @param name of the field that has the value at which the parser stands; empty if there is none */
    private JsonNode value(String name, int depth) throws IOException {
        if (depth > MAX_DEPTH) {
            throw Item.tooDeep();
        }
        weigh(VALUE_WEIGHT);
        return switch (parser.currentToken()) {
            case START_OBJECT -> new ObjectNode(NODES, fields(name, depth));
            case START_ARRAY -> {
                ArrayNode elements = NODES.arrayNode(1);
                int each = LISTS_OF_VALUES.contains(name) ? 0 : MEMBER_WEIGHT;
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    weigh(each);
                    elements.add(value("", depth + 1));
                }
                yield elements;
            }
            case VALUE_STRING -> NODES.textNode(parser.getText());
            case VALUE_NUMBER_INT -> NODES.numberNode(parser.getBigIntegerValue());
            case VALUE_NUMBER_FLOAT -> NODES.numberNode(parser.getDecimalValue());
            case VALUE_TRUE, VALUE_FALSE -> NODES.booleanNode(parser.getBooleanValue());
            default -> NODES.nullNode();
        };
    }

    private Map<String, JsonNode> fields(String name, int depth) throws IOException {
        Map<String, JsonNode> fields = Map.of();
        for (String field = parser.nextFieldName(); field != null; field = parser.nextFieldName()) {
            parser.nextToken();
            boolean isOfBatch = depth == DEPTH_OF_PUT_REQUEST && name.equals("PutRequest") && field.equals("Item");
            JsonNode value = isOfBatch ? itemOfBatch(depth + 1) : value(field, depth + 1);
            // Most objects are a type with its value, for which a map of one entry takes a fifth of the memory.
            if (fields.isEmpty() && Value.Type.named(field) != null && !name.equals("M")) {
                fields = Map.of(field, value);
            } else {
                weigh(MEMBER_WEIGHT);
                fields = fields instanceof LinkedHashMap ? fields : new LinkedHashMap<>(fields);
                fields.put(field, value);
            }
        }
        return fields;
    }

    private JsonNode itemOfBatch(int depth) throws IOException {
        long before = weight;
        // There are no offsets of bytes unless the body is in UTF-8.
        int from = (int) parser.currentTokenLocation().getByteOffset();
        JsonNode item = value("", depth);
        if (weight <= MAX_KEPT_WEIGHT || !item.isObject() || from < 0 || !operation.equals("BatchWriteItem")) {
            return item;
        }
        weight = before + VALUE_WEIGHT;
        return new ObjectNode(NODES, new UnreadItem(body, from));
    }

    /** The attributes of an item that is known to be valid JSON. Each look at them reads them again. */
    private static final class UnreadItem extends AbstractMap<String, JsonNode> {
        private final Bytes body;
        private final int from;

        UnreadItem(Bytes body, int from) {
            this.body = body;
            this.from = from;
        }

        @Override
        public Set<Entry<String, JsonNode>> entrySet() {
            try (JsonParser parser = StoredItems.parser(body, from)) {
                parser.nextToken();
                return new RequestJson("PutItem", body, parser, counted -> {})
                        .fields("", 0)
                        .entrySet();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}

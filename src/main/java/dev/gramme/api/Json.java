package dev.gramme.api;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.cfg.CoercionAction;
import com.fasterxml.jackson.databind.cfg.CoercionInputShape;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.type.LogicalType;
import dev.gramme.model.json.ClientJsonFactory;
import dev.gramme.model.json.LoneSurrogates;
import java.io.IOException;
import java.io.OutputStream;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;

/** The JSON mapper for the records of this package, shared by the server and the command line. */
public final class Json {
    private static final JsonSetter.Value EMPTY_IF_ABSENT = JsonSetter.Value.forValueNulls(Nulls.AS_EMPTY);

    /**
     * Converts no value to another type: neither {@code "7"} nor {@code 7.5} is a whole number, and 7 is no text. Texts
     * may be of any length.
     */
    private static final ObjectMapper MAPPER = JsonMapper.builder(new ClientJsonFactory(new JsonFactoryBuilder()
                    .streamReadConstraints(StreamReadConstraints.builder()
                            .maxStringLength(Integer.MAX_VALUE)
                            .build())))
            .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
            .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT, DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
            .withConfigOverride(List.class, list -> list.setSetterInfo(EMPTY_IF_ABSENT))
            .withConfigOverride(Map.class, map -> map.setSetterInfo(EMPTY_IF_ABSENT))
            .withCoercionConfig(LogicalType.Textual, textual -> {
                textual.setCoercion(CoercionInputShape.Integer, CoercionAction.Fail);
                textual.setCoercion(CoercionInputShape.Float, CoercionAction.Fail);
                textual.setCoercion(CoercionInputShape.Boolean, CoercionAction.Fail);
            })
            .build();

    private Json() {}

    public static byte[] write(Object answer) {
        try {
            return MAPPER.writeValueAsBytes(answer);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException("can't write " + answer + " as JSON", e);
        }
    }

    /** Writes piece by piece, and closes {@code out}. */
    public static void write(Object answer, OutputStream out) {
        try {
            MAPPER.writeValue(out, answer);
        } catch (IOException e) {
            throw new IllegalArgumentException("can't write " + answer + " as JSON", e);
        }
    }

    /** Writes several lines, for people. */
    public static String pretty(Object answer) {
        return tree(answer).toPrettyString();
    }

    public static JsonNode tree(Object answer) {
        return MAPPER.valueToTree(answer);
    }

    /** Returns the fields of a record's JSON, as a new map of plain Java values. */
    public static Map<String, Object> fields(Record record) {
        return MAPPER.convertValue(
                record, MAPPER.getTypeFactory().constructMapType(Map.class, String.class, Object.class));
    }

    /**
     * Builds a record from the fields of its JSON.
     *
     * @throws IllegalArgumentException if the record lacks one of them, or has another type for it
     */
    public static <T extends Record> T fromFields(Map<String, ?> fields, Class<T> type) {
        try {
            return readStrictly(tree(fields), type);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException("can't read " + fields + " as a " + type.getSimpleName(), e);
        }
    }

    /** @throws IOException if this is not JSON */
    public static JsonNode tree(byte[] json) throws IOException {
        return MAPPER.readTree(json);
    }

    /**
     * Reads a record, and ignores fields that it does not have.
     *
     * @throws IOException if this is not JSON, or not that of such a record
     */
    public static <T> T read(byte[] json, Class<T> type) throws IOException {
        return MAPPER.readValue(json, type);
    }

    /** Loads what {@link #read(byte[], Class)} needs for such a record. */
    public static void prepareToRead(Class<?> type) {
        MAPPER.readerFor(type);
    }

    /** Returns a parser for a part of the bytes, for JSON that may be too large to be read as a whole. */
    public static JsonParser parser(byte[] json, int from, int length) throws IOException {
        return MAPPER.createParser(json, from, length);
    }

    /** Reads the value at which a parser stands as compact JSON. Fractions keep all their digits. */
    public static String compact(JsonParser parser) throws IOException {
        StringWriter text = new StringWriter();
        try (JsonGenerator out = MAPPER.createGenerator(text)) {
            int depth = 0;
            do {
                JsonToken token = parser.currentToken();
                depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
                out.copyCurrentEventExact(parser);
            } while (depth > 0 && parser.nextToken() != null);
        }
        return LoneSurrogates.escaped(text.toString());
    }

    /**
     * Reads an object as a map, or an array as a list, from a part of the bytes. Fractions keep all their digits.
     *
     * @throws IOException if this is anything else
     */
    public static <T> T read(byte[] json, int from, int length, Class<T> type) throws IOException {
        return MAPPER.readerFor(type)
                .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS, DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
                .readValue(json, from, length);
    }

    /**
     * As {@link #read(byte[], Class)}, but refuses fields that the record does not have.
     *
     * @throws JsonProcessingException if this is not the JSON of such a record
     */
    public static <T> T readStrictly(JsonNode json, Class<T> type) throws JsonProcessingException {
        return MAPPER.readerFor(type)
                .with(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .treeToValue(json, type);
    }
}

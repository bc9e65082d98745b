package dev.gramme.client.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.client.transport.Answer;
import dev.gramme.client.transport.Request;
import dev.gramme.client.values.ValueMapper;
import java.io.IOException;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A JSON tree in which each value remembers its exact text, so that a {@link Rewrite} can copy unchanged parts
 * verbatim. If the tree was {@linkplain #of written from} a Java object, its objects and arrays also know their
 * {@link #source}.
 *
 * <p>Numbers are never converted, so they are equal only if they have the same digits. The order of an object's fields
 * does not matter for equality.
 */
public final class JsonText {
    private static final Pattern LONE_SURROGATE = Pattern.compile("\\p{Cs}");

    private final String document;
    private final JsonToken token;
    private final @Nullable Object source;
    private final String scalar;
    private final Map<String, JsonText> fields;
    private final List<JsonText> elements;
    private final int start;
    private final int end;
    private final int hash;

    /** Reads the value at the parser's current token. */
    private JsonText(String document, JsonParser parser, Map<String, Object> sources) throws IOException {
        this.document = document;
        token = parser.currentToken();
        start = (int) parser.currentTokenLocation().getCharOffset();
        scalar = parser.getText();
        source = isScalar() || sources.isEmpty()
                ? null
                : sources.get(
                        parser.getParsingContext().getParent().pathAsPointer().toString());
        fields = isObject() ? new LinkedHashMap<>() : Map.of();
        elements = isArray() ? new ArrayList<>() : List.of();
        while (!isScalar() && !parser.nextToken().isStructEnd()) {
            if (isObject()) {
                String name = parser.currentName();
                parser.nextToken();
                fields.put(name, new JsonText(document, parser, sources));
            } else {
                elements.add(new JsonText(document, parser, sources));
            }
        }
        end = isScalar() && !isString()
                ? start + scalar.length()
                : (int) parser.currentLocation().getCharOffset();
        hash = Objects.hash(scalar, fields, elements);
    }

    public static JsonText parse(byte[] json) throws IOException {
        try {
            return parse(new String(json, StandardCharsets.UTF_8), Map.of());
        } catch (IOException notStandard) {
            // The mapper also takes byte order marks and UTF-16, and perhaps comments.
            JsonNode tree = Answer.JSON
                    .reader(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
                    .withFeatures(Stream.of(JsonReadFeature.values())
                            .map(JsonReadFeature::mappedFeature)
                            .toArray(JsonParser.Feature[]::new))
                    .readTree(json);
            return parse(tree.toString(), Map.of());
        }
    }

    /** Writes a value, and notes the {@link #source} of each object and array. */
    public static JsonText of(ValueMapper mapper, Object value, Type declared) throws IOException {
        Map<String, Object> sources = new HashMap<>();
        return parse(escapeLoneSurrogates(mapper.write(value, declared, sources)), sources);
    }

    private static JsonText parse(String json, Map<String, Object> sources) throws IOException {
        // The space keeps the parser from reaching the end inside a value, where its offsets are unreliable.
        try (JsonParser parser = Answer.JSON.createParser((json + ' ').toCharArray())) {
            if (parser.nextToken() == null) {
                throw new IOException("the value is empty");
            }
            return new JsonText(json, parser, sources);
        }
    }

    static String object(Map<String, String> fields) {
        StringJoiner json = new StringJoiner(",", "{", "}");
        fields.forEach((name, value) -> json.add('"'
                + escapeLoneSurrogates(
                        new String(JsonStringEncoder.getInstance().quoteAsString(name))) + "\":" + value));
        return json.toString();
    }

    /** JSON can hold them, but UTF-8 would turn them into question marks. */
    public static String escapeLoneSurrogates(String json) {
        if (!Request.hasLoneSurrogate(json)) {
            return json;
        }
        return LONE_SURROGATE
                .matcher(json)
                .replaceAll(lone -> "\\\\u" + Integer.toHexString(lone.group().charAt(0)));
    }

    static String array(List<String> elements) {
        return '[' + String.join(",", elements) + ']';
    }

    public boolean isObject() {
        return token == JsonToken.START_OBJECT;
    }

    boolean isArray() {
        return token == JsonToken.START_ARRAY;
    }

    public boolean isScalar() {
        return token.isScalarValue();
    }

    public boolean isString() {
        return token == JsonToken.VALUE_STRING;
    }

    public boolean isNumber() {
        return token.isNumeric();
    }

    /** Returns a string without its quotes and escapes, or the text of another scalar. */
    public String scalar() {
        return scalar;
    }

    public Map<String, JsonText> fields() {
        return fields;
    }

    public List<JsonText> elements() {
        return elements;
    }

    /** Returns the Java object that this was written from, if it is known. */
    @Nullable
    Object source() {
        return source;
    }

    public String text() {
        return document.substring(start, end);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof JsonText json
                && hash == json.hash
                && token == json.token
                && scalar.equals(json.scalar)
                && fields.equals(json.fields)
                && elements.equals(json.elements);
    }

    @Override
    public int hashCode() {
        return hash;
    }
}

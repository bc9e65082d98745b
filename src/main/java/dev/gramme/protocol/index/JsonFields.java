package dev.gramme.protocol.index;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.table.Item;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads the fields of a value that the indexes of its bucket name, in one go through the JSON. */
final class JsonFields {
    private static final JsonFactory JSON = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNameLength(Item.MAX_NAME_BYTES)
                    .build())
            .build();

    /** @param rest of the pointer, from where the parser stands */
    private record Wanted(String pointer, JsonPointer rest) {}

    private final JsonParser parser;
    private final Map<String, Field> found = new HashMap<>();

    private JsonFields(JsonParser parser) {
        this.parser = parser;
    }

    /** Returns the texts and numbers among the fields, by their pointers; none if the value is no JSON. */
    static Map<String, Field> of(Content content, List<Index> indexes) {
        if (content.tombstone() || !content.encoding().isEmpty()) {
            return Map.of();
        }
        List<Wanted> wanted = new ArrayList<>();
        for (Index index : indexes) {
            index.fields().forEach(pointer -> wanted.add(new Wanted(pointer, JsonPointer.compile(pointer))));
        }
        try (JsonParser parser = JSON.createParser(content.value().array())) {
            JsonFields fields = new JsonFields(parser);
            if (parser.nextToken() != null) {
                fields.read(wanted);
            }
            return parser.nextToken() == null ? fields.found : Map.of();
        } catch (IOException noJson) {
            return Map.of();
        }
    }

    /** Reads the value at which the parser stands. */
    private void read(List<Wanted> wanted) throws IOException {
        JsonToken token = parser.currentToken();
        if (wanted.isEmpty()) {
            parser.skipChildren();
        } else if (token == JsonToken.START_OBJECT) {
            for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
                String field = name;
                parser.nextToken();
                read(within(wanted, rest -> rest.matchProperty(field)));
            }
        } else if (token == JsonToken.START_ARRAY) {
            for (int i = 0; parser.nextToken() != JsonToken.END_ARRAY; i++) {
                int position = i;
                read(within(wanted, rest -> rest.matchElement(position)));
            }
        } else if (token != JsonToken.VALUE_NULL) {
            for (Wanted one : wanted) {
                if (one.rest.matches()) {
                    found.put(one.pointer, new Field(Bytes.utf8(parser.getText()), token.isNumeric()));
                }
            }
        }
    }

    /** @param step returns null for a pointer that leads elsewhere */
    private static List<Wanted> within(List<Wanted> wanted, Function<JsonPointer, @Nullable JsonPointer> step) {
        List<Wanted> deeper = new ArrayList<>(0);
        for (Wanted one : wanted) {
            JsonPointer rest = step.apply(one.rest);
            if (rest != null) {
                deeper.add(new Wanted(one.pointer, rest));
            }
        }
        return deeper;
    }
}

package dev.gramme.protocol.index;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.json.ClientJsonFactory;
import dev.gramme.model.table.Item;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Extracts the indexed fields from a JSON value. An index names its fields by JSON pointers (RFC 6901), such as {@code
 * /address/city}, in which the step {@link Index#EACH} stands for all elements of an array. The value is parsed once,
 * as a stream, for all indexes together, and subtrees into which no pointer leads are skipped.
 */
final class JsonFields {
    /**
     * DynamoDB allows longer names than Jackson does by default. Such an item would count as no JSON, and get no
     * entries.
     */
    private static final JsonFactory JSON = new ClientJsonFactory(new JsonFactoryBuilder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNameLength(Item.MAX_NAME_BYTES)
                    .build()));

    /**
     * A pointer that is being followed while the parser descends.
     *
     * @param pointer the whole pointer, under which a match is reported
     * @param rest of the pointer, from where the parser stands to its end or its next step {@link Index#EACH}
     * @param inElements the part behind that step; null if there is none
     */
    private record Wanted(
            String pointer, JsonPointer rest, @Nullable Wanted inElements) {
        static Wanted of(String pointer, int from) {
            int each = pointer.indexOf(Index.EACH, from);
            return new Wanted(
                    pointer,
                    JsonPointer.compile(pointer.substring(from, each < 0 ? pointer.length() : each)),
                    each < 0 ? null : of(pointer, each + Index.EACH.length()));
        }

        @Nullable
        Wanted inElement(int position) {
            return rest.matches() ? inElements : at(rest.matchElement(position));
        }

        @Nullable
        Wanted at(@Nullable JsonPointer deeper) {
            return deeper == null ? null : new Wanted(pointer, deeper, inElements);
        }
    }

    private final JsonParser parser;
    private final BiConsumer<String, Field> found;

    private JsonFields(JsonParser parser, BiConsumer<String, Field> found) {
        this.parser = parser;
        this.found = found;
    }

    /** Returns the texts and numbers among the fields, by their pointers; none if the value is no JSON. */
    static Map<String, Field> of(Content content, List<Index> indexes) {
        Map<String, Field> fields = new HashMap<>();
        return find(content, indexes, fields::put) ? fields : Map.of();
    }

    /**
     * Reports each text and number among the fields, with its pointer.
     *
     * @return false if the value turns out to be no JSON
     */
    static boolean find(Content content, List<Index> indexes, BiConsumer<String, Field> found) {
        // A value with a content encoding, such as gzip, is stored as the client sent it, and is not decoded here.
        if (content.tombstone() || !content.encoding().isEmpty()) {
            return false;
        }
        List<Wanted> wanted = new ArrayList<>();
        for (Index index : indexes) {
            for (String field : index.fields()) {
                Index.pointersOf(field).forEach(pointer -> wanted.add(Wanted.of(pointer, 0)));
            }
        }
        try (JsonParser parser = JSON.createParser(content.value().array())) {
            if (parser.nextToken() != null) {
                new JsonFields(parser, found).read(wanted);
            }
            // Anything after the first JSON value makes the whole text invalid.
            return parser.nextToken() == null;
        } catch (IOException noJson) {
            return false;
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
                read(within(wanted, one -> one.at(one.rest.matchProperty(field))));
            }
        } else if (token == JsonToken.START_ARRAY) {
            for (int i = 0; parser.nextToken() != JsonToken.END_ARRAY; i++) {
                int position = i;
                read(within(wanted, one -> one.inElement(position)));
            }
        } else if (token != JsonToken.VALUE_NULL) {
            for (Wanted one : wanted) {
                if (one.rest.matches() && one.inElements == null) {
                    found.accept(one.pointer, new Field(Bytes.utf8(parser.getText()), token.isNumeric()));
                }
            }
        }
    }

    /** @param step returns null for a pointer that leads elsewhere */
    private static List<Wanted> within(List<Wanted> wanted, Function<Wanted, @Nullable Wanted> step) {
        List<Wanted> deeper = new ArrayList<>(0);
        for (Wanted one : wanted) {
            Wanted rest = step.apply(one);
            if (rest != null) {
                deeper.add(rest);
            }
        }
        return deeper;
    }
}

package dev.gramme.model.document;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import dev.gramme.model.json.ClientJsonFactory;
import dev.gramme.model.json.LoneSurrogates;
import dev.gramme.model.version.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A cursor over a client's JSON, on top of Jackson's streaming parser. It flattens documents into {@linkplain Leaf
 * leaves} (single values or set elements, each with its path), and has the methods with which {@link ChangeParser}
 * reads changes. Invalid input ends in a {@link RefusedChangeException}.
 *
 * <p>An array of distinct strings has a leaf for each element. Any other array is a single leaf.
 */
public final class JsonReader {
    private static final JsonFactory JSON = new ClientJsonFactory(new JsonFactoryBuilder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .disable(StreamReadFeature.INCLUDE_SOURCE_IN_LOCATION));

    private final JsonParser parser;
    /** Of all paths so far. Each repeats the names of its parents, so they can be much longer than the JSON. */
    private long pathCharacters;

    private Consumer<Leaf> leafCheck = leaf -> {};

    private JsonReader(JsonParser parser) {
        this.parser = parser;
    }

    /** Reads something from a parser that stands at the first token. */
    interface Reading<T> {
        T read(JsonReader json) throws IOException;
    }

    /** @throws RefusedChangeException if the text is not exactly one JSON value */
    static <T> T read(Bytes text, Reading<T> reading) {
        try (JsonParser parser = JSON.createParser(text.array())) {
            if (parser.nextToken() == null) {
                throw new RefusedChangeException("the JSON is empty");
            }
            T read = reading.read(new JsonReader(parser));
            if (parser.nextToken() != null) {
                throw new RefusedChangeException("more text follows the JSON");
            }
            return read;
        } catch (JsonProcessingException e) {
            JsonLocation at = e.getLocation();
            // The parser's own limits on depth and length name no place.
            throw at == null
                    ? RefusedChangeException.tooLarge("the JSON is nested too deeply, or has too long a number or name")
                    : new RefusedChangeException("the text is not JSON: " + e.getOriginalMessage() + " at line "
                            + at.getLineNr() + ", column " + at.getColumnNr());
        } catch (IOException e) {
            // The parser takes some binary values for UTF-32, and then fails to decode them.
            throw new RefusedChangeException("the text is not JSON: it is not in UTF-8");
        }
    }

    /** Returns the leaves of a document. */
    public static List<Leaf> leaves(Bytes text) {
        return read(text, json -> json.leaves(""));
    }

    /** As {@link #leaves(Bytes)}, but {@code check} sees each leaf at once, and may end the reading by throwing. */
    public static List<Leaf> leaves(Bytes text, Consumer<Leaf> check) {
        return read(text, json -> {
            json.leafCheck = check;
            return json.leaves("");
        });
    }

    /** Returns the elements of a compact array, each as compact JSON. */
    public static List<String> elements(String array) {
        return read(Bytes.utf8(array), JsonReader::elements);
    }

    /**
     * Returns the value at a path within a compact array, as compact JSON; empty if there is none.
     *
     * @param path begins with {@code arrayPath}
     * @throws RefusedChangeException if a step into an array is not a position
     */
    public static String within(String array, String arrayPath, String path) {
        JsonPointer rest = JsonPointer.compile(Leaf.pointer(path.substring(arrayPath.length())));
        return read(Bytes.utf8(array), json -> json.find(rest, path));
    }

    /**
     * Reads the value at which the parser stands, and returns the piece of it that the pointer names. {@code rest} is
     * null if the pointer leads elsewhere.
     */
    private String find(@Nullable JsonPointer rest, String path) throws IOException {
        if (rest != null && rest.matches()) {
            return compact();
        }
        StringBuilder found = new StringBuilder(0);
        if (rest == null) {
            parser.skipChildren();
        } else if (token() == JsonToken.START_OBJECT) {
            forEachField(name -> found.append(find(rest.matchProperty(name), path)));
        } else if (token() == JsonToken.START_ARRAY) {
            if (!rest.mayMatchElement()) {
                throw new RefusedChangeException(
                        Leaf.pointer(path) + " leads into an array, and '" + rest.getMatchingProperty()
                                + "' is not a position in it: write a number, 0 for the first element");
            }
            for (int i = 0; parser.nextToken() != JsonToken.END_ARRAY; i++) {
                found.append(find(rest.matchElement(i), path));
            }
        }
        return found.toString();
    }

    JsonToken token() {
        return parser.currentToken();
    }

    /** Reads the fields of the object at which the parser stands. */
    void forEachField(FieldReading reading) throws IOException {
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            String name = Leaf.checkName(parser.currentName());
            parser.nextToken();
            reading.read(name);
        }
    }

    /** Returns the path of a field of an object. */
    String pathOf(String object, String name) {
        String path = DocumentLimits.checkPath(Leaf.within(object, name));
        pathCharacters += path.length();
        if (pathCharacters > DocumentLimits.MAX_STORED_BYTES) {
            throw RefusedChangeException.tooLarge(
                    "the paths of all fields have more than " + DocumentLimits.MAX_STORED_BYTES + " bytes together");
        }
        return path;
    }

    /** Reads the value of a field. */
    interface FieldReading {
        void read(String name) throws IOException;
    }

    /** Reads an object whose names are JSON Pointers. */
    void forEachPath(String operation, FieldReading reading) throws IOException {
        if (token() != JsonToken.START_OBJECT) {
            throw new RefusedChangeException(
                    "'" + operation + "' must be an object with the paths of fields, such as {\"/name\": ...}");
        }
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            String path = Leaf.path(parser.currentName());
            parser.nextToken();
            reading.read(path);
        }
    }

    /** Reads the elements of an array, or a single one. */
    List<String> oneOrMore() throws IOException {
        return token() == JsonToken.START_ARRAY ? elements() : List.of(compact());
    }

    /** Reads a string, or an array of strings. */
    List<String> texts() throws IOException {
        List<String> texts = new ArrayList<>();
        boolean isArray = token() == JsonToken.START_ARRAY;
        while (!isArray || parser.nextToken() != JsonToken.END_ARRAY) {
            if (token() != JsonToken.VALUE_STRING) {
                throw new RefusedChangeException(
                        "'remove' must be an array with the paths of fields, such as [\"/name\"]");
            }
            texts.add(parser.getText());
            if (!isArray) {
                break;
            }
        }
        return texts;
    }

    List<Leaf> leaves(String path) throws IOException {
        List<Leaf> leaves = new ArrayList<>();
        addLeaves(path, leaves);
        return leaves;
    }

    private void addLeaves(String path, List<Leaf> leaves) throws IOException {
        switch (parser.currentToken()) {
            case START_OBJECT -> {
                int before = leaves.size();
                forEachField(name -> addLeaves(pathOf(path, name), leaves));
                // An object follows from the paths of its fields, so only an empty one needs a leaf. The document
                // itself always gets one, Leaf.ROOT, so that it outlives the removal of its fields.
                if (path.isEmpty() || leaves.size() == before) {
                    add(leaves, Leaf.value(path, Leaf.EMPTY_OBJECT));
                }
            }
            case START_ARRAY -> {
                List<String> elements = elements();
                if (isSet(elements)) {
                    elements.forEach(element -> add(leaves, Leaf.element(path, element)));
                } else {
                    add(leaves, Leaf.value(path, '[' + String.join(",", elements) + ']'));
                }
            }
            default -> add(leaves, Leaf.value(path, compact()));
        }
    }

    private void add(List<Leaf> leaves, Leaf leaf) {
        leafCheck.accept(leaf);
        leaves.add(leaf);
    }

    private static boolean isSet(List<String> elements) {
        return !elements.isEmpty()
                && elements.stream().allMatch(element -> element.charAt(0) == '"')
                && new HashSet<>(elements).size() == elements.size();
    }

    /** Reads the array at which the parser stands. */
    List<String> elements() throws IOException {
        List<String> elements = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            elements.add(compact());
        }
        return elements;
    }

    /**
     * Reads the value at which the parser stands as compact JSON: without white space, and with the fields of each
     * object in the order of their names.
     */
    String compact() throws IOException {
        Object pieces = pieces();
        return pieces instanceof String whole
                ? whole
                : joined(pieces, new StringBuilder()).toString();
    }

    /**
     * Returns compact JSON as a text, or as a list of such pieces. Joining them at each level would copy a value once
     * for each array or object around it.
     */
    private Object pieces() throws IOException {
        if (token().isScalarValue()) {
            return token() == JsonToken.VALUE_STRING ? quoted(parser.getText()) : parser.getText();
        }
        boolean isObject = token() == JsonToken.START_OBJECT;
        List<Object> pieces = new ArrayList<>(List.of(isObject ? "{" : "["));
        if (isObject) {
            Map<String, Object> fields = new TreeMap<>();
            forEachField(name -> fields.put(name, pieces()));
            fields.forEach((name, value) ->
                    Collections.addAll(pieces, pieces.size() == 1 ? "" : ",", quoted(name), ":", value));
        } else {
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                Collections.addAll(pieces, pieces.size() == 1 ? "" : ",", pieces());
            }
        }
        pieces.add(isObject ? "}" : "]");
        return pieces;
    }

    private static String quoted(String text) {
        StringBuilder json = new StringBuilder();
        writeText(text, json);
        return json.toString();
    }

    private static StringBuilder joined(Object pieces, StringBuilder json) {
        if (!(pieces instanceof List<?> list)) {
            return json.append(pieces);
        }
        for (Object piece : list) {
            joined(piece, json);
        }
        return json;
    }

    /** Appends a string as JSON. */
    public static void writeText(String text, StringBuilder json) {
        json.append('"');
        int start = json.length();
        JsonStringEncoder.getInstance().quoteAsString(text, json);
        if (LoneSurrogates.occurIn(text)) {
            json.replace(start, json.length(), LoneSurrogates.escaped(json.substring(start)));
        }
        json.append('"');
    }
}

package dev.gramme.client.cache;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Array;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Writes one result as JSON with its classes. Strings, booleans, ints and null stand for themselves. Anything else is
 * an array of its parts, after an index into the list of types:
 *
 * <pre>{@code {"value":[0,[1,19]],"types":["container LIST","object shop.Price {taxPercent:int}"]}}</pre>
 */
final class EntryWriter {
    private static final int MAX_DEPTH = 200;
    /** More can't fit into a value. Objects that are shared are written each time, which could take forever. */
    private static final int MAX_PARTS = 1 << 20;

    private static final JsonFactory JSON = new JsonFactory();

    private final TrustedClasses classes;
    private final JsonGenerator out;
    private final Map<String, Integer> types = new LinkedHashMap<>();
    private int parts;

    private EntryWriter(TrustedClasses classes, JsonGenerator out) {
        this.classes = classes;
        this.out = out;
    }

    /** @throws IllegalArgumentException if the result can't be stored whole */
    static String write(@Nullable Object result, TrustedClasses classes) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator out = JSON.createGenerator(bytes)) {
            EntryWriter writer = new EntryWriter(classes, out);
            out.writeStartObject();
            out.writeFieldName("value");
            writer.write(result, 0);
            out.writeFieldName("types");
            out.writeArray(writer.types.keySet().toArray(String[]::new), 0, writer.types.size());
            out.writeEndObject();
        } catch (IOException | IllegalAccessException | LinkageError e) {
            throw new IllegalArgumentException(e.toString(), e);
        }
        return bytes.toString(StandardCharsets.UTF_8);
    }

    private void write(@Nullable Object value, int depth) throws IOException, IllegalAccessException {
        if (depth > MAX_DEPTH || ++parts > MAX_PARTS) {
            throw new IllegalArgumentException("it refers to itself, or is too large");
        }
        if (value == null || value instanceof String || value instanceof Boolean || value instanceof Integer) {
            out.writeObject(value);
            return;
        }
        Composite composite = takeApart(value);
        out.writeStartArray();
        out.writeNumber(types.computeIfAbsent(composite.type(), first -> types.size()));
        for (Object part : composite.parts()) {
            write(part, depth + 1);
        }
        out.writeEndArray();
    }

    private record Composite(String type, List<?> parts) {}

    private Composite takeApart(Object value) throws IllegalAccessException {
        Scalars.Scalar scalar = Scalars.of(value);
        if (scalar != null) {
            return new Composite(
                    "scalar " + scalar.type().getName(), List.of(scalar.format().apply(value)));
        }
        Container container = Container.of(value);
        if (container != null) {
            return new Composite(
                    "container " + container, container.parts(value).toList());
        }
        if (value instanceof Enum<?> constant) {
            return new Composite("enum " + trusted(constant.getDeclaringClass()), List.of(constant.name()));
        }
        Class<?> type = value.getClass();
        if (type.isArray()) {
            return new Composite(
                    "array " + trusted(type),
                    IntStream.range(0, Array.getLength(value))
                            .mapToObj(i -> Array.get(value, i))
                            .toList());
        }
        Shape shape = Shape.of(type);
        String constant = shape.constantName(value);
        return constant != null
                ? new Composite("constant " + trusted(type), List.of(constant))
                : new Composite("object " + trusted(type) + ' ' + shape.signature(), shape.parts(value));
    }

    private String trusted(Class<?> type) {
        classes.trust(type);
        return type.getName();
    }
}

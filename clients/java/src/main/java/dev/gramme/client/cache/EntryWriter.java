package dev.gramme.client.cache;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import dev.gramme.client.values.Fields;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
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
    private final Function<Class<?>, List<Field>> secretFields;
    private final List<Comparator<?>> comparators = new ArrayList<>();
    /** The depth of each object that is being written, so that a child can refer back to it. */
    private final Map<Object, Integer> ancestors = new IdentityHashMap<>();

    private boolean hasSecrets;
    private int parts;

    private EntryWriter(TrustedClasses classes, Function<Class<?>, List<Field>> secretFields, JsonGenerator out) {
        this.secretFields = secretFields;
        this.classes = classes;
        this.out = out;
    }

    /** @throws IllegalArgumentException if the result can't be stored whole */
    static Entry write(@Nullable Object result, TrustedClasses classes, Function<Class<?>, List<Field>> secretFields) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator out = JSON.createGenerator(bytes)) {
            EntryWriter writer = new EntryWriter(classes, secretFields, out);
            out.writeStartObject();
            out.writeFieldName("value");
            writer.write(result, 0);
            out.writeFieldName("types");
            out.writeArray(writer.types.keySet().toArray(String[]::new), 0, writer.types.size());
            out.writeEndObject();
            out.flush();
            return new Entry(bytes.toString(StandardCharsets.UTF_8), writer.comparators, writer.hasSecrets);
        } catch (IOException | IllegalAccessException | LinkageError e) {
            throw new IllegalArgumentException(e.toString(), e);
        }
    }

    private void write(@Nullable Object value, int depth) throws IOException, IllegalAccessException {
        if (depth > MAX_DEPTH || ++parts > MAX_PARTS) {
            throw new IllegalArgumentException("it refers to itself, or is too large");
        }
        if (value == null || value instanceof String || value instanceof Boolean || value instanceof Integer) {
            out.writeObject(value);
            return;
        }
        Integer ancestor = ancestors.get(value);
        Composite composite =
                ancestor == null ? takeApart(value) : new Composite("reference ancestor", List.of(ancestor));
        if (composite.type().startsWith("object ") && !value.getClass().isRecord()) {
            ancestors.put(value, depth);
        }
        out.writeStartArray();
        out.writeNumber(types.computeIfAbsent(composite.type(), first -> types.size()));
        for (Object part : composite.parts()) {
            write(part, depth + 1);
        }
        out.writeEndArray();
        if (ancestor == null) {
            ancestors.remove(value);
        }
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
        SortedContainer sorted = SortedContainer.of(value);
        if (sorted != null) {
            return new Composite("sorted " + sorted, SortedContainer.parts(value));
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
        if (value instanceof Comparator<?> code
                && (type.isSynthetic() || type.isAnonymousClass() || Fields.isOfJdk(type))) {
            comparators.add(code);
            return new Composite("comparator local", List.of(comparators.size() - 1));
        }
        return takeApart(value, type);
    }

    private Composite takeApart(Object value, Class<?> type) throws IllegalAccessException {
        Shape shape = Shape.of(type);
        String constant = shape.constantName(value);
        if (constant != null) {
            return new Composite("constant " + trusted(type), List.of(constant));
        }
        for (Field field : secretFields.apply(type)) {
            hasSecrets |=
                    !Objects.equals(Shape.zero(field), Fields.opened(field).get(value));
        }
        return new Composite("object " + trusted(type) + ' ' + shape.signature(), shape.parts(value));
    }

    private String trusted(Class<?> type) {
        classes.trust(type);
        return type.getName();
    }
}

package dev.gramme.client.cache;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import dev.gramme.client.values.Fields;
import java.io.IOException;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes the arguments of one call, so that different arguments never have the same exact form. An object counts by its
 * class and the fields that its {@code equals} depends on, or by all fields if it has no {@code equals}.
 */
final class KeyWriter {
    private static final int MAX_DEPTH = 100;
    private static final int MAX_PARTS = 1 << 20;
    private static final ObjectMapper JSON = new ObjectMapper()
            .registerModule(new JavaTimeModule())
            .enable(SerializationFeature.WRITE_DATES_WITH_ZONE_ID)
            .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS);

    /**
     * A written value.
     *
     * @param text resembles JSON, and must stay as released versions wrote it
     * @param exact also has the classes and details that the text lacks
     */
    record Form(String text, String exact) {
        Form(String both) {
            this(both, both);
        }
    }

    private final KeyReducer reducer = new KeyReducer();
    private int depth;
    private int parts;
    private boolean hasTransientState;

    /** Whether a transient field was written, which should not be readable in the cluster. */
    boolean hasTransientState() {
        return hasTransientState;
    }

    Form writeArguments(Object arguments) {
        try {
            return write(reducer.reduce(arguments, 1));
        } catch (IllegalAccessException | LinkageError | StackOverflowError e) {
            throw new IllegalArgumentException(e.toString(), e);
        }
    }

    static void checkSize(int depth, int parts) {
        if (depth > MAX_DEPTH || parts > MAX_PARTS) {
            throw new IllegalArgumentException("they refer to themselves, or are too large");
        }
    }

    private Form write(@Nullable Object value) {
        checkSize(++depth, ++parts);
        try {
            return value == null ? new Form("null") : writeValue(value);
        } catch (IOException | IllegalAccessException | LinkageError e) {
            throw new IllegalArgumentException(e.toString(), e);
        } finally {
            depth--;
        }
    }

    private Form writeValue(Object value) throws IOException, IllegalAccessException {
        if (value instanceof String || value instanceof Boolean || value instanceof Integer) {
            return new Form(json(value));
        }
        if (value instanceof Enum<?> constant) {
            return new Form(constant.getDeclaringClass().getName() + '.' + constant.name());
        }
        if (value instanceof Class || value instanceof char[] || value instanceof ByteBuffer) {
            return new Form(json(value), value.getClass().getName() + json(value));
        }
        if (value instanceof Member) {
            return new Form("member" + json(value.toString()));
        }
        Scalars.Scalar scalar = Scalars.of(value);
        if (scalar != null) {
            String exact = scalar.type().getName() + json(scalar.format().apply(value));
            String text = value instanceof Comparator || value instanceof BitSet ? exact : json(value);
            return new Form(text, exact + text);
        }
        if (value.getClass().isArray()) {
            return join(
                    "array",
                    "[",
                    "]",
                    IntStream.range(0, Array.getLength(value)).mapToObj(i -> write(Array.get(value, i))));
        }
        return Fields.isOfJdk(value.getClass()) || KeyReducer.equalsItsContents(value)
                ? writeContainer(value)
                : writeObject(value);
    }

    private Form writeContainer(Object value) {
        // The order of a set differs between processes.
        Comparator<Form> order = Comparator.comparing(Form::text).thenComparing(Form::exact);
        if (value instanceof Set<?> set) {
            return join("set", "[", "]", set.stream().map(this::write).sorted(order));
        }
        if (value instanceof Collection<?> all) {
            return join(
                    all instanceof List ? "list" : all.getClass().getName(),
                    "[",
                    "]",
                    all.stream().map(this::write));
        }
        if (value instanceof Map<?, ?> map) {
            return join(
                    "map",
                    "{",
                    "}",
                    map.entrySet().stream().map(this::writeEntry).sorted(order));
        }
        if (value instanceof Map.Entry<?, ?> entry) {
            return join("entry", "{", "}", Stream.of(writeEntry(entry)));
        }
        Container wrapper = Container.of(value);
        if (wrapper == null) {
            throw new IllegalArgumentException(
                    "they contain a " + value.getClass().getName() + ", whose state can't be read");
        }
        Form content = wrapper.parts(value).map(this::write).findFirst().orElse(new Form("null"));
        return new Form(content.text, wrapper + "(" + content.exact + ')');
    }

    private Form writeEntry(Map.Entry<?, ?> entry) {
        return pair(write(entry.getKey()), write(entry.getValue()));
    }

    private Form writeObject(Object value) throws IllegalAccessException {
        Shape shape = Shape.of(value.getClass());
        List<Field> fields = Fields.of(value.getClass());
        List<?> state = reducer.parts(value);
        Map<Field, Form> written = new LinkedHashMap<>();
        for (int i = 0; i < fields.size(); i++) {
            Field field = fields.get(i);
            boolean isTransient = Modifier.isTransient(field.getModifiers()) || field.isSynthetic();
            if (!isTransient || !Objects.equals(state.get(i), Shape.zero(field))) {
                hasTransientState |= isTransient;
                written.put(field, pair(write(field.getName()), write(state.get(i))));
            }
        }
        Form type = pair(write("@"), write(value.getClass().getName()));
        boolean isUnique = shape.differsFromItsCopy(value);
        String constant = isUnique || !shape.hasEquals() ? shape.constantName(value) : null;
        if (isUnique && constant == null) {
            throw new IllegalArgumentException(
                    "they contain a " + value.getClass().getName() + ", whose equals depends on more than its fields");
        }
        return join("object " + constant, "{", "}", Stream.concat(Stream.of(type), written.values().stream()));
    }

    private static Form pair(Form key, Form value) {
        return new Form(key.text + ':' + value.text, key.exact + ':' + value.exact);
    }

    private static Form join(String kind, String open, String close, Stream<Form> parts) {
        StringJoiner text = new StringJoiner(",", open, close);
        StringJoiner exact = new StringJoiner(",", kind + open, close);
        parts.forEachOrdered(part -> {
            text.add(part.text);
            exact.add(part.exact);
        });
        return new Form(text.toString(), exact.toString());
    }

    /** Jackson escapes lone surrogates only when it writes bytes. */
    private static String json(Object value) throws IOException {
        return new String(JSON.writeValueAsBytes(value), StandardCharsets.UTF_8);
    }
}

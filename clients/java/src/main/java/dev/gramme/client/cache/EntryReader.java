package dev.gramme.client.cache;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads what an {@link EntryWriter} has written. */
final class EntryReader {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final List<Builder> builders = new ArrayList<>();
    private final List<Comparator<?>> comparators;
    /** By their depth. Their fields are not set yet. */
    private final Map<Integer, Object> ancestors = new HashMap<>();

    private final List<Set<?>> keySets = new ArrayList<>();
    private boolean hasCycle;

    private interface Builder {
        Object build(List<?> parts) throws ReflectiveOperationException;

        /** Returns the builder for one value, before its parts are read. */
        default Builder begin(int depth) throws ReflectiveOperationException {
            return this;
        }
    }

    private EntryReader(List<Comparator<?>> comparators) {
        this.comparators = comparators;
    }

    /** @throws IllegalArgumentException if the entry is damaged, or its classes are unknown or have changed */
    static @Nullable Object read(Entry written, TrustedClasses classes) {
        try {
            JsonNode entry = JSON.readTree(written.json());
            EntryReader reader = new EntryReader(written.comparators());
            for (JsonNode type : entry.required("types")) {
                reader.builders.add(reader.builder(type.asText().split(" ", 3), classes));
            }
            Object value = reader.read(entry.required("value"), 0);
            if (reader.hasCycle
                    && !reader.keySets.stream().allMatch(keys -> keys.stream().allMatch(keys::contains))) {
                throw new IOException("the hash code of an element depends on an object that contains it");
            }
            return value;
        } catch (IOException | ReflectiveOperationException | RuntimeException | LinkageError e) {
            throw new IllegalArgumentException(e.toString(), e);
        }
    }

    private @Nullable Object read(JsonNode value, int depth) throws ReflectiveOperationException {
        if (value.isBoolean()) {
            return value.booleanValue();
        }
        if (!value.isArray()) {
            return value.isInt() ? value.numberValue() : value.textValue();
        }
        Builder builder = builders.get(value.required(0).asInt()).begin(depth);
        List<@Nullable Object> parts = new ArrayList<>();
        for (int i = 1; i < value.size(); i++) {
            parts.add(read(value.get(i), depth + 1));
        }
        Object built = builder.build(parts);
        if (hasCycle && (built instanceof Map<?, ?> map ? map.keySet() : built) instanceof Set<?> keys) {
            keySets.add(keys);
        }
        return built;
    }

    private Builder builder(String[] words, TrustedClasses classes) throws ClassNotFoundException {
        String name = words[1];
        return switch (words[0]) {
            case "scalar" ->
                parts -> Objects.requireNonNull(Scalars.named(name), name)
                        .parse()
                        .apply((String) parts.get(0));
            case "container" -> Container.valueOf(name)::build;
            case "sorted" -> SortedContainer.valueOf(name)::build;
            case "comparator" -> parts -> comparators.get((Integer) parts.get(0));
            case "reference" ->
                parts -> {
                    hasCycle = true;
                    return Objects.requireNonNull(ancestors.get((Integer) parts.get(0)));
                };
            case "enum" -> ofEnum(classes.load(name));
            case "array" -> ofArray(classes.load(name));
            case "constant" -> parts -> Shape.of(classes.load(name)).constant((String) parts.get(0));
            case "object" -> ofObject(classes.load(name), words[2]);
            default -> throw new ClassNotFoundException(name + " is of the unknown kind " + words[0]);
        };
    }

    private static Builder ofEnum(Class<?> type) {
        return parts -> Stream.of(type.getEnumConstants())
                .filter(constant -> ((Enum<?>) constant).name().equals(parts.get(0)))
                .findFirst()
                .orElseThrow();
    }

    private static Builder ofArray(Class<?> type) {
        return parts -> {
            Object array = Array.newInstance(type.getComponentType(), parts.size());
            for (int i = 0; i < parts.size(); i++) {
                Array.set(array, i, parts.get(i));
            }
            return array;
        };
    }

    private Builder ofObject(Class<?> type, String signature) throws ClassNotFoundException {
        if (!Shape.of(type).signature().equals(signature)) {
            throw new ClassNotFoundException("the fields of " + type.getName() + " have changed");
        }
        Shape shape = Shape.of(type);
        return new Builder() {
            @Override
            public Object build(List<?> parts) throws ReflectiveOperationException {
                return shape.buildRecord(parts);
            }

            @Override
            public Builder begin(int depth) throws ReflectiveOperationException {
                if (type.isRecord()) {
                    return this;
                }
                Object blank = shape.blank();
                ancestors.put(depth, blank);
                return parts -> shape.fill(blank, parts);
            }
        };
    }
}

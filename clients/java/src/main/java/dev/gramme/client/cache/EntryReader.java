package dev.gramme.client.cache;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads what an {@link EntryWriter} has written. */
final class EntryReader {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final List<Builder> builders = new ArrayList<>();

    private interface Builder {
        Object build(List<?> parts) throws ReflectiveOperationException;
    }

    private EntryReader() {}

    /** @throws IllegalArgumentException if the entry is damaged, or its classes are unknown or have changed */
    static @Nullable Object read(String json, TrustedClasses classes) {
        try {
            JsonNode entry = JSON.readTree(json);
            EntryReader reader = new EntryReader();
            for (JsonNode type : entry.required("types")) {
                reader.builders.add(builder(type.asText().split(" ", 3), classes));
            }
            return reader.read(entry.required("value"));
        } catch (IOException | ReflectiveOperationException | RuntimeException | LinkageError e) {
            throw new IllegalArgumentException(e.toString(), e);
        }
    }

    private @Nullable Object read(JsonNode value) throws ReflectiveOperationException {
        if (value.isBoolean()) {
            return value.booleanValue();
        }
        if (!value.isArray()) {
            return value.isInt() ? value.numberValue() : value.textValue();
        }
        List<@Nullable Object> parts = new ArrayList<>();
        for (int i = 1; i < value.size(); i++) {
            parts.add(read(value.get(i)));
        }
        return builders.get(value.required(0).asInt()).build(parts);
    }

    private static Builder builder(String[] words, TrustedClasses classes) throws ClassNotFoundException {
        String name = words[1];
        return switch (words[0]) {
            case "scalar" ->
                parts -> Objects.requireNonNull(Scalars.named(name), name)
                        .parse()
                        .apply((String) parts.get(0));
            case "container" -> Container.valueOf(name)::build;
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

    private static Builder ofObject(Class<?> type, String signature) throws ClassNotFoundException {
        if (!Shape.of(type).signature().equals(signature)) {
            throw new ClassNotFoundException("the fields of " + type.getName() + " have changed");
        }
        return Shape.of(type)::build;
    }
}

package dev.gramme.client.json;

import dev.gramme.client.values.ValueMapper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Tells a {@link Rewrite} how the application's mapper reads the parts of a value. Not thread-safe. */
public final class Mapping {
    private final ValueMapper mapper;
    private final Map<Class<?>, Map<String, String>> propertyNames = new HashMap<>();

    public Mapping(ValueMapper mapper) {
        this.mapper = mapper;
    }

    /** Returns the name under which a class writes the field that it reads under this name, which may be an alias. */
    String writtenName(Class<?> bean, String storedName) {
        return propertyNames.computeIfAbsent(bean, mapper::propertyNames).getOrDefault(storedName, storedName);
    }

    /** Returns what becomes of JSON that is read as a class and written again; empty if that is not possible. */
    Optional<JsonText> roundTrip(JsonText stored, Class<?> type) {
        try {
            Object read = mapper.read(stored.text().getBytes(StandardCharsets.UTF_8), type);
            return read == null ? Optional.empty() : Optional.of(JsonText.of(mapper, read, Object.class));
        } catch (IOException ofAnotherClass) {
            return Optional.empty();
        }
    }
}

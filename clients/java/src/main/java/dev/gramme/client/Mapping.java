package dev.gramme.client;

import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Tells a {@link Rewrite} how the application's mapper reads the parts of a value. Not thread-safe. */
final class Mapping {
    private final ObjectMapper mapper;
    private final Map<Class<?>, Map<String, String>> propertyNames = new HashMap<>();

    Mapping(ObjectMapper mapper) {
        this.mapper = mapper;
    }

    /** Returns the name under which a class writes the field that it reads under this name, which may be an alias. */
    String writtenName(Class<?> bean, String storedName) {
        return propertyNames.computeIfAbsent(bean, this::propertyNames).getOrDefault(storedName, storedName);
    }

    private Map<String, String> propertyNames(Class<?> bean) {
        DeserializationConfig config = mapper.getDeserializationConfig();
        Map<String, String> names = config.isEnabled(MapperFeature.ACCEPT_CASE_INSENSITIVE_PROPERTIES)
                ? new TreeMap<>(String.CASE_INSENSITIVE_ORDER)
                : new HashMap<>();
        for (BeanPropertyDefinition property :
                config.introspect(mapper.constructType(bean)).findProperties()) {
            names.put(property.getName(), property.getName());
            Optional.ofNullable(property.getPrimaryMember())
                    .map(config.getAnnotationIntrospector()::findPropertyAliases)
                    .orElse(List.of())
                    .forEach(alias -> names.putIfAbsent(alias.getSimpleName(), property.getName()));
        }
        return names;
    }

    /** Returns what becomes of JSON that is read as a class and written again; empty if that is not possible. */
    Optional<JsonText> roundTrip(JsonText stored, Class<?> type) {
        try {
            return Optional.of(JsonText.of(mapper.writer(), mapper.readValue(stored.text(), type)));
        } catch (IOException ofAnotherClass) {
            return Optional.empty();
        }
    }
}

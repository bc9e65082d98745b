package dev.gramme.client.values;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.ser.std.RawSerializer;
import com.fasterxml.jackson.datatype.jsr310.ser.ZonedDateTimeSerializer;
import java.io.IOException;
import java.io.StringWriter;
import java.lang.reflect.Type;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Adapts a mapper of Jackson 2. It works with a copy that keeps the offsets and zones of times. */
public final class Jackson2Mapper implements ValueMapper {
    private final ObjectMapper mapper;

    public Jackson2Mapper(ObjectMapper original) {
        mapper = adjusted(original);
    }

    /** It writes dates in ISO 8601, which indexes can sort, and still reads those that were written as numbers. */
    public static Jackson2Mapper withDefaults() {
        return new Jackson2Mapper(new ObjectMapper()
                .findAndRegisterModules()
                .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES));
    }

    private static ObjectMapper adjusted(ObjectMapper original) {
        ObjectMapper copy;
        try {
            copy = original.copy();
        } catch (IllegalStateException subclassWithoutCopy) {
            return original;
        }
        copy.disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
                .disable(SerializationFeature.WRITE_DATES_WITH_CONTEXT_TIME_ZONE);
        SimpleModule module = new SimpleModule("gramme").setSerializerModifier(new TreesOfJackson3());
        // A mapper caches its serializers, so the trial needs a copy of its own.
        if (Zones.areDroppedBy(copy.copy()::writeValueAsString)) {
            module.addSerializer(new ZonedDateTimeSerializer(DateTimeFormatter.ISO_ZONED_DATE_TIME));
        }
        return copy.registerModule(module);
    }

    @Override
    public @Nullable Object read(byte[] json, Type type) throws IOException {
        return mapper.readValue(json, mapper.constructType(type));
    }

    @Override
    public String write(Object value, Type declared, @Nullable Map<String, Object> sources) throws IOException {
        ObjectWriter writer = writer(value, mapper.constructType(declared));
        if (sources == null) {
            return writer.writeValueAsString(value);
        }
        StringWriter text = new StringWriter();
        try (SourceRecorder recorder = new SourceRecorder(writer.createGenerator(text), sources)) {
            writer.writeValue(recorder, value);
        }
        return text.toString();
    }

    /**
     * Only the declared type knows the elements of a {@code List<Payment>}, and so their type ids. Only the value's own
     * class knows the fields of a subclass.
     */
    private ObjectWriter writer(Object value, JavaType type) {
        if (type.isContainerType() || type.isReferenceType()) {
            return mapper.writer().forType(type);
        }
        return type.hasGenericTypes()
                ? mapper.writer()
                        .forType(mapper.getTypeFactory().constructSpecializedType(type, value.getClass(), true))
                : mapper.writer();
    }

    @Override
    public String writeField(Type document, String pointer, @Nullable Object value) throws IOException {
        return mapper.writeValueAsString(new Operand(mapper.constructType(document), pointer, value));
    }

    @Override
    public Map<String, String> propertyNames(Class<?> bean) {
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

    @Override
    public @Nullable Class<?> mixIn(Class<?> bean) {
        return mapper.findMixInClassFor(bean);
    }

    /** Jackson 2 takes such a tree for a bean, and would write its getters instead of its content. */
    private static final class TreesOfJackson3 extends BeanSerializerModifier {
        private static final long serialVersionUID = 1;

        @Override
        public JsonSerializer<?> modifySerializer(
                SerializationConfig config, BeanDescription type, JsonSerializer<?> serializer) {
            return type.getBeanClass().getName().startsWith("tools.jackson.databind.node.")
                    ? new RawSerializer<>(Object.class)
                    : serializer;
        }
    }

    private static final class SourceRecorder extends JsonGeneratorDelegate {
        private final Map<String, Object> sources;

        SourceRecorder(JsonGenerator out, Map<String, Object> sources) {
            super(out, false);
            this.sources = sources;
        }

        @Override
        public void writeStartObject(Object source) throws IOException {
            super.writeStartObject(source);
            note(source);
        }

        @Override
        public void writeStartArray(Object source) throws IOException {
            super.writeStartArray(source);
            note(source);
        }

        @Override
        public void writeStartArray(Object source, int size) throws IOException {
            super.writeStartArray(source, size);
            note(source);
        }

        private void note(Object source) {
            sources.put(getOutputContext().getParent().pathAsPointer().toString(), source);
        }
    }
}

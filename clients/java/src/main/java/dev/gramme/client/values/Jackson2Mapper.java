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
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Adapts a mapper of Jackson 2 without changing it. It works with a copy that follows the original's settings, and that
 * keeps the offsets and zones of times unless the original has a time zone.
 */
public final class Jackson2Mapper implements ValueMapper {
    private final ObjectMapper original;
    private final boolean sortsTimes;
    private volatile @Nullable Copy latest;

    /** @param settings the parts of the original that Jackson replaces when it is configured */
    private record Copy(List<?> settings, ObjectMapper mapper) {}

    public Jackson2Mapper(ObjectMapper original) {
        this(original, false);
    }

    private Jackson2Mapper(ObjectMapper original, boolean sortsTimes) {
        this.original = original;
        this.sortsTimes = sortsTimes;
    }

    @Override
    public ValueMapper withSortableTimes() {
        return new Jackson2Mapper(original, true);
    }

    /** It writes dates in ISO 8601, which indexes can sort, and still reads those that were written as numbers. */
    public static Jackson2Mapper withDefaults() {
        return new Jackson2Mapper(new ObjectMapper()
                .findAndRegisterModules()
                .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES));
    }

    private ObjectMapper mapper() {
        List<?> settings = Arrays.asList(
                original.getSerializationConfig(),
                original.getSerializerFactory(),
                original.getSerializerProvider(),
                original.getDeserializationConfig(),
                original.getDeserializationContext(),
                original.getInjectableValues(),
                original.getFactory().getGeneratorFeatures(),
                original.getFactory().getParserFeatures());
        Copy copy = latest;
        if (copy == null || !copy.settings.equals(settings)) {
            copy = new Copy(settings, adjusted());
            latest = copy;
        }
        return copy.mapper;
    }

    private ObjectMapper adjusted() {
        ObjectMapper copy;
        try {
            copy = original.copy();
        } catch (IllegalStateException subclassWithoutCopy) {
            if (sortsTimes) {
                throw new IllegalStateException(
                        "sortable times need a mapper that implements copy()", subclassWithoutCopy);
            }
            return original;
        }
        // This shares what Jackson changes in place, such as mix-ins and subtypes.
        copy.setConfig(original.getSerializationConfig()).setConfig(original.getDeserializationConfig());
        SimpleModule module = new SimpleModule("gramme").setSerializerModifier(new TreesOfJackson3());
        if (sortsTimes) {
            copy.registerModule(new SimpleModule("gramme-times").setSerializerModifier(new SortableTimes()));
        }
        if (hasTimeZone()) {
            return copy.registerModule(module);
        }
        copy.disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE);
        // A mapper caches its serializers, so the trial needs a copy of its own.
        if (Zones.areDroppedBy(copy.copy()::writeValueAsString)) {
            module.addSerializer(new ZonedDateTimeSerializer(DateTimeFormatter.ISO_ZONED_DATE_TIME));
        }
        return copy.registerModule(module);
    }

    @Override
    public @Nullable Object read(byte[] json, Type type) throws IOException {
        return mapper().readValue(json, original.constructType(type));
    }

    @Override
    public String write(Object value, Type declared, @Nullable Map<String, Object> sources) throws IOException {
        ObjectWriter writer = writer(value, original.constructType(declared));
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
            return mapper().writer().forType(type);
        }
        return type.hasGenericTypes()
                ? mapper().writer()
                        .forType(original.getTypeFactory().constructSpecializedType(type, value.getClass(), true))
                : mapper().writer();
    }

    @Override
    public String writeField(Type document, String pointer, @Nullable Object value) throws IOException {
        return mapper().writeValueAsString(new Operand(original.constructType(document), pointer, value));
    }

    @Override
    public Map<String, String> propertyNames(Class<?> bean) {
        DeserializationConfig config = original.getDeserializationConfig();
        Map<String, String> names = config.isEnabled(MapperFeature.ACCEPT_CASE_INSENSITIVE_PROPERTIES)
                ? new TreeMap<>(String.CASE_INSENSITIVE_ORDER)
                : new HashMap<>();
        for (BeanPropertyDefinition property :
                config.introspect(original.constructType(bean)).findProperties()) {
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
        return original.findMixInClassFor(bean);
    }

    @Override
    public boolean convertsTimes() {
        return sortsTimes || hasTimeZone();
    }

    private boolean hasTimeZone() {
        SerializationConfig config = original.getSerializationConfig();
        return config.hasExplicitTimeZone()
                && config.isEnabled(SerializationFeature.WRITE_DATES_WITH_CONTEXT_TIME_ZONE);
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

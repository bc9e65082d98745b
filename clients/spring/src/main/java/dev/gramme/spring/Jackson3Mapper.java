package dev.gramme.spring;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.client.values.ValueMapper;
import dev.gramme.client.values.Zones;
import java.io.IOException;
import java.io.StringWriter;
import java.lang.reflect.Type;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.util.JsonGeneratorDelegate;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.ext.javatime.ser.ZonedDateTimeSerializer;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.introspect.ClassIntrospector;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.std.StdSerializer;

/** Adapts a mapper of Jackson 3. It works with a copy that keeps the offsets and zones of times. */
public final class Jackson3Mapper implements ValueMapper {
    private final JsonMapper mapper;
    private final boolean sortsTimes;

    private Jackson3Mapper(JsonMapper adjusted, SortableTimes times) {
        mapper = adjusted.rebuild()
                .addModule(new SimpleModule("gramme-times").setSerializerModifier(times))
                .build();
        sortsTimes = true;
    }

    public Jackson3Mapper(JsonMapper original) {
        // A patch may create a document with only some of its fields, and older values lack newer fields.
        JsonMapper copy = original.rebuild()
                .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
                .disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
                .disable(DateTimeFeature.WRITE_DATES_WITH_CONTEXT_TIME_ZONE)
                .build();
        SimpleModule module = new SimpleModule("gramme").addSerializer(new TreeOfJackson2());
        if (Zones.areDroppedBy(time -> checked(() -> copy.writeValueAsString(time)))) {
            module.addSerializer(new ZonedDateTimeSerializer(DateTimeFormatter.ISO_ZONED_DATE_TIME));
        }
        mapper = copy.rebuild().addModule(module).build();
        sortsTimes = false;
    }

    @Override
    public ValueMapper withSortableTimes() {
        return new Jackson3Mapper(mapper, new SortableTimes());
    }

    @Override
    public boolean convertsTimes() {
        return sortsTimes;
    }

    @Override
    public @Nullable Object read(byte[] json, Type type) throws IOException {
        return checked(() -> mapper.readValue(json, mapper.constructType(type)));
    }

    @Override
    public String write(Object value, Type declared, @Nullable Map<String, Object> sources) throws IOException {
        return checked(() -> {
            ObjectWriter writer = writer(value, mapper.constructType(declared));
            StringWriter text = new StringWriter();
            try (JsonGenerator out = writer.createGenerator(text)) {
                writer.writeValue(sources == null ? out : new SourceRecorder(out, sources), value);
            }
            return text.toString();
        });
    }

    /** Only the declared type knows the type ids of elements, and only the value's class the fields of a subclass. */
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
        return checked(() -> mapper.writeValueAsString(new Operand(mapper.constructType(document), pointer, value)));
    }

    @Override
    public Map<String, String> propertyNames(Class<?> bean) {
        DeserializationConfig config = mapper.deserializationConfig();
        ClassIntrospector classes = config.classIntrospectorInstance();
        JavaType type = mapper.constructType(bean);
        Map<String, String> names = config.isEnabled(MapperFeature.ACCEPT_CASE_INSENSITIVE_PROPERTIES)
                ? new TreeMap<>(String.CASE_INSENSITIVE_ORDER)
                : new HashMap<>();
        for (BeanPropertyDefinition property : classes.introspectForDeserialization(
                        type, classes.introspectClassAnnotations(type))
                .findProperties()) {
            names.put(property.getName(), property.getName());
            Optional.ofNullable(property.getPrimaryMember())
                    .map(member -> config.getAnnotationIntrospector().findPropertyAliases(config, member))
                    .orElse(List.of())
                    .forEach(alias -> names.putIfAbsent(alias.getSimpleName(), property.getName()));
        }
        return names;
    }

    @Override
    public @Nullable Class<?> mixIn(Class<?> bean) {
        return mapper.serializationConfig().findMixInClassFor(bean);
    }

    private static <T> T checked(Supplier<T> conversion) throws IOException {
        try {
            return conversion.get();
        } catch (JacksonException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Jackson 3 takes such a tree for a bean, and would write its getters instead of its content. */
    private static final class TreeOfJackson2 extends StdSerializer<JsonNode> {
        TreeOfJackson2() {
            super(JsonNode.class);
        }

        @Override
        public void serialize(JsonNode tree, JsonGenerator out, SerializationContext context) {
            out.writeRawValue(tree.toString());
        }
    }

    private static final class SourceRecorder extends JsonGeneratorDelegate {
        private final Map<String, Object> sources;

        SourceRecorder(JsonGenerator out, Map<String, Object> sources) {
            super(out, false);
            this.sources = sources;
        }

        @Override
        public JsonGenerator writeStartObject(Object source) {
            super.writeStartObject(source);
            return note(source);
        }

        @Override
        public JsonGenerator writeStartArray(Object source) {
            super.writeStartArray(source);
            return note(source);
        }

        @Override
        public JsonGenerator writeStartArray(Object source, int size) {
            super.writeStartArray(source, size);
            return note(source);
        }

        private JsonGenerator note(Object source) {
            sources.put(streamWriteContext().getParent().pathAsPointer().toString(), source);
            return this;
        }
    }
}

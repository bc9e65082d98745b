package dev.gramme.client.values;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializable;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.BeanSerializerFactory;
import com.fasterxml.jackson.databind.ser.PropertyWriter;
import com.fasterxml.jackson.databind.type.TypeFactory;
import com.fasterxml.jackson.databind.util.ClassUtil;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Serializes a value in a change or a query exactly as the mapper would write it inside the whole document. For
 * example, a date for a field with {@code @JsonFormat} must have that format, or it would not match the stored ones.
 *
 * <p>It follows the JSON Pointer through the document's class to find the field's declared type and annotations. If
 * there is no such field, the value's own class decides.
 */
final class Operand extends JsonSerializable.Base {

    private final JavaType document;
    private final String pointer;
    private final @Nullable Object value;

    Operand(JavaType document, String pointer, @Nullable Object value) {
        this.document = document;
        this.pointer = pointer;
        this.value = value;
    }

    @Override
    public void serialize(JsonGenerator out, SerializerProvider provider) throws IOException {
        Field field = new Field(document, null, null, null);
        String[] steps = pointer.split("/", -1);
        for (int i = 1; i < steps.length; i++) {
            field = field.child(steps[i].replace("~1", "/").replace("~0", "~"), provider);
        }
        field.write(value, out, provider);
    }

    @Override
    public void serializeWithType(JsonGenerator out, SerializerProvider provider, TypeSerializer ignored)
            throws IOException {
        serialize(out, provider);
    }

    /**
     * A place in a document.
     *
     * @param property the nearest property, whose format also applies to its elements
     * @param serializer null if it depends on the value's class
     * @param typeIds null unless the declaration asks for them
     */
    private record Field(
            JavaType type,
            @Nullable BeanPropertyWriter property,
            @Nullable JsonSerializer<Object> serializer,
            @Nullable TypeSerializer typeIds) {
        private static Field unknown() {
            return new Field(TypeFactory.unknownType(), null, null, null);
        }

        Field child(String name, SerializerProvider provider) throws JsonMappingException {
            if (type.isReferenceType()) {
                return content(provider).child(name, provider);
            }
            if (type.isContainerType()) {
                return content(provider);
            }
            for (JavaType candidate : typeAndSubtypes(provider)) {
                Iterator<PropertyWriter> properties =
                        provider.findValueSerializer(candidate).properties();
                while (properties.hasNext()) {
                    if (properties.next() instanceof BeanPropertyWriter found
                            && found.getName().equals(name)) {
                        return new Field(found.getType(), found, found.getSerializer(), found.getTypeSerializer());
                    }
                }
            }
            return unknown();
        }

        private List<JavaType> typeAndSubtypes(SerializerProvider provider) {
            var config = provider.getConfig();
            var annotated = config.introspectClassAnnotations(type).getClassInfo();
            List<JavaType> types = new ArrayList<>(List.of(type));
            for (NamedType subtype : config.getSubtypeResolver().collectAndResolveSubtypesByClass(config, annotated)) {
                if (type.isTypeOrSuperTypeOf(subtype.getType()) && !type.isJavaLangObject()) {
                    types.add(provider.constructType(subtype.getType()));
                }
            }
            return types;
        }

        private Field content(SerializerProvider provider) throws JsonMappingException {
            JavaType content = type.getContentType();
            if (content == null) {
                return unknown();
            }
            if (property == null || content.isContainerType()) {
                return new Field(content, property, null, provider.findTypeSerializer(content));
            }
            var member = property.getMember();
            Object named = provider.getAnnotationIntrospector().findContentSerializer(member);
            return new Field(
                    content,
                    property,
                    provider.serializerInstance(member, named),
                    BeanSerializerFactory.instance.findPropertyContentTypeSerializer(
                            type, provider.getConfig(), member));
        }

        void write(@Nullable Object value, JsonGenerator out, SerializerProvider provider) throws IOException {
            Class<?> declared = type.isPrimitive() ? ClassUtil.wrapperType(type.getRawClass()) : type.getRawClass();
            if (value == null) {
                out.writeNull();
            } else if (declared.isInstance(value) && !type.isJavaLangObject()) {
                writeAsDeclared(value, out, provider);
            } else if (type.isReferenceType()) {
                content(provider).write(value, out, provider);
            } else if (value instanceof Collection<?> elements) {
                Field content = content(provider);
                out.writeStartArray();
                for (Object element : elements) {
                    content.write(element, out, provider);
                }
                out.writeEndArray();
            } else if (value instanceof Map<?, ?> map) {
                out.writeStartObject();
                for (Map.Entry<?, ?> entry : map.entrySet()) {
                    provider.findKeySerializer(entry.getKey().getClass(), null)
                            .serialize(entry.getKey(), out, provider);
                    child(entry.getKey().toString(), provider).write(entry.getValue(), out, provider);
                }
                out.writeEndObject();
            } else if (typeIds != null && type.isJavaLangObject()) {
                writeAsDeclared(value, out, provider);
            } else {
                provider.defaultSerializeValue(value, out);
            }
        }

        private void writeAsDeclared(Object value, JsonGenerator out, SerializerProvider provider) throws IOException {
            JsonSerializer<Object> writer = serializer;
            if (writer == null) {
                JavaType actual = type.isPrimitive() ? type : provider.constructSpecializedType(type, value.getClass());
                if (type.isContainerType() && content(provider).typeIds != null) {
                    actual = actual.withContentTypeHandler(content(provider).typeIds);
                }
                writer = provider.findPrimaryPropertySerializer(actual, property);
            }
            if (typeIds == null) {
                writer.serialize(value, out, provider);
            } else {
                writer.serializeWithType(value, out, provider, typeIds);
            }
        }
    }
}

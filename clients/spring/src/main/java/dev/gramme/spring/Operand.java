package dev.gramme.spring;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.JacksonSerializable;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.jsontype.NamedType;
import tools.jackson.databind.jsontype.TypeSerializer;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.BeanSerializerFactory;
import tools.jackson.databind.ser.PropertyWriter;
import tools.jackson.databind.type.TypeFactory;
import tools.jackson.databind.util.ClassUtil;

/**
 * Serializes a value in a change or a query as the mapper would write it inside the whole document. The client has the
 * same class for Jackson 2, whose types have nothing in common with those of Jackson 3.
 */
final class Operand extends JacksonSerializable.Base {

    private final JavaType document;
    private final String pointer;
    private final @Nullable Object value;

    Operand(JavaType document, String pointer, @Nullable Object value) {
        this.document = document;
        this.pointer = pointer;
        this.value = value;
    }

    @Override
    public void serialize(JsonGenerator out, SerializationContext context) {
        Field field = new Field(document, null, null, null);
        String[] steps = pointer.split("/", -1);
        for (int i = 1; i < steps.length; i++) {
            field = field.child(steps[i].replace("~1", "/").replace("~0", "~"), context);
        }
        field.write(value, out, context);
    }

    @Override
    public void serializeWithType(JsonGenerator out, SerializationContext context, TypeSerializer ignored) {
        serialize(out, context);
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
            @Nullable ValueSerializer<Object> serializer,
            @Nullable TypeSerializer typeIds) {
        private static Field unknown() {
            return new Field(TypeFactory.unknownType(), null, null, null);
        }

        Field child(String name, SerializationContext context) {
            if (type.isReferenceType()) {
                return content(context).child(name, context);
            }
            if (type.isContainerType()) {
                return content(context);
            }
            for (JavaType candidate : typeAndSubtypes(context)) {
                Iterator<PropertyWriter> properties =
                        context.findValueSerializer(candidate).properties();
                while (properties.hasNext()) {
                    if (properties.next() instanceof BeanPropertyWriter found
                            && found.getName().equals(name)) {
                        return new Field(found.getType(), found, found.getSerializer(), found.getTypeSerializer());
                    }
                }
            }
            return unknown();
        }

        private List<JavaType> typeAndSubtypes(SerializationContext context) {
            var config = context.getConfig();
            var annotated = context.introspectClassAnnotations(type);
            List<JavaType> types = new ArrayList<>(List.of(type));
            for (NamedType subtype : config.getSubtypeResolver().collectAndResolveSubtypesByClass(config, annotated)) {
                if (type.isTypeOrSuperTypeOf(subtype.getType()) && !type.isJavaLangObject()) {
                    types.add(context.constructType(subtype.getType()));
                }
            }
            return types;
        }

        private Field content(SerializationContext context) {
            JavaType content = type.getContentType();
            if (content == null) {
                return unknown();
            }
            if (property == null || content.isContainerType()) {
                return new Field(content, property, null, context.findTypeSerializer(content));
            }
            var member = property.getMember();
            Object named = context.getAnnotationIntrospector().findContentSerializer(context.getConfig(), member);
            return new Field(
                    content,
                    property,
                    context.serializerInstance(member, named),
                    BeanSerializerFactory.instance.findPropertyContentTypeSerializer(context, type, member));
        }

        void write(@Nullable Object value, JsonGenerator out, SerializationContext context) {
            Class<?> declared = type.isPrimitive() ? ClassUtil.wrapperType(type.getRawClass()) : type.getRawClass();
            if (value == null) {
                out.writeNull();
            } else if (declared.isInstance(value) && !type.isJavaLangObject()) {
                writeAsDeclared(value, out, context);
            } else if (type.isReferenceType()) {
                content(context).write(value, out, context);
            } else if (value instanceof Collection<?> elements) {
                Field content = content(context);
                out.writeStartArray();
                for (Object element : elements) {
                    content.write(element, out, context);
                }
                out.writeEndArray();
            } else if (value instanceof Map<?, ?> map) {
                out.writeStartObject();
                for (Map.Entry<?, ?> entry : map.entrySet()) {
                    context.findKeySerializer(entry.getKey().getClass(), null).serialize(entry.getKey(), out, context);
                    child(entry.getKey().toString(), context).write(entry.getValue(), out, context);
                }
                out.writeEndObject();
            } else if (typeIds != null && type.isJavaLangObject()) {
                writeAsDeclared(value, out, context);
            } else {
                context.writeValue(out, value);
            }
        }

        private void writeAsDeclared(Object value, JsonGenerator out, SerializationContext context) {
            ValueSerializer<Object> writer = serializer;
            if (writer == null) {
                JavaType actual = type.isPrimitive() ? type : context.constructSpecializedType(type, value.getClass());
                if (type.isContainerType() && content(context).typeIds != null) {
                    actual = actual.withContentTypeHandler(content(context).typeIds);
                }
                writer = context.findPrimaryPropertySerializer(actual, property);
            }
            if (typeIds == null) {
                writer.serialize(value, out, context);
            } else {
                writer.serializeWithType(value, out, context, typeIds);
            }
        }
    }
}

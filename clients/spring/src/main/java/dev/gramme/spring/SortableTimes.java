package dev.gramme.spring;

import dev.gramme.client.values.Times;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.ser.std.StdScalarSerializer;

/** Makes Jackson 3 write {@linkplain Times#sortable sortable times}, except in fields with their own format. */
@SuppressWarnings("serial")
final class SortableTimes extends ValueSerializerModifier {
    @Override
    public ValueSerializer<?> modifySerializer(
            SerializationConfig config, BeanDescription.Supplier type, ValueSerializer<?> usual) {
        return Times.isTimeClass(type.getBeanClass()) ? new Serializer(type.getBeanClass(), usual) : usual;
    }

    private static final class Serializer extends StdScalarSerializer<Object> {
        private final ValueSerializer<?> usual;

        Serializer(Class<?> type, ValueSerializer<?> usual) {
            super(type, false);
            this.usual = usual;
        }

        @Override
        public ValueSerializer<?> createContextual(SerializationContext context, BeanProperty property) {
            return Times.isChosen(findFormatOverrides(context, property, handledType()))
                    ? context.handlePrimaryContextualization(usual, property)
                    : this;
        }

        @Override
        public void serialize(Object time, JsonGenerator out, SerializationContext context) {
            out.writeString(Times.sortable(time));
        }
    }
}

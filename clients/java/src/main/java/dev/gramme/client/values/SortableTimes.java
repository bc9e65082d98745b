package dev.gramme.client.values;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.ser.ContextualSerializer;
import com.fasterxml.jackson.databind.ser.std.StdScalarSerializer;
import java.io.IOException;

/** Makes Jackson 2 write {@linkplain Times#sortable sortable times}, except in fields with their own format. */
@SuppressWarnings("serial")
final class SortableTimes extends BeanSerializerModifier {
    @Override
    public JsonSerializer<?> modifySerializer(
            SerializationConfig config, BeanDescription type, JsonSerializer<?> usual) {
        return Times.isTimeClass(type.getBeanClass()) ? new Serializer(type.getBeanClass(), usual) : usual;
    }

    private static final class Serializer extends StdScalarSerializer<Object> implements ContextualSerializer {
        private final JsonSerializer<?> usual;

        Serializer(Class<?> type, JsonSerializer<?> usual) {
            super(type, false);
            this.usual = usual;
        }

        @Override
        public JsonSerializer<?> createContextual(SerializerProvider provider, BeanProperty property)
                throws JsonMappingException {
            return Times.isChosen(findFormatOverrides(provider, property, handledType()))
                    ? provider.handlePrimaryContextualization(usual, property)
                    : this;
        }

        @Override
        public void serialize(Object time, JsonGenerator out, SerializerProvider provider) throws IOException {
            out.writeString(Times.sortable(time));
        }
    }
}

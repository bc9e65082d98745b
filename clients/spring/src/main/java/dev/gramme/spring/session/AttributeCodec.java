package dev.gramme.spring.session;

import java.io.IOException;
import java.util.Base64;
import org.springframework.core.serializer.Deserializer;
import org.springframework.core.serializer.Serializer;

/** Converts the attributes of sessions. Declare a bean of this class to replace Java's serialization. */
public final class AttributeCodec {
    private final Serializer<Object> serializer;
    private final Deserializer<Object> deserializer;

    public AttributeCodec(Serializer<Object> serializer, Deserializer<Object> deserializer) {
        this.serializer = serializer;
        this.deserializer = deserializer;
    }

    String encode(String name, Object value) {
        try {
            return Base64.getEncoder().encodeToString(serializer.serializeToByteArray(value));
        } catch (IOException | IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "The session attribute " + name + " can't be stored. Make it Serializable: " + e, e);
        }
    }

    Object decode(String text) throws IOException {
        return deserializer.deserializeFromByteArray(Base64.getDecoder().decode(text));
    }
}

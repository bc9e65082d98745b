package dev.gramme.client.values;

import java.io.IOException;
import java.lang.reflect.Type;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A JSON library, as the client needs it for values. Implementations must be thread-safe. */
public interface ValueMapper {
    @Nullable
    Object read(byte[] json, Type type) throws IOException;

    /**
     * Returns the JSON of a value.
     *
     * @param sources if present, receives the Java object behind each JSON object and array, by its JSON Pointer
     */
    String write(Object value, Type declared, @Nullable Map<String, Object> sources) throws IOException;

    /** Returns the JSON that a value has at a JSON Pointer in a document. The step {@code ~*} is any element. */
    String writeField(Type document, String pointer, @Nullable Object value) throws IOException;

    /** Maps each name under which a class reads a property to the name under which it writes that property. */
    Map<String, String> propertyNames(Class<?> bean);

    /** Returns the class whose annotations the mapper adds to those of this class, if there is one. */
    @Nullable
    Class<?> mixIn(Class<?> bean);

    /** Whether all times are written in one zone, so that times of the same instant are the same value. */
    default boolean convertsTimes() {
        return false;
    }

    /** Returns a mapper that writes each time as {@link Times#sortable} does. */
    default ValueMapper withSortableTimes() {
        throw new UnsupportedOperationException(getClass().getName() + " must implement withSortableTimes");
    }
}

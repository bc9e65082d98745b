package dev.gramme.client;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Converts between the stored form and the type of a bucket. Values, the operands of changes and those of queries all
 * pass through here, so that a field is sought in the form in which it was written. Immutable.
 */
final class Codec<T> {
    private final String bucket;
    private final ObjectMapper mapper;
    private final JavaType type;
    private final @Nullable BinaryOperator<T> merge;

    Codec(String bucket, ObjectMapper mapper, JavaType type, @Nullable BinaryOperator<T> merge) {
        this.bucket = bucket;
        this.mapper = mapper;
        this.type = type;
        this.merge = merge;
    }

    /** It writes dates in ISO 8601, which indexes can sort, and still reads those that were written as numbers. */
    static ObjectMapper defaultMapper() {
        return new ObjectMapper()
                .findAndRegisterModules()
                .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
                .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
    }

    Codec<T> mergingWith(BinaryOperator<T> function) {
        return new Codec<>(bucket, mapper, type, function);
    }

    String bucket() {
        return bucket;
    }

    boolean isText() {
        return type.hasRawClass(String.class);
    }

    boolean isJson() {
        return !isText() && !type.hasRawClass(byte[].class);
    }

    Optional<T> value(String key, Siblings siblings) {
        return merged(distinct(key, siblings).stream()
                .flatMap(bytes -> decode(key, bytes).stream())
                .toList());
    }

    /** Returns the siblings without repeats, and throws if they need a merge function that is missing. */
    List<byte[]> distinct(String key, Siblings siblings) {
        List<byte[]> distinct = new ArrayList<>();
        for (JsonNode sibling : siblings.values()) {
            byte[] bytes = Answer.bytes(sibling);
            if (merge != null || distinct.stream().noneMatch(other -> areEqual(other, bytes))) {
                distinct.add(bytes);
            }
        }
        if (merge == null && distinct.size() > 1) {
            throw new IllegalStateException(
                    bucket + '/' + key + " has " + siblings.values().size() + " siblings. Give a merge"
                            + " function to mergingWith, or set the bucket's conflictPolicy to merge or last-write-wins");
        }
        return distinct;
    }

    private boolean areEqual(byte[] one, byte[] other) {
        return Arrays.equals(one, other) || (isJson() && parse(one).equals(parse(other)));
    }

    Optional<T> merged(List<T> values) {
        return merge == null ? values.stream().findFirst() : values.stream().reduce(merge);
    }

    /** Returns empty for the JSON {@code null}. */
    @SuppressWarnings("unchecked") // The class was checked.
    Optional<T> decode(String key, byte[] bytes) {
        if (!isJson()) {
            return Optional.of((T) (isText() ? new String(bytes, StandardCharsets.UTF_8) : bytes.clone()));
        }
        try {
            return Optional.ofNullable(mapper.readValue(bytes, type));
        } catch (IOException e) {
            throw new UncheckedIOException(bucket + '/' + key + " can't be read as " + type.toCanonical(), e);
        }
    }

    /** Adds a value and its content type to a put. */
    Operation write(Operation put, T value) {
        Objects.requireNonNull(value, "a value can't be null. To remove one, call delete");
        if (isJson()) {
            return put.with("text", json(writer(value), value)).with("contentType", "application/json");
        }
        return isText()
                ? put.with("text", value.toString()).with("contentType", "text/plain; charset=utf-8")
                : put.with("base64", Base64.getEncoder().encodeToString((byte[]) value));
    }

    /**
     * Only the declared type knows the elements of a {@code List<Payment>}, and so their type ids. Only the value's own
     * class knows the fields of a subclass.
     */
    private ObjectWriter writer(T value) {
        if (type.isContainerType() || type.isReferenceType()) {
            return mapper.writer().forType(type);
        }
        return type.hasGenericTypes()
                ? mapper.writer()
                        .forType(mapper.getTypeFactory().constructSpecializedType(type, value.getClass(), true))
                : mapper.writer();
    }

    String json(Change change) {
        return json(mapper.writer(), change.json((pointer, value) -> new Operand(type, pointer, value)));
    }

    /**
     * Returns a bound or the operand of a query as the text of a parameter.
     *
     * @param pointer the field that it is compared with; null for a key
     */
    String operand(@Nullable String pointer, Object value) {
        if (value instanceof String text) {
            return text;
        }
        String json = json(mapper.writer(), pointer == null ? value : new Operand(type, pointer, value));
        JsonText written = parse(json.getBytes(StandardCharsets.UTF_8));
        if (written.isScalar()) {
            return written.scalar();
        }
        Calls.warn("The mapper writes a " + value.getClass().getName()
                + " as an array or object, which no index takes, so" + " the query of " + bucket
                + " uses its toString(). For dates, disable WRITE_DATES_AS_TIMESTAMPS");
        return value.toString();
    }

    private String json(ObjectWriter writer, Object value) {
        try {
            return writer.writeValueAsString(value);
        } catch (IOException e) {
            throw unwritable(e);
        }
    }

    /** Returns the JSON of a value, in which each object and array knows the Java object that it stands for. */
    JsonText trace(T value) {
        try {
            return JsonText.of(writer(value), value);
        } catch (IOException e) {
            throw unwritable(e);
        }
    }

    private UncheckedIOException unwritable(IOException e) {
        return new UncheckedIOException("the value for " + bucket + " can't be written as JSON: " + e.getMessage(), e);
    }

    JsonText parse(byte[] json) {
        try {
            return JsonText.parse(mapper, json);
        } catch (IOException e) {
            throw new UncheckedIOException("a value in " + bucket + " is not JSON", e);
        }
    }

    Mapping mapping() {
        return new Mapping(mapper);
    }
}

package dev.gramme.client.cache;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.BeanSerializer;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Turns the arguments of a cached method into a key that is the same in every process. Different arguments must never
 * share a key, so this writes the class and all fields of an object, whatever its {@code toString} or its Jackson
 * annotations leave out. Numbers, dates and collections count by their contents, so {@code 1} and {@code 1L} are alike.
 */
public final class CacheKeys {
    private static final int MAX_PLAIN_BYTES = 512;
    /** Marks a string. No JSON begins with it. */
    private static final String STRING = ":";

    private final String prefix;
    private final ObjectMapper mapper = JsonMapper.builder()
            .disable(MapperFeature.USE_ANNOTATIONS)
            .enable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY)
            .enable(SerializationFeature.WRITE_DATES_WITH_ZONE_ID)
            .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
            .visibility(PropertyAccessor.ALL, JsonAutoDetect.Visibility.NONE)
            .visibility(PropertyAccessor.FIELD, JsonAutoDetect.Visibility.ANY)
            .addModules(new JavaTimeModule(), new Jdk8Module())
            .addModule(new SimpleModule()
                    .addSerializer(Set.class, new SortedElements())
                    .addSerializer(Map.class, new SortedEntries())
                    .addSerializer(Enum.class, new QualifiedConstant())
                    .setSerializerModifier(new WithClassName()))
            .build();

    public CacheKeys(String cache) {
        prefix = URLEncoder.encode(cache, StandardCharsets.UTF_8) + ':';
    }

    /** The start of all keys of this cache, and of no other cache. */
    String prefix() {
        return prefix;
    }

    public String encode(Object key) {
        if (key == SharedCache.NO_ARGUMENTS) {
            return prefix;
        }
        if (key instanceof String text && isPlain(text)) {
            return prefix + STRING + text;
        }
        try {
            byte[] json = mapper.writeValueAsBytes(key);
            return prefix
                    + (json.length > MAX_PLAIN_BYTES ? '#' + digest(json) : new String(json, StandardCharsets.UTF_8));
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(
                    "The arguments can't be written as a cache key. Choose simple ones for the key,"
                            + " or use a key generator: " + e.getOriginalMessage(),
                    e);
        }
    }

    /** Returns the original of a key, if that was a short string. */
    Optional<String> decode(String key) {
        return key.startsWith(prefix + STRING)
                ? Optional.of(key.substring(prefix.length() + STRING.length()))
                : Optional.empty();
    }

    private static boolean isPlain(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length <= MAX_PLAIN_BYTES
                && StandardCharsets.UTF_8.newEncoder().canEncode(text);
    }

    private static String digest(byte[] bytes) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The order of a set differs between processes. */
    private final class SortedElements extends JsonSerializer<Object> {
        @Override
        public void serialize(Object set, JsonGenerator json, SerializerProvider provider) throws IOException {
            Set<String> elements = new TreeSet<>();
            for (Object element : (Set<?>) set) {
                elements.add(mapper.writeValueAsString(element));
            }
            json.writeRawValue('[' + String.join(",", elements) + ']');
        }
    }

    /** Jackson would write a map's keys with {@code toString}. */
    private final class SortedEntries extends JsonSerializer<Object> {
        @Override
        public void serialize(Object map, JsonGenerator json, SerializerProvider provider) throws IOException {
            Set<String> entries = new TreeSet<>();
            for (Map.Entry<?, ?> entry : ((Map<?, ?>) map).entrySet()) {
                entries.add(
                        mapper.writeValueAsString(entry.getKey()) + ':' + mapper.writeValueAsString(entry.getValue()));
            }
            json.writeRawValue('{' + String.join(",", entries) + '}');
        }
    }

    private static final class QualifiedConstant extends JsonSerializer<Object> {
        @Override
        public void serialize(Object value, JsonGenerator json, SerializerProvider provider) throws IOException {
            Enum<?> constant = (Enum<?>) value;
            json.writeRawValue(constant.getDeclaringClass().getName() + '.' + constant.name());
        }
    }

    private static final class WithClassName extends BeanSerializerModifier {
        private static final long serialVersionUID = 1;

        @Override
        public JsonSerializer<?> modifySerializer(
                SerializationConfig config, BeanDescription type, JsonSerializer<?> serializer) {
            if (!(serializer instanceof BeanSerializer fields)) {
                return serializer;
            }
            return new BeanSerializer(fields) {
                @Override
                protected void serializeFields(Object value, JsonGenerator json, SerializerProvider provider)
                        throws IOException {
                    json.writeStringField("@", value.getClass().getName());
                    super.serializeFields(value, json, provider);
                }
            };
        }
    }
}

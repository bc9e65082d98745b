package dev.gramme.client;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * The values of a bucket, or the records of one of its keys. Immutable and thread-safe. Calls block, retry by
 * themselves, and throw a {@link GrammeException} if they do not succeed.
 *
 * @param <T> stored as JSON, except that {@code String} is stored as text and {@code byte[]} as it is
 */
public final class Bucket<T> {
    private final Gramme gramme;
    private final Requests requests;
    private final String name;
    private final JavaType type;
    private final @Nullable BinaryOperator<T> merge;
    private final @Nullable Duration timeToLive;
    /** The key whose records these are; null for the bucket itself. */
    private final @Nullable String parent;

    Bucket(
            Gramme gramme,
            String name,
            JavaType type,
            @Nullable BinaryOperator<T> merge,
            @Nullable Duration timeToLive,
            @Nullable String parent) {
        this.gramme = gramme;
        this.requests = gramme.requests;
        this.name = name;
        this.type = type;
        this.merge = merge;
        this.timeToLive = timeToLive;
        this.parent = parent;
    }

    /** A value in a listing. {@code sort} is the sort key of a record, and empty for other values. */
    public record Entry<T>(String key, String sort, T value) {}

    /** Returns a view that merges siblings. The function must be commutative, associative and idempotent. */
    public Bucket<T> mergingWith(BinaryOperator<T> function) {
        return new Bucket<>(gramme, name, type, function, timeToLive, parent);
    }

    /** Returns a view whose writes expire after this time, in whole seconds. */
    public Bucket<T> expiringAfter(Duration time) {
        if (time.toSeconds() < 1 || time.getNano() != 0) {
            throw new IllegalArgumentException("a time to live must be whole seconds, and at least one, not " + time);
        }
        return new Bucket<>(gramme, name, type, merge, time, parent);
    }

    /** Returns a view of the records of a key. Its methods take sort keys. */
    public Bucket<T> records(String key) {
        return new Bucket<>(gramme, name, type, merge, timeToLive, key);
    }

    public Optional<T> get(String key) {
        return value(key, run(operation("get", key)));
    }

    /** Reads keys in batches. The result has those that have a value, in the given order. */
    public Map<String, T> getAll(Collection<String> keys) {
        Iterator<Answer> answers = requests.runAll(
                        keys.stream().map(key -> operation("get", key)).toList())
                .iterator();
        Map<String, T> found = new LinkedHashMap<>();
        keys.forEach(key -> value(key, answers.next()).ifPresent(value -> found.put(key, value)));
        return found;
    }

    /** Replaces the key's value. If the new value depends on the old one, use {@link #update} instead. */
    public void put(String key, T value) {
        run(replacement(key, value));
    }

    /** Does a {@link #put} for each entry, in batches. This is not atomic, and can be repeated if it fails. */
    public void putAll(Map<String, ? extends T> values) {
        requests.runAll(values.entrySet().stream()
                .map(e -> replacement(e.getKey(), e.getValue()))
                .toList());
    }

    /** Writes without the read that {@link #put} takes. In a bucket that keeps siblings, it adds one. */
    public void putBlind(String key, T value) {
        run(write(key, value));
    }

    /** Writes the value unless the key has one, and returns whether it did. Needs a strong bucket. */
    public boolean putIfAbsent(String key, T value) {
        return create(key, value).isPresent();
    }

    /** Acquires the key for a time, unless it has a value. Needs a strong bucket. */
    public Optional<Lease> lease(String key, T holder, Duration duration) {
        long askedNanos = System.nanoTime();
        return expiringAfter(duration)
                .create(key, holder)
                .map(etag -> new Lease(requests, path(key), etag, duration, askedNanos));
    }

    private Optional<String> create(String key, T value) {
        if (!gramme.isStrong(name)) {
            throw new IllegalStateException("the bucket " + name + " is not strong, so several clients could create "
                    + key + ". Set its consistency to strong");
        }
        try {
            return Optional.of(run(write(key, value).with("ifNoneMatch", "*"))
                    .fields()
                    .path("etag")
                    .asText());
        } catch (ConditionFailedException exists) {
            return Optional.empty();
        }
    }

    /**
     * Applies a function to the key's value, or to {@code initial} if there is none, and writes and returns the result.
     * A concurrent write is never lost: in a strong bucket the function runs again, and elsewhere the bucket's conflict
     * policy decides. So the function must have no side effects, and must not modify {@code initial}.
     */
    public T update(String key, T initial, UnaryOperator<T> function) {
        long beganNanos = System.nanoTime();
        for (int round = 0; ; round++) {
            Answer read = run(operation("get", key));
            T changed = function.apply(value(key, read).orElse(initial));
            JsonNode context = read.fields().get("context");
            Operation put = write(key, changed);
            try {
                run(context == null ? put.with("ifNoneMatch", "*") : put.with("context", context.asText()));
                return changed;
            } catch (ConditionFailedException overtaken) {
                if (System.nanoTime() - beganNanos > requests.timeoutNanos()) {
                    throw overtaken;
                }
                Requests.pause(
                        Attempts.backoffNanos(round, ThreadLocalRandom.current().nextDouble()) / 8);
            }
        }
    }

    /** Changes a document in a {@code merge} or strong bucket, and creates it if there is none. */
    public void patch(String key, Change change) {
        run(change("patch", key, change));
    }

    Operation change(String kind, String key, Change change) {
        return expiring(operation(kind, key)).with("text", json(change.json())).with("contentType", "application/json");
    }

    public void delete(String key) {
        run(operation("delete", key));
    }

    /** Restarts the value's time to live, that of this view or else the bucket's. Returns false if it has no value. */
    public boolean renew(String key) {
        String[] ttl = timeToLive == null ? new String[0] : new String[] {"Gramme-Ttl", "" + timeToLive.toSeconds()};
        return !requests.write("PATCH", path(key) + requests.quorum().replace('&', '?'), "", () -> false, ttl)
                .isAbsent();
    }

    /** Lists records in the order of their sort keys, or a bucket in no useful order. Pages are read as needed. */
    public Stream<Entry<T>> list(Range range) {
        return list(range, requests.quorum());
    }

    /** Returns the bucket's stream of changes. The bucket needs the property {@code changes}. */
    public Feed<T> changes() {
        if (parent != null) {
            throw new IllegalStateException(
                    "a change stream covers the whole bucket: call changes() on the bucket, not on a key's records");
        }
        return new Feed<>(requests, encode(name), this::merged, this::list);
    }

    private Stream<Entry<T>> list(Range range, String quorum) {
        String query = range.with("values", "true").query() + quorum;
        return StreamSupport.stream(new Pages(path() + (parent == null ? "?" : "/?") + query), false);
    }

    /** Lists the bucket's values whose first field in an index equals {@code value}, sorted by the second field. */
    public Stream<Entry<T>> query(String index, Object value, Range range) {
        if (parent != null) {
            throw new IllegalStateException(
                    "an index covers the whole bucket: call query() on the bucket, not on a key's records");
        }
        return list(range.with("index", index).with("equals", value.toString()));
    }

    /** Unlike {@code flatMap} over pages, this reads no page before its first entry is needed. */
    private final class Pages extends Spliterators.AbstractSpliterator<Entry<T>> {
        private Iterator<JsonNode> entries = Collections.emptyIterator();
        private String next;

        Pages(String first) {
            super(Long.MAX_VALUE, Spliterator.ORDERED);
            next = first;
        }

        @Override
        public boolean tryAdvance(Consumer<? super Entry<T>> action) {
            while (!entries.hasNext()) {
                if (next.isEmpty()) {
                    return false;
                }
                JsonNode page = requests.read(next).json();
                entries = page.required("keys").elements();
                next = page.path("next").asText("");
            }
            JsonNode entry = entries.next();
            String key = Answer.name(entry, "key");
            action.accept(new Entry<>(key, Answer.name(entry, "sort"), merged(key, entry.path("siblings"))));
            return true;
        }
    }

    private Answer run(Operation operation) {
        return requests.run(operation, () -> {
            try {
                return gramme.isStrong(name);
            } catch (GrammeException unknown) {
                return false;
            }
        });
    }

    Operation operation(String kind, String key) {
        ObjectNode fields = Answer.JSON.createObjectNode().put("op", kind).put("bucket", name);
        if (parent != null) {
            fields.put("key", parent);
        }
        Operation operation = new Operation(path(key), fields.put(parent == null ? "key" : "sort", key));
        // With the bucket's own setting, a node might pick one of the siblings.
        return kind.equals("get")
                ? operation.with("resolve", "siblings")
                : operation.with("idempotencyKey", UUID.randomUUID().toString());
    }

    Operation write(String key, T value) {
        Operation put = expiring(operation("put", key));
        if (type.hasRawClass(byte[].class)) {
            return put.with("base64", Base64.getEncoder().encodeToString((byte[]) value));
        }
        return type.hasRawClass(String.class)
                ? put.with("text", value.toString())
                : put.with("text", json(value)).with("contentType", "application/json");
    }

    /** The condition always holds. To check it, the node reads the key, and then replaces what it has found. */
    private Operation replacement(String key, T value) {
        return write(key, value).with("ifNoneMatch", "\"none\"");
    }

    private Operation expiring(Operation write) {
        return timeToLive == null ? write : write.with("ttl", Long.toString(timeToLive.toSeconds()));
    }

    private String path() {
        return "/v1/kv/" + encode(name) + (parent == null ? "" : segment(parent));
    }

    private String path(String key) {
        return path() + segment(key);
    }

    private static String segment(String key) {
        if (key.isEmpty()) {
            throw new IllegalArgumentException("a key can't be empty");
        }
        return '/' + encode(key);
    }

    /** Encodes a path segment or a parameter. */
    static String encode(String text) {
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
            throw new IllegalArgumentException("UTF-8 can't encode the lone surrogate in '" + text + "'");
        }
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    Optional<T> value(String key, Answer read) {
        JsonNode fields = read.fields();
        return read.isAbsent()
                ? Optional.empty()
                : Optional.of(read.status() == 300 ? merged(key, fields.path("siblings")) : decode(key, fields));
    }

    private T merged(String key, Iterable<JsonNode> siblings) {
        List<T> values = new ArrayList<>();
        for (JsonNode sibling : siblings) {
            if (!sibling.path("deleted").asBoolean()) {
                values.add(decode(key, sibling));
            }
        }
        if (merge == null && values.size() > 1) {
            throw new IllegalStateException(name + '/' + key + " has " + values.size() + " siblings. Give a merge"
                    + " function to mergingWith, or set the bucket's conflictPolicy to merge or last-write-wins");
        }
        return merge == null ? values.get(0) : values.stream().reduce(merge).orElseThrow();
    }

    @SuppressWarnings("unchecked") // The class was checked.
    private T decode(String key, JsonNode value) {
        byte[] bytes = Answer.bytes(value);
        try {
            if (type.hasRawClass(byte[].class)) {
                return (T) bytes.clone();
            }
            return type.hasRawClass(String.class)
                    ? (T) new String(bytes, StandardCharsets.UTF_8)
                    : gramme.mapper.readValue(bytes, type);
        } catch (IOException e) {
            throw new UncheckedIOException(name + '/' + key + " can't be read as " + type.toCanonical(), e);
        }
    }

    String json(Object value) {
        try {
            return gramme.mapper.writeValueAsString(Objects.requireNonNull(value, "a value can't be null"));
        } catch (IOException e) {
            throw new UncheckedIOException("the value can't be written as JSON", e);
        }
    }
}

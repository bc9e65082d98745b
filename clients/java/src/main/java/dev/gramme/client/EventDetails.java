package dev.gramme.client;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.client.transport.Answer;
import dev.gramme.client.transport.Siblings;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The expiry, the metadata and the decoding errors of a {@link Feed.Event}. They are not components of that record,
 * because adding one would break applications that match it with record patterns, and a record can have no other
 * fields. So they are kept in a weak identity map, for as long as the event is reachable.
 *
 * @param failures by the names of the components that could not be read
 */
record EventDetails(Optional<Instant> expires, Map<String, String> metadata, Map<String, RuntimeException> failures) {
    private static final EventDetails NONE = new EventDetails(Optional.empty(), Map.of(), Map.of());
    private static final Map<Identity, EventDetails> BY_EVENT = new ConcurrentHashMap<>();
    private static final ReferenceQueue<Object> COLLECTED = new ReferenceQueue<>();

    /** Reads an entry of a stream or a listing. This never fails because of its key or value. */
    static <T> Feed.Event<T> event(JsonNode change, Codec<T> codec, String position) {
        String name = change.path("key").asText();
        Siblings siblings = Siblings.of(change.path("siblings"));
        Siblings before = Siblings.of(change.has("old") ? List.of(change.get("old")) : List.of());
        EventDetails details = new EventDetails(siblings.expires(), siblings.metadata(), new HashMap<>());
        Feed.Event<T> event = new Feed.Event<>(
                details.read("key", () -> Answer.name(change, "key"), ""),
                details.read("sort", () -> Answer.name(change, "sort"), ""),
                details.read("value", () -> codec.value(name, siblings), Optional.empty()),
                details.read("old", () -> codec.value(name, before), Optional.empty()),
                position);
        for (Object gone = COLLECTED.poll(); gone != null; gone = COLLECTED.poll()) {
            BY_EVENT.remove(gone);
        }
        if (!details.equals(NONE)) {
            BY_EVENT.put(new Identity(event), details);
        }
        return event;
    }

    static EventDetails of(Feed.Event<?> event) {
        try {
            return BY_EVENT.getOrDefault(new Identity(event), NONE);
        } finally {
            Reference.reachabilityFence(event);
        }
    }

    private <V> V read(String component, Supplier<V> reader, V placeholder) {
        try {
            return reader.get();
        } catch (RuntimeException e) {
            failures.put(component, e);
            return placeholder;
        }
    }

    /** Returns a component, or throws the reason why it is only a placeholder. */
    <V> V readable(String component, V value) {
        RuntimeException failure = failures.get(component);
        if (failure != null) {
            throw failure;
        }
        return value;
    }

    private static final class Identity extends WeakReference<Object> {
        private final int hash;

        Identity(Object event) {
            super(event, COLLECTED);
            hash = System.identityHashCode(event);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            Object event = get();
            return other == this || (event != null && other instanceof Identity identity && identity.refersTo(event));
        }

        @Override
        public int hashCode() {
            return hash;
        }
    }
}

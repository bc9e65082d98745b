package dev.gramme.client;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The stream of changes of a bucket, with all its shards. Its Java streams are lazy and endless: they block until the
 * next event, and end only if the thread is interrupted, or the stream or the client is closed. If no node can serve
 * them for the client's timeout, they throw a {@link RequestFailedException}, and the caller can go on from the last
 * position. They throw one too after the last event of a stream that has been disabled. Immutable and thread-safe.
 *
 * <p>In a reactive service, use {@link AsyncFeed}, which occupies no thread while it waits.
 */
public class Feed<T> {
    private final Calls calls;
    private final BucketCursors<T> cursors;

    Feed(Calls calls, BucketCursors<T> cursors) {
        this.calls = calls;
        this.cursors = cursors;
    }

    /** Returns the position behind all changes so far. */
    public String now() {
        return calls.block(cursors.now());
    }

    /**
     * Returns the events behind a position.
     *
     * @param position from {@link #now} or an event; or {@code "now"}, or {@code "start"} for the last day's events. If
     *     it does not cover all shards, the stream throws an {@link IllegalArgumentException}
     */
    public Stream<Event<T>> after(String position) {
        Follower<T> follower = cursors.after(position);
        if (follower.isRelative()) {
            calls.block(follower.next());
        }
        return CursorSpliterator.stream(calls, follower);
    }

    /**
     * Returns all values of the bucket and then its changes. A copy becomes equal to the bucket if it applies them in
     * order, and drops each value when it {@linkplain Event#expires expires}.
     */
    public Stream<Event<T>> copyAndFollow() {
        Cursor<Event<T>> follower = cursors.copyAndFollow();
        calls.block(follower.next());
        return CursorSpliterator.stream(calls, follower);
    }

    /**
     * A key that has changed. If a part of the event can't be read, only the method for that part throws, so a follower
     * can skip the event and save its position.
     */
    public static final class Event<T> {
        private final Part<String> key;
        private final Part<String> sort;
        private final Part<Optional<T>> value;
        private final Part<Optional<T>> old;
        private final String position;
        private final Optional<Instant> expires;
        private final Map<String, String> metadata;
        private final boolean isDeleted;

        /** Creates an event without expiry and metadata, for example in a test. */
        @JsonCreator
        public Event(
                @JsonProperty("key") String key,
                @JsonProperty("sort") String sort,
                @JsonProperty("value") Optional<T> value,
                @JsonProperty("old") Optional<T> old,
                @JsonProperty("position") String position) {
            this.key = Part.of(() -> key);
            this.sort = Part.of(() -> sort);
            this.value = Part.of(() -> value);
            this.old = Part.of(() -> old);
            this.position = position;
            this.expires = Optional.empty();
            this.metadata = Map.of();
            this.isDeleted = value.isEmpty();
        }

        Event(JsonNode change, Codec<T> codec, String position) {
            String name = change.path("key").asText();
            Siblings siblings = Siblings.of(change.path("siblings"));
            Siblings before = Siblings.of(change.has("old") ? List.of(change.get("old")) : List.of());
            this.key = Part.of(() -> Answer.name(change, "key"));
            this.sort = Part.of(() -> Answer.name(change, "sort"));
            this.value = Part.of(() -> codec.value(name, siblings));
            this.old = Part.of(() -> codec.value(name, before));
            this.position = position;
            this.expires = siblings.expires();
            this.metadata = siblings.metadata();
            this.isDeleted = siblings.isEmpty();
        }

        /** Returns the key, and throws an {@link IllegalStateException} if it is not UTF-8 text. */
        @JsonProperty
        public String key() {
            return key.get();
        }

        /** Returns the sort key of a record; empty for other values. */
        @JsonProperty
        public String sort() {
            return sort.get();
        }

        /** Returns the value; empty if the key was deleted. Throws as {@link Bucket#get} does if it can't be read. */
        @JsonProperty
        public Optional<T> value() {
            return value.get();
        }

        /** Returns the value before the change; empty if there was none, or if the stream is no history. */
        @JsonProperty
        public Optional<T> old() {
            return old.get();
        }

        /** Returns the position for {@link Feed#after}. It is empty for the values of a copy, except for the last. */
        @JsonProperty
        public String position() {
            return position;
        }

        /** Returns when the value expires. A stream of keys may have no further event at that time. */
        public Optional<Instant> expires() {
            return expires;
        }

        public Map<String, String> metadata() {
            return metadata;
        }

        /** Whether the key has no value any more. Unlike {@link #value}, this never throws. */
        @JsonIgnore
        public boolean isDeleted() {
            return isDeleted;
        }

        private List<Object> identity() {
            return List.of(key, sort, value, old, position);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Event<?> event && identity().equals(event.identity());
        }

        @Override
        public int hashCode() {
            return identity().hashCode();
        }

        @Override
        public String toString() {
            return "Event[key=" + key + ", sort=" + sort + ", value=" + value + ", old=" + old + ", position="
                    + position + ']';
        }
    }

    /** A part of an event, or the reason why it can't be read. */
    private record Part<V>(@Nullable V value, @Nullable RuntimeException failure) {
        static <V> Part<V> of(Supplier<V> reader) {
            try {
                return new Part<>(reader.get(), null);
            } catch (RuntimeException e) {
                return new Part<>(null, e);
            }
        }

        V get() {
            if (failure != null) {
                throw failure;
            }
            return Objects.requireNonNull(value);
        }

        @Override
        public String toString() {
            return failure == null ? String.valueOf(value) : "(unreadable)";
        }
    }
}

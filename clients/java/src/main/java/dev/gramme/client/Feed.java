package dev.gramme.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.BitSet;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * The stream of changes of a bucket, with all its shards. Its Java streams are lazy and endless: they block until the
 * next event, and end only if the thread is interrupted. If no node can serve them for the client's timeout, they throw
 * a {@link RequestFailedException}, and the caller can go on from the last position. They throw one too after the last
 * event of a stream that has been disabled. Immutable and thread-safe.
 */
public final class Feed<T> {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Requests requests;
    private final String bucket;
    private final BiFunction<String, Iterable<JsonNode>, T> merge;
    private final BiFunction<Range, String, Stream<Bucket.Entry<T>>> list;

    /** @param bucket its encoded name */
    Feed(
            Requests requests,
            String bucket,
            BiFunction<String, Iterable<JsonNode>, T> merge,
            BiFunction<Range, String, Stream<Bucket.Entry<T>>> list) {
        this.requests = requests;
        this.bucket = bucket;
        this.merge = merge;
        this.list = list;
    }

    /**
     * A key that has changed.
     *
     * @param sort the sort key of a record; empty for other values
     * @param value empty if the key was deleted
     * @param old the value before the change; empty if there was none, or if the stream is no history
     * @param position for {@link #after}; empty while a bucket is being copied
     */
    public record Event<T>(String key, String sort, Optional<T> value, Optional<T> old, String position) {}

    /** Returns the position behind all changes so far. */
    public String now() {
        return now(properties());
    }

    private JsonNode properties() {
        return requests.read("/v1/buckets/" + bucket).json();
    }

    private String now(JsonNode properties) {
        return IntStream.range(0, properties.path("shards").asInt(1))
                .mapToObj(shard -> read("after=now&limit=0&shard=" + shard))
                .map(page -> page.required("next").asText())
                .collect(Collectors.joining(","));
    }

    private JsonNode read(String query) {
        return requests.read("/v1/changes/" + bucket + '?' + query).json();
    }

    /** Returns the events behind a position, which {@link #now} or an event has given. */
    public Stream<Event<T>> after(String position) {
        return StreamSupport.stream(new Events(position.split(",", -1)), false);
    }

    /** Returns all values of the bucket and then its changes. A copy that applies them in order becomes equal to it. */
    public Stream<Event<T>> copyAndFollow() {
        JsonNode properties = properties();
        String position = now(properties);
        Stream<Event<T>> values = list.apply(
                        Range.all(), "&quorum=strict&r=" + (properties.path("n").asInt() / 2 + 1))
                .map(each -> new Event<>(each.key(), each.sort(), Optional.of(each.value()), Optional.empty(), ""));
        return Stream.concat(values, after(position));
    }

    /** Asks the shards in turn. */
    private final class Events extends Spliterators.AbstractSpliterator<Event<T>> {
        private final String[] positions;
        private final BitSet ended = new BitSet();
        private Iterator<JsonNode> changes = Collections.emptyIterator();
        private int shard;

        Events(String[] positions) {
            super(Long.MAX_VALUE, Spliterator.ORDERED);
            this.positions = positions;
        }

        @Override
        public boolean tryAdvance(Consumer<? super Event<T>> action) {
            // Half of what an attempt may take. With several shards, waiting for one would delay the others.
            long waitSeconds = positions.length > 1 ? 0 : TimeUnit.NANOSECONDS.toSeconds(requests.timeoutNanos() / 7);
            for (int empty = 0; !changes.hasNext(); empty++) {
                if (empty > 0 && empty % positions.length == 0 && waitSeconds == 0) {
                    Requests.pause(PAUSE_NANOS);
                }
                do {
                    shard = (shard + 1) % positions.length;
                } while (ended.get(shard));
                try {
                    changes = read("after=" + Bucket.encode(positions[shard]) + "&wait=" + Math.min(waitSeconds, 30))
                            .required("changes")
                            .elements();
                } catch (RequestFailedException e) {
                    if (Thread.currentThread().isInterrupted()) {
                        return false;
                    }
                    if (!e.isEndOfStream() || ended.cardinality() == positions.length - 1) {
                        throw e;
                    }
                    ended.set(shard);
                }
            }
            action.accept(event(changes.next()));
            return true;
        }

        private Event<T> event(JsonNode change) {
            positions[shard] = change.required("position").asText();
            String key = Answer.name(change, "key");
            return new Event<>(
                    key,
                    Answer.name(change, "sort"),
                    Optional.ofNullable(change.get("siblings")).map(siblings -> merge.apply(key, siblings)),
                    Optional.ofNullable(change.get("old")).map(old -> merge.apply(key, List.of(old))),
                    String.join(",", positions));
        }
    }
}

package dev.gramme.client;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.client.routing.Router;
import dev.gramme.client.transport.Answer;
import dev.gramme.client.transport.Request;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads and sets the properties of buckets, for {@link Gramme#ensure} and {@link Gramme#configure}. It also caches the
 * two facts that other calls need: whether a bucket is strong, and the fields of its indexes. Thread-safe.
 */
final class BucketProperties {
    private static final long PROBE_NANOS = 1_000_000_000;
    private static final int MAX_PROBES = 40;
    private static final int MAX_ENSURE_ROUNDS = 8;
    private static final long INDEXES_CACHED_NANOS = TimeUnit.SECONDS.toNanos(10);

    private record CachedIndexes(JsonNode indexes, long readNanos) {}

    private final Requests requests;
    private final Router router;
    /** A bucket that is strong stays so. */
    private final Set<String> strongBuckets = ConcurrentHashMap.newKeySet();

    private final Map<String, CachedIndexes> indexes = new ConcurrentHashMap<>();

    BucketProperties(Requests requests, Router router) {
        this.requests = requests;
        this.router = router;
    }

    private static String path(String bucket) {
        return "/v1/buckets/" + Request.encode(bucket);
    }

    CompletableFuture<JsonNode> read(Call call, String bucket) {
        return requests.read(call, path(bucket)).thenApply(Answer::json);
    }

    CompletableFuture<Boolean> isStrong(Call call, String bucket) {
        if (strongBuckets.contains(bucket)) {
            return completedFuture(true);
        }
        return read(call, bucket).thenApply(properties -> {
            if (properties.path("consistency").asText().equals("strong")) {
                strongBuckets.add(bucket);
            }
            return strongBuckets.contains(bucket);
        });
    }

    /** Returns the pointers of an index's fields; a missing node if there is no such index. */
    CompletableFuture<JsonNode> indexFields(Call call, String bucket, String index) {
        CachedIndexes cached = indexes.get(bucket);
        if (cached != null
                && cached.indexes.has(index)
                && System.nanoTime() - cached.readNanos < INDEXES_CACHED_NANOS) {
            return completedFuture(cached.indexes.path(index));
        }
        return read(call, bucket).thenApply(properties -> {
            indexes.put(bucket, new CachedIndexes(properties.path("indexes"), System.nanoTime()));
            return properties.path("indexes").path(index);
        });
    }

    Task<Void> configure(String bucket, Map<String, ?> properties) {
        return new Task<>(
                "configure",
                bucket,
                call -> set(call, bucket, Answer.JSON.valueToTree(properties)).thenAccept(set -> {
                    if (!set.path("droppedIndexes").isEmpty()) {
                        Calls.warn("configure has dropped the indexes " + set.path("droppedIndexes") + " of the bucket "
                                + bucket
                                + ", because it did not name them. Use ensure to keep the indexes of other instances");
                    }
                }));
    }

    Task<Void> ensure(String bucket, Map<String, ?> properties) {
        return new Task<>(
                "ensure",
                bucket,
                call -> ensure(call, bucket, Answer.JSON.valueToTree(properties), 0)
                        .thenAccept(set -> {}));
    }

    /**
     * Nodes replace a bucket's indexes as a whole, so another instance that adds one at the same moment may drop ours.
     * Therefore each addition is checked again after a pause.
     */
    private CompletableFuture<JsonNode> ensure(Call call, String bucket, ObjectNode wanted, int round) {
        return read(call, bucket).thenCompose(present -> {
            ObjectNode change = withoutLosses(bucket, wanted, present);
            if (!change.has("indexes")) {
                return change.isEmpty() || round > 0 ? completedFuture(present) : set(call, bucket, change);
            }
            if (round == MAX_ENSURE_ROUNDS) {
                throw new OutcomeUnknownException(
                        "other clients keep replacing the indexes of " + bucket + ". Call ensure again", "", null);
            }
            return set(call, bucket, change)
                    .thenCompose(
                            set -> call.pause(ThreadLocalRandom.current().nextLong(PROBE_NANOS / 4, PROBE_NANOS / 2)))
                    .thenCompose(any -> ensure(call, bucket, wanted, round + 1));
        });
    }

    /** Returns the change that sets what is wanted, but drops no index and ends no stream. */
    private static ObjectNode withoutLosses(String bucket, ObjectNode wanted, JsonNode present) {
        ObjectNode change = wanted.deepCopy();
        if (present.hasNonNull("changes")) {
            for (String name : List.of("changes", "shards")) {
                warnIfOther(bucket, name, present.path(name), change.remove(name));
            }
        }
        if (change.get("indexes") instanceof ObjectNode all) {
            for (Map.Entry<String, JsonNode> index : present.path("indexes").properties()) {
                warnIfOther(
                        bucket,
                        "the index " + index.getKey(),
                        index.getValue(),
                        all.replace(index.getKey(), index.getValue()));
            }
            if (all.size() == present.path("indexes").size()) {
                change.remove("indexes");
            }
        }
        return change;
    }

    private static void warnIfOther(String bucket, String what, JsonNode present, @Nullable JsonNode wanted) {
        if (wanted != null && !wanted.toString().equals(present.toString())) {
            Calls.warn("ensure keeps " + what + " of the bucket " + bucket + " at " + present
                    + ". Use configure to change it to " + wanted);
        }
    }

    /** Returns the new properties once each node that answers has them, or has had two seconds for that. */
    private CompletableFuture<JsonNode> set(Call call, String bucket, JsonNode wanted) {
        return put(call, bucket, wanted)
                .thenCompose(set -> call.await(router.checkAll(), () -> false)
                        .thenApply(any -> router.order())
                        .thenCompose(nodes -> CompletableFuture.allOf(nodes.stream()
                                .map(node -> awaitNode(call, node, bucket, seen -> agree(wanted, set, seen), 1))
                                .toArray(CompletableFuture<?>[]::new)))
                        .thenApply(all -> set))
                .whenComplete((set, failure) -> indexes.remove(bucket));
    }

    /** A change may need a majority of the members, but a service whose bucket is set up must start without one. */
    private CompletableFuture<JsonNode> put(Call call, String bucket, JsonNode wanted) {
        CompletableFuture<Answer> written =
                requests.write(call, Request.write("PUT", path(bucket)).withJson(wanted), false);
        return Call.recover(
                        written,
                        e -> requests.probe(call, router.order().get(0), path(bucket), PROBE_NANOS)
                                .thenCompose(present -> present.status() == 200 && agree(wanted, wanted, present.json())
                                        ? completedFuture(present)
                                        : written))
                .thenApply(Answer::json);
    }

    private CompletableFuture<Answer> awaitNode(
            Call call, String node, String bucket, Predicate<JsonNode> isInformed, int probes) {
        return requests.probe(call, node, path(bucket), PROBE_NANOS).thenCompose(answer -> {
            if (answer.status() != 200 || isInformed.test(answer.json()) || probes == MAX_PROBES) {
                return completedFuture(answer);
            }
            return call.pause(2 * PROBE_NANOS / MAX_PROBES)
                    .thenCompose(any -> awaitNode(call, node, bucket, isInformed, probes + 1));
        });
    }

    /** Whether two sets of properties are equal in those that {@code named} has. */
    private static boolean agree(JsonNode named, JsonNode one, JsonNode other) {
        return named.properties().stream()
                .map(Map.Entry::getKey)
                .allMatch(name -> one.path(name).equals(other.path(name)));
    }
}

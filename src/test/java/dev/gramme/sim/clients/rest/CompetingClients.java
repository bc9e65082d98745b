package dev.gramme.sim.clients.rest;

import dev.gramme.http.IdempotencyKeys;
import dev.gramme.http.Reply;
import dev.gramme.http.rest.EntityTag;
import dev.gramme.http.rest.kv.RestWrites;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Version;
import dev.gramme.sim.clients.ReplyOrTimeout;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.scenario.Feature;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpMethod;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Clients of the REST API that race for the same key in always-writable buckets. Several at a time read a key, and then
 * create it, or replace, change or delete what they have read, each with a condition. They use weak quorums, take an
 * answer however late it comes, and repeat a request with an unknown outcome, often after its rivals have gone on.
 */
public final class CompetingClients {
    public static final List<ConflictPolicy> POLICIES =
            List.of(ConflictPolicy.SIBLINGS, ConflictPolicy.LAST_WRITE_WINS, ConflictPolicy.MERGE);

    private static final int MAX_ATTEMPTS = 4;
    private static final long KEY_NANOS = 4 * Timeline.SECOND;
    private static final List<String> QUORUMS = List.of("", "&r=1&w=1", "&quorum=strict", "&quorum=local");

    /** An attempt that was answered with a success. */
    public record Success(NodeId node, long invokedNanos, long answeredNanos) {}

    /**
     * A request with all its attempts.
     *
     * @param tag of {@code If-Match}; null for {@code If-None-Match: *}
     */
    public record Request(
            String name,
            HttpMethod method,
            Key key,
            @Nullable String tag,
            long madeNanos,
            List<Success> successes) {}

    private final SimCluster cluster;
    private final Timeline timeline;
    private final Randomness random;
    private final List<Request> requests = new ArrayList<>();
    private boolean finished;

    public CompetingClients(SimCluster cluster) {
        this.cluster = cluster;
        this.timeline = cluster.timeline();
        this.random = cluster.random().fork("competing clients");
        // Each step of a conditional write crosses the link between sites.
    }

    public List<Request> requests() {
        return requests;
    }

    public void begin() {
        if (cluster.scenario().has(Feature.CONDITIONS) && !finished) {
            ConflictPolicy policy = random.pick(POLICIES);
            Key key = Key.of(Bucket.contested(policy), "seat" + timeline.nowNanos() / KEY_NANOS);
            for (int rivals = 2 + random.below(2); rivals > 0; rivals--) {
                compete(key, policy);
            }
            timeline.after(random.exponential(Timeline.SECOND / 3), this::begin);
        }
    }

    /** Begins nothing new from now on. */
    public void finish() {
        finished = true;
    }

    private void compete(Key key, ConflictPolicy policy) {
        // Deletes excuse a second creation, so every other key gets none.
        boolean deletes = key.name().text().hashCode() % 2 == 0 && random.chance(0.3);
        HttpMethod method = deletes
                ? HttpMethod.DELETE
                : policy == ConflictPolicy.MERGE && random.chance(0.5) ? HttpMethod.PATCH : HttpMethod.PUT;
        prepare(method, key, RequestOptions.DEFAULT, request -> sendUntilKnown(request, 1));
    }

    /** Reads the key, and writes it on the condition that it has not changed. */
    public void replace(Key key, Consumer<@Nullable Reply> then) {
        prepare(HttpMethod.PUT, key, RequestOptions.FROM_MAJORITY, request -> send(request, then));
    }

    private void prepare(HttpMethod method, Key key, RequestOptions options, Consumer<Request> then) {
        if (!(pickProcess(key) instanceof NodeProcess process)) {
            return;
        }
        ConflictPolicy policy = new SimBeans(cluster, process).policy(key);
        process.get(new GetCommand(key, options.withTimeoutMillis(timeoutMillis())), outcome -> {
            if (outcome instanceof GetOutcome.Read read) {
                List<Version> named = EntityTag.named(read, policy);
                String tag = named.isEmpty() ? null : EntityTag.of(named, EntityTag.Form.JSON);
                Request request = new Request(
                        "rival" + requests.size(),
                        tag == null ? HttpMethod.PUT : method,
                        key,
                        tag,
                        timeline.nowNanos(),
                        new ArrayList<>());
                requests.add(request);
                timeline.after(random.between(0, 3) * Timeline.MILLI, () -> then.accept(request));
            }
        });
    }

    private void sendUntilKnown(Request request, int attempt) {
        send(request, reply -> {
            boolean isKnown = reply != null && reply.status() < 500;
            if (attempt < MAX_ATTEMPTS && (!isKnown || random.chance(0.1))) {
                timeline.after(random.between(10, 2_500) * Timeline.MILLI, () -> {
                    if (!finished) {
                        sendUntilKnown(request, attempt + 1);
                    }
                });
            }
        });
    }

    /** @param then receives null if no answer comes in time */
    private void send(Request request, Consumer<@Nullable Reply> then) {
        if (!(pickProcess(request.key) instanceof NodeProcess process)) {
            then.accept(null);
            return;
        }
        MultiMap headers = MultiMap.caseInsensitiveMultiMap()
                .add(IdempotencyKeys.HEADER, request.name)
                .add("Content-Type", "application/json")
                .add(request.tag == null ? "If-None-Match" : "If-Match", request.tag == null ? "*" : request.tag);
        String json = request.method.equals(HttpMethod.PATCH) ? "{'set':{'/by':'%s'}}" : "{'by':'%s'}";
        Bytes body = Bytes.utf8(json.formatted(request.name).replace('\'', '"'));
        String query = "timeout=" + timeoutMillis() + random.pick(QUORUMS);
        SimBeans node = new SimBeans(cluster, process);
        long invoked = timeline.nowNanos();
        new ReplyOrTimeout<>(timeline, (timeoutMillis() + 300) * Timeline.MILLI, then)
                .run(inTime -> new RestWrites(node, node, node)
                        .send(request.method, request.key, query, headers, body)
                        .subscribe()
                        .with(reply -> {
                            if (reply.ending() == Reply.Ending.OK) {
                                request.successes.add(new Success(process.node(), invoked, timeline.nowNanos()));
                            }
                            inTime.accept(reply);
                        }));
    }

    /** Allows for the round trips of a lock and its write, also where the cluster was not told of the distance. */
    private int timeoutMillis() {
        long addedMillis = cluster.network().conditions().addedRoundTripNanos() / Timeline.MILLI;
        return 800 + 14 * (cluster.sites().roundTripMillis() + (int) addedMillis);
    }

    /** Conditions are best effort at a node whose cluster version has not risen. */
    private @Nullable NodeProcess pickProcess(Key key) {
        List<NodeProcess> ready = cluster.serving().stream()
                .filter(process -> process.view().version().hasRisen()
                        && cluster.node(process.node()).buckets().containsKey(key.bucket()))
                .toList();
        return ready.isEmpty() ? null : random.pick(ready);
    }
}

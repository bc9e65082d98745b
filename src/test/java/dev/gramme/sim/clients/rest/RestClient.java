package dev.gramme.sim.clients.rest;

import dev.gramme.http.rest.kv.RestWrites;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.Quorum;
import dev.gramme.model.request.Renewal;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Version;
import dev.gramme.sim.clients.Client;
import dev.gramme.sim.clients.RecordedRequests;
import dev.gramme.sim.clients.ReplyOrTimeout;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.CausalPast;
import dev.gramme.sim.history.Write;
import dev.gramme.sim.scenario.Workload;
import io.vertx.core.MultiMap;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A client of the REST API that carries no contexts. It deletes what a read finds, creates keys that must not exist,
 * changes values by their ETag, renews expiries, and sends batches that delete a key and write it anew. It often
 * repeats a request that was acknowledged, as if the answer had been lost, while other clients write the same keys.
 */
public final class RestClient {
    private static final int MAX_ATTEMPTS = 4;
    private static final double REPEATED_SHARE = 0.4;
    private static final int TIMEOUT_MILLIS = 1_500;
    /** The longest pause before an attempt, its deadline, and the grace period, for each operation of a batch. */
    private static final long MAX_ATTEMPT_NANOS = 5 * Timeline.SECOND;

    private final SimCluster cluster;
    private final Timeline timeline;
    private final Randomness random;
    private final String name;
    private final RecordedRequests requests;
    private final RequestOptions options;
    private final List<RestOperation> acknowledged = new ArrayList<>();
    /** The key of this client's last value that expires. */
    private @Nullable Key expiringKey;

    private boolean finished;

    private RestClient(SimCluster cluster, int number) {
        this.cluster = cluster;
        this.timeline = cluster.timeline();
        this.name = "rest" + number;
        this.random = cluster.random().fork(name);
        this.requests = new RecordedRequests(cluster, name);
        int w = cluster.bucketQuorum();
        int r = cluster.scenario().replicas() + 1 - w;
        this.options = RequestOptions.DEFAULT
                .withQuorum(random.chance(0.6) ? Quorum.STRICT : Quorum.SLOPPY)
                .withR(r)
                .withW(w)
                .withTimeoutMillis(TIMEOUT_MILLIS);
    }

    /** Returns the clients of a simulation; none unless its workload is {@link Workload#WITHOUT_CONTEXTS}. */
    public static List<RestClient> of(SimCluster cluster) {
        int clients = cluster.workload().equals(Workload.WITHOUT_CONTEXTS) ? 4 : 0;
        return IntStream.rangeClosed(1, clients)
                .mapToObj(number -> new RestClient(cluster, number))
                .toList();
    }

    /** Returns the operations that were acknowledged. */
    public List<RestOperation> acknowledged() {
        return acknowledged;
    }

    public void begin() {
        timeline.after(random.exponential(Timeline.SECOND / 5), () -> {
            if (!finished) {
                next();
            }
        });
    }

    /** Begins nothing new from now on. */
    public void finish() {
        finished = true;
    }

    private void next() {
        String bucket = random.chance(0.6) ? Bucket.SIBLINGS : Bucket.LAST_WRITE_WINS;
        Key key = cluster.key(bucket, "cold", random.below(cluster.workload().coldKeys()));
        MultiMap none = MultiMap.caseInsensitiveMultiMap();
        switch (random.below(5)) {
            case 0 -> send(List.of(operation(key, true, none)));
            case 1 ->
                send(List.of(
                        operation(key, false, MultiMap.caseInsensitiveMultiMap().add("If-None-Match", "*"))));
            case 2 -> send(List.of(operation(key, true, none), operation(key, false, none)));
            case 3 -> change(key);
            default -> renew(expiringKey == null ? key : expiringKey);
        }
    }

    private RestOperation operation(Key key, boolean delete, MultiMap conditions) {
        int ttlSeconds = !delete && random.chance(0.4) ? 1 + random.below(3) : 0;
        Write write = cluster.history().write(name, key, delete, CausalPast.NOTHING, ttlSeconds);
        return new RestOperation(write, conditions, options);
    }

    /** Reads a value, and replaces it if it is still the same. */
    private void change(Key key) {
        NodeProcess process = pickProcess();
        if (process == null) {
            begin();
            return;
        }
        requests.get(process, key, options, outcome -> {
            String tag = outcome instanceof GetOutcome.Read read ? RestWrites.entityTag(read.visible()) : null;
            if (tag == null) {
                begin();
            } else {
                MultiMap same = MultiMap.caseInsensitiveMultiMap().add("If-Match", tag);
                send(List.of(operation(key, false, same)));
            }
        });
    }

    /** Renews the expiry of what a read finds, as {@code PATCH} does. */
    private void renew(Key key) {
        NodeProcess process = pickProcess();
        if (process == null) {
            begin();
            return;
        }
        requests.get(process, key, options, outcome -> {
            if (outcome instanceof GetOutcome.Read read
                    && !read.visible().values().isEmpty()) {
                renew(key, read, process);
            } else {
                begin();
            }
        });
    }

    private void renew(Key key, GetOutcome.Read read, NodeProcess process) {
        int ttlSeconds = 2 + random.below(6);
        long invoked = timeline.nowNanos();
        new ReplyOrTimeout<PutOutcome>(timeline, 2L * TIMEOUT_MILLIS * Timeline.MILLI, outcome -> {
                    long now = cluster.node(process.node()).now().wallMillis();
                    for (Version renewed : read.visible().values()) {
                        boolean isKept = outcome instanceof PutOutcome.Written
                                && options.strict()
                                && renewed.content().expiresMillis() > now;
                        long answered = outcome == null ? Long.MAX_VALUE : timeline.nowNanos();
                        cluster.history()
                                .writeOf(renewed)
                                .addRenewal(new Write.ExpiryRenewal(ttlSeconds, invoked, answered, isKept));
                        if (isKept) {
                            readAfter(renewed.content().expiresMillis() - now, key);
                        }
                    }
                    begin();
                })
                .run(reply -> process.renew(
                        new Renewal(key, read.replicaState(), read.fence(), options.withTtlSeconds(ttlSeconds)),
                        reply));
    }

    /** Reads the key again when the value would have expired without its renewal, and may then write a sibling. */
    private void readAfter(long millis, Key key) {
        timeline.after((millis + 20) * Timeline.MILLI, () -> {
            NodeProcess process = pickProcess();
            if (process != null) {
                requests.get(process, key, options, ignored -> {
                    if (!finished && cluster.serving().contains(process) && random.chance(0.5)) {
                        operation(key, false, MultiMap.caseInsensitiveMultiMap())
                                .send(cluster, process, status -> {});
                    }
                });
            }
        });
    }

    private void send(List<RestOperation> batch) {
        send(batch, 1, timeline.nowNanos() + cluster.maxRetryNanos());
    }

    /** @param untilNanos when the last attempt must have ended, as for {@link Client} */
    private void send(List<RestOperation> batch, int attempt, long untilNanos) {
        NodeProcess process = pickProcess();
        if (process == null) {
            begin();
            return;
        }
        run(process, batch, 0, true, isDone -> {
            boolean isSentAgain = isDone ? random.chance(REPEATED_SHARE) : random.chance(0.8);
            if (isSentAgain
                    && attempt < MAX_ATTEMPTS
                    && !finished
                    && timeline.nowNanos() < untilNanos - batch.size() * MAX_ATTEMPT_NANOS) {
                timeline.after(random.between(10, 2_000) * Timeline.MILLI, () -> send(batch, attempt + 1, untilNanos));
            } else {
                begin();
            }
        });
    }

    private interface Ended {
        void accept(boolean isDone);
    }

    /** Carries out the operations of a batch on one key, one after the other. */
    private void run(NodeProcess process, List<RestOperation> batch, int next, boolean isDone, Ended then) {
        if (next == batch.size()) {
            then.accept(isDone);
            return;
        }
        RestOperation operation = batch.get(next);
        operation.send(cluster, process, status -> {
            if (status == 204 && !acknowledged.contains(operation)) {
                acknowledged.add(operation);
                expiringKey =
                        operation.write().ttlSeconds() > 0 ? operation.write().key() : expiringKey;
            }
            run(process, batch, next + 1, isDone && status == 204, then);
        });
    }

    private @Nullable NodeProcess pickProcess() {
        List<NodeProcess> serving = cluster.serving();
        return serving.isEmpty() ? null : random.pick(serving);
    }
}

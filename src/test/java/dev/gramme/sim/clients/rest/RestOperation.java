package dev.gramme.sim.clients.rest;

import dev.gramme.http.Reply;
import dev.gramme.http.rest.kv.RestWrites;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import dev.gramme.sim.clients.ReplyOrTimeout;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Write;
import io.smallrye.mutiny.Uni;
import io.vertx.core.MultiMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A write as clients of the REST API send it: without a context, perhaps with a condition. A client may send it again
 * and again. Each attempt is the same request.
 *
 * @param conditions headers such as {@code If-Match}; none for a delete
 */
public record RestOperation(Write write, MultiMap conditions, RequestOptions options) {
    private static final long GRACE_NANOS = 300 * Timeline.MILLI;

    /**
     * Sends the request.
     *
     * @param then receives the status of the answer; 0 if none comes in time
     */
    public void send(SimCluster cluster, NodeProcess process, Consumer<Integer> then) {
        RestCoordinator coordinator = new RestCoordinator(cluster, process, write);
        RestWrites writes = new RestWrites(coordinator, coordinator, coordinator);
        long invoked = cluster.timeline().nowNanos();
        long ahead = cluster.node(process.node()).clock().aheadMillis();
        new ReplyOrTimeout<Reply>(cluster.timeline(), options.timeoutMillis() * Timeline.MILLI + GRACE_NANOS, reply -> {
                    int w = options.w() == 0 ? cluster.bucketQuorum() : options.w();
                    write.addAttempt(new Write.Attempt(
                            process.node(),
                            w,
                            options.strict(),
                            invoked,
                            cluster.timeline().nowNanos(),
                            ahead,
                            outcome(reply, coordinator)));
                    then.accept(reply == null ? 0 : reply.status());
                })
                .run(answer -> request(writes).subscribe().with(answer));
    }

    private Uni<Reply> request(RestWrites writes) {
        String query = "r=" + options.r() + "&w=" + options.w() + "&timeout=" + options.timeoutMillis()
                + (options.strict() ? "&quorum=strict" : "");
        Bytes idempotencyKey = Bytes.utf8(write.name());
        return write.delete()
                ? writes.delete(write.key(), write.name(), query)
                : writes.put(
                        write.key(),
                        Content.value(idempotencyKey, "text/plain").withIdempotencyKey(idempotencyKey),
                        write.ttlSeconds(),
                        conditions,
                        query);
    }

    private static @Nullable PutOutcome outcome(@Nullable Reply reply, RestCoordinator coordinator) {
        if (reply == null) {
            return null;
        }
        return switch (reply.ending()) {
            case OK -> coordinator.written();
            case INDETERMINATE -> new PutOutcome.Indeterminate(0, 1, "");
            case NOT_FOUND, SIBLINGS, REJECTED, FAILED ->
                new PutOutcome.Failed(Failure.UNAVAILABLE, "status " + reply.status());
        };
    }
}

package dev.gramme.sim.clients;

import dev.gramme.model.request.ClientContext;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Stub;
import dev.gramme.protocol.codec.ContextToken;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.Read;
import dev.gramme.sim.history.Write;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The requests of one client. They reach the history with their answers, or without if the client stops waiting. */
public final class RecordedRequests {
    private static final long GRACE_NANOS = 300 * Timeline.MILLI;

    private final SimCluster cluster;
    private final Timeline timeline;
    private final String client;

    public RecordedRequests(SimCluster cluster, String client) {
        this.cluster = cluster;
        this.timeline = cluster.timeline();
        this.client = client;
    }

    /** @param then receives null if no answer comes in time */
    public void get(NodeProcess process, Key key, RequestOptions options, Consumer<@Nullable GetOutcome> then) {
        NodeId asked = process.node();
        int r = cluster.sites().quorumOf(asked, options, options.r());
        cluster.sites().recordStart(asked, options);
        Consumer<Boolean> inSite = cluster.siteLatency().watch(process, key, options);
        long invoked = timeline.nowNanos();
        long aheadAtStart = cluster.node(asked).clock().aheadMillis();
        if (Bucket.isLastWriteWins(key)
                && process.topology().latest().members().size() == 1
                && cluster.history().losses().hasLostData(asked)
                && !cluster.node(asked).buckets().containsKey(key.bucket())) {
            cluster.history().recordLostBucket(asked, invoked);
        }
        new ReplyOrTimeout<GetOutcome>(timeline, timeoutNanos(options), outcome -> {
                    inSite.accept(outcome instanceof GetOutcome.Read);
                    cluster.history()
                            .add(new Read(
                                    client,
                                    key,
                                    asked,
                                    r,
                                    options.strict(),
                                    invoked,
                                    timeline.nowNanos(),
                                    aheadAtStart,
                                    cluster.node(asked).clock().aheadMillis(),
                                    outcome));
                    then.accept(outcome);
                })
                .run(reply -> process.get(new GetCommand(key, options), reply));
    }

    /**
     * Makes an attempt at a write.
     *
     * @param then receives null if no answer comes in time
     */
    public void put(NodeProcess process, Write write, RequestOptions options, Consumer<@Nullable PutOutcome> then) {
        send(process, write, options, reply -> process.put(command(write, options), reply), then);
    }

    /** The context goes through its token, as it does between a node and a client. */
    PutCommand command(Write write, RequestOptions options) {
        ContextToken tokens = cluster.tokens();
        ClientContext context = tokens.decode(
                write.key(), tokens.encode(write.key(), write.seen().clientContext()));
        // Most values that expire are large enough to become stubs.
        String padding = " ".repeat(write.ttlSeconds() > 0 && write.number() % 4 != 0 ? Stub.MIN_BYTES : 0);
        // The siblings of one key are large enough for deltas.
        padding += " ".repeat(write.key().equals(cluster.key(Bucket.SIBLINGS, "hot", 0)) ? 4_096 : 0);
        Content content =
                write.delete() ? Content.delete() : Content.value(Bytes.utf8(write.name() + padding), "text/plain");
        return new PutCommand(
                write.key(),
                context.seen(),
                context.time(),
                content.withIdempotencyKey(Bytes.utf8(write.name())),
                options.withTtlSeconds(write.ttlSeconds()));
    }

    /** Makes an attempt at a write with this request. */
    public void send(
            NodeProcess process,
            Write write,
            RequestOptions options,
            Consumer<Consumer<PutOutcome>> request,
            Consumer<@Nullable PutOutcome> then) {
        NodeId asked = process.node();
        int w = cluster.quorums().ofWrite(asked, options);
        cluster.sites().recordStart(asked, options);
        Consumer<@Nullable PutOutcome> inSite = cluster.siteLatency().watchWrite(process, write, options);
        long invoked = timeline.nowNanos();
        long ahead = cluster.node(asked).clock().aheadMillis();
        new ReplyOrTimeout<PutOutcome>(timeline, timeoutNanos(options), outcome -> {
                    inSite.accept(outcome);
                    write.addAttempt(new Write.Attempt(
                            asked, w, options.strict(), invoked, timeline.nowNanos(), ahead, outcome));
                    then.accept(outcome);
                })
                .run(request::accept);
    }

    private static long timeoutNanos(RequestOptions options) {
        return options.timeoutMillis() * Timeline.MILLI + GRACE_NANOS;
    }
}

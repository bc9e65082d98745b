package dev.gramme.sim.clients.strong;

import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.VoteRequest;
import dev.gramme.sim.clients.ReplyOrTimeout;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.StrongOperation;
import dev.gramme.sim.scenario.Feature;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/**
 * Leaves the owners of a strong key with three different states, and then lists and gets it. Other faults rarely
 * achieve that, because the next request repairs the key. So this client takes a new key for each round, and makes the
 * network lose messages about that key alone.
 */
public final class UndecidedWrites {
    private static final RequestOptions OPTIONS = RequestOptions.DEFAULT.withTimeoutMillis(500);
    private static final long TIMEOUT_NANOS = Timeline.SECOND;

    private final SimCluster cluster;
    private final Timeline timeline;
    private final Randomness random;
    private final StrongLister lister;
    private final Queue<Runnable> steps = new ArrayDeque<>();
    private int operations;
    private boolean isFinished;

    public UndecidedWrites(SimCluster cluster) {
        this.cluster = cluster;
        this.timeline = cluster.timeline();
        this.random = cluster.random().fork("undecided writes");
        this.lister = new StrongLister(cluster, "undecided");
    }

    public void begin() {
        if (cluster.scenario().has(Feature.UNDECIDED_WRITES)) {
            next();
        }
    }

    public void finish() {
        isFinished = true;
    }

    private void next() {
        if (!isFinished && !steps.isEmpty()) {
            timeline.after(Timeline.MILLI, steps.remove());
            return;
        }
        cluster.network().loseRequests((to, request) -> false);
        if (!isFinished) {
            timeline.after(random.exponential(200 * Timeline.MILLI), this::beginRound);
        }
    }

    private void beginRound() {
        Key key = cluster.key(Bucket.STRONG, "undecided", ++operations);
        List<NodeId> owners = new ArrayList<>(cluster.rings().settled().owners(cluster.partitionOf(key)));
        random.shuffle(owners);
        List<NodeId> majority = owners.subList(0, owners.size() / 2 + 1);
        List<NodeId> otherMajority = owners.reversed().subList(0, majority.size());
        NodeId writer = owners.getFirst();
        boolean isDelete = random.chance(0.3);
        addStep(key, writer, (to, request) -> true, at -> write(at, key, isDelete));
        addStep(key, writer, (to, request) -> majority.contains(to), at -> write(at, key, !isDelete));
        addStep(
                key,
                writer,
                (to, request) -> request instanceof VoteRequest.Prepare && majority.contains(to),
                at -> write(at, key, isDelete));
        addStep(
                key,
                random.pick(owners),
                (to, request) -> !(request instanceof Message.ReplicaPut),
                at -> lister.list(at, key, OPTIONS, TIMEOUT_NANOS, this::next));
        addStep(key, random.pick(otherMajority), (to, request) -> otherMajority.contains(to), at -> get(at, key));
        next();
    }

    /** @param arrives selects the requests about the key that reach their receivers during this step */
    private void addStep(
            Key key, NodeId asked, BiPredicate<NodeId, Message.KeyRequest> arrives, Consumer<NodeProcess> action) {
        steps.add(() -> {
            SimNode node = cluster.node(asked);
            if (cluster.hasStrongBucket()
                    && node.isWorking()
                    && cluster.serving().contains(node.process())
                    && node.buckets().containsKey(Bucket.STRONG)) {
                cluster.network()
                        .loseRequests((to, request) -> request.key().equals(key) && !arrives.test(to, request));
                action.accept(node.process());
            } else {
                next();
            }
        });
    }

    private void write(NodeProcess process, Key key, boolean isDelete) {
        StrongOperation write = sent(key, isDelete ? StrongOperation.Kind.DELETE : StrongOperation.Kind.PUT);
        Content content = isDelete
                ? Content.delete()
                : Content.value(Bytes.utf8("{\"count\":1,\"names\":[\"" + write.name() + "\"]}"), "application/json");
        PutCommand command = new PutCommand(
                key, CausalContext.EMPTY, 0, content.withIdempotencyKey(Bytes.utf8(write.name())), OPTIONS);
        new ReplyOrTimeout<PutOutcome>(timeline, TIMEOUT_NANOS, outcome -> {
                    write.answered(
                            outcome instanceof PutOutcome.Written
                                    ? StrongOperation.Result.DONE
                                    : outcome instanceof PutOutcome.Failed
                                            ? StrongOperation.Result.FAILED
                                            : StrongOperation.Result.UNKNOWN,
                            null,
                            timeline.nowNanos());
                    next();
                })
                .run(reply -> process.put(command.withMode(Preconditions.NONE), reply));
    }

    private void get(NodeProcess process, Key key) {
        StrongOperation get = sent(key, StrongOperation.Kind.READ);
        new ReplyOrTimeout<GetOutcome>(timeline, TIMEOUT_NANOS, outcome -> {
                    if (outcome instanceof GetOutcome.Read read) {
                        get.answered(StrongOperation.Result.DONE, StrongLister.namesIn(read), timeline.nowNanos());
                    }
                    next();
                })
                .run(reply -> process.get(new GetCommand(key, OPTIONS), reply));
    }

    private StrongOperation sent(Key key, StrongOperation.Kind kind) {
        StrongOperation operation =
                new StrongOperation("u-" + ++operations, kind, StrongOperation.Condition.NONE, timeline.nowNanos());
        cluster.history().add(key, operation);
        operation.sent();
        return operation;
    }
}

package dev.gramme.sim.tables;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.protocol.catalogue.AbsentMembers;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.scenario.Feature;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Writes and reads one bucket while it drops it again and again, each time to make it another kind. It takes the same
 * steps as the REST API, at random nodes and by time, so that any fault can come between them.
 */
public final class DroppedBucket {
    private static final int KEYS = 12;
    private static final RequestOptions BRIEF = RequestOptions.DEFAULT.withTimeoutMillis(1_000);
    private static final List<ConflictPolicy> KINDS =
            List.of(ConflictPolicy.SIBLINGS, ConflictPolicy.STRONG, ConflictPolicy.LAST_WRITE_WINS);

    private final SimCluster cluster;
    private final Randomness random;
    private final DropsLeaveNothing checker;
    private int writes;
    private boolean isFinished;

    public DroppedBucket(SimCluster cluster) {
        this.cluster = cluster;
        this.random = cluster.random().fork("dropped bucket");
        this.checker = new DropsLeaveNothing(cluster);
    }

    public void begin() {
        if (cluster.scenario().has(Feature.DROPPED_BUCKET)) {
            repeat(120, this::use);
            repeat(4_000, process -> drop(process, () -> {}));
        }
    }

    public void finish() {
        isFinished = true;
    }

    public DropsLeaveNothing checker() {
        return checker;
    }

    private void repeat(int meanMillis, Consumer<NodeProcess> action) {
        cluster.timeline().after(random.between(meanMillis / 2, 3L * meanMillis / 2) * Timeline.MILLI, () -> {
            if (!isFinished) {
                if (!cluster.serving().isEmpty()) {
                    NodeProcess process = random.pick(cluster.serving());
                    cluster.node(process.node()).run(process, () -> action.accept(process));
                }
                repeat(meanMillis, action);
            }
        });
    }

    static BucketProperties knownTo(SimNode node) {
        return node.buckets()
                .getOrDefault(
                        Bucket.DROPPED, BucketProperties.builder(Bucket.DROPPED).build());
    }

    void drop(NodeProcess process, Runnable ifAcknowledged) {
        BucketProperties before = knownTo(cluster.node(process.node()));
        ifEnoughAnswer(
                process,
                before,
                () -> process.changeBuckets(request -> new ControlEvent.DropBucket(request, Bucket.DROPPED), answer -> {
                    if (answer.isAccepted()) {
                        ifEnoughAnswer(process, before, ifAcknowledged);
                    }
                }));
    }

    private static void ifEnoughAnswer(NodeProcess process, BucketProperties before, Runnable then) {
        process.compareWithAll(compared -> {
            if (new AbsentMembers(compared.others(), process.view())
                    .rejectionOfDrop(before)
                    .isEmpty()) {
                then.run();
            }
        });
    }

    private void use(NodeProcess process) {
        BucketProperties known = knownTo(cluster.node(process.node()));
        if (known.isVacant() && !known.isBeingDropped()) {
            // All nodes choose the same kind, and write only afterwards, so no strong bucket has plain values.
            set(process, KINDS.get(Objects.requireNonNull(known.drop()).count() % KINDS.size()));
        } else if (random.chance(0.6)) {
            put(process, Key.of(Bucket.DROPPED, "k" + random.below(KEYS)), outcome -> {});
        } else {
            get(process, Key.of(Bucket.DROPPED, "k" + random.below(KEYS)), outcome -> {});
        }
    }

    void set(NodeProcess process, ConflictPolicy kind) {
        BucketProperties wanted =
                BucketProperties.builder(Bucket.DROPPED).policy(kind).build();
        process.changeBuckets(request -> new ControlEvent.SetBucket(request, wanted), answer -> {});
    }

    void put(NodeProcess process, Key key, Consumer<PutOutcome> then) {
        BucketProperties known = knownTo(cluster.node(process.node()));
        Bytes value = Bytes.utf8("dropped " + ++writes);
        PutCommand put = new PutCommand(
                key, CausalContext.EMPTY, 0, Content.value(value, "text/plain").withIdempotencyKey(value), BRIEF);
        long beganNanos = cluster.timeline().nowNanos();
        process.put(known.policy() == ConflictPolicy.STRONG ? put.withMode(Preconditions.NONE) : put, outcome -> {
            if (outcome instanceof PutOutcome.Written) {
                checker.written(key, value, known, knownTo(cluster.node(process.node())), beganNanos);
            }
            then.accept(outcome);
        });
    }

    void get(NodeProcess process, Key key, Consumer<GetOutcome> then) {
        BucketProperties known = knownTo(cluster.node(process.node()));
        process.get(new GetCommand(key, BRIEF), outcome -> {
            if (outcome instanceof GetOutcome.Read read) {
                checker.read(process.node(), key, read.visible(), known);
            }
            then.accept(outcome);
        });
    }
}

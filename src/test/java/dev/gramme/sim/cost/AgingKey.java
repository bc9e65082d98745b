package dev.gramme.sim.cost;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.BucketPropertiesBuilder;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.bucket.Indexes;
import dev.gramme.model.document.Change;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.core.Effect;
import dev.gramme.protocol.core.Event;
import dev.gramme.protocol.dataplane.DataEffect;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.engine.Trace;
import dev.gramme.sim.history.Bucket;
import dev.gramme.storage.log.LogEntry;
import dev.gramme.storage.log.MutationCodec;
import java.util.List;
import java.util.function.BooleanSupplier;

/** One key in a simulated cluster of four nodes, which a client writes through its first owner for a long time. */
final class AgingKey {
    private static final int WRITES_PER_SECOND = 5;

    enum Kind {
        SIBLINGS(ConflictPolicy.SIBLINGS),
        LAST_WRITE_WINS(ConflictPolicy.LAST_WRITE_WINS),
        DOCUMENT_COUNTER(ConflictPolicy.MERGE),
        STRONG_COUNTER(ConflictPolicy.STRONG),
        RECORD(ConflictPolicy.LAST_WRITE_WINS),
        INDEXED(ConflictPolicy.LAST_WRITE_WINS),
        STREAM_OF_KEYS(ConflictPolicy.LAST_WRITE_WINS),
        STREAM_OF_VALUES(ConflictPolicy.STRONG),
        /** A lease that is taken and released in turn. */
        LOCK(ConflictPolicy.STRONG),
        /** Changes a property of the bucket instead of a key. */
        CATALOGUE(ConflictPolicy.SIBLINGS);

        final ConflictPolicy policy;

        Kind(ConflictPolicy policy) {
            this.policy = policy;
        }
    }

    /** The bytes for one write, on all nodes together, with their background work. */
    record Cost(long logged, long sent) {}

    /** Encodes each log entry as the real log does. */
    private static final class CountedLog implements Tampering {
        boolean isCounting;
        long bytes;

        @Override
        public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
            for (Effect effect : effects) {
                if (isCounting && effect instanceof DataEffect.Persist persist) {
                    bytes += MutationCodec.encode(LogEntry.of(persist.mutations()))
                            .size();
                }
            }
            return effects;
        }
    }

    private final Kind kind;
    private final CountedLog log = new CountedLog();
    private final SimCluster cluster = SimCluster.forCosts(new Randomness(1), log, new Trace(null));
    private final Key key;
    private final SimNode owner;
    private CausalContext seen = CausalContext.EMPTY;
    private int written;

    AgingKey(Kind kind) {
        this.kind = kind;
        cluster.nodes().forEach(SimNode::start);
        await(cluster::isFullyReplicated);
        cluster.nodes().getFirst().process().post(new ControlEvent.SetBucket(1, bucket().build()));
        pass(5_000);
        String bucket = Bucket.streamed(kind.policy);
        key = Key.of(
                bucket,
                new FullName(Bytes.utf8("k"), Bytes.utf8(kind == Kind.RECORD ? "r" : "")),
                cluster.partitions());
        owner = cluster.node(
                cluster.rings().settled().owners(cluster.partitionOf(key)).getFirst());
    }

    private BucketPropertiesBuilder bucket() {
        var bucket = BucketProperties.builder(Bucket.streamed(kind.policy))
                .policy(kind.policy)
                .quorums(2, 2);
        return switch (kind) {
            case RECORD -> bucket.hasRecords(true);
            case INDEXED -> bucket.indexes(Indexes.of(List.of(Index.of("n", List.of("/n")))));
            case STREAM_OF_KEYS, STREAM_OF_VALUES ->
                bucket.stream(new ChangeStream(kind == Kind.STREAM_OF_VALUES, 1, 0));
            default -> bucket;
        };
    }

    Cost measure() {
        // A document forgets a sixteenth of its history at a time, which the mean must include.
        int writes = kind == Kind.DOCUMENT_COUNTER ? Math.max(50, written / 15) : 50;
        long sentBefore = cluster.network().sentBytes();
        log.bytes = 0;
        log.isCounting = true;
        write(writes);
        log.isCounting = false;
        return new Cost(log.bytes / writes, (cluster.network().sentBytes() - sentBefore) / writes);
    }

    void writeFor(int seconds) {
        write(seconds * WRITES_PER_SECOND);
    }

    /** Each run of the owner writes the key once. */
    void crashOwner(int times) {
        for (int i = 0; i < times; i++) {
            owner.crash();
            owner.start();
            await(() -> owner.process().isReady());
            write(1);
        }
    }

    /** Restarts one node after the other, while the client writes through all that are ready. */
    void restartAllUnderLoad() {
        for (SimNode node : cluster.nodes()) {
            pass(200);
            node.stopCleanly();
            pass(500);
            node.start();
            for (int step = 0; step < 60; step++) {
                pass(step);
                cluster.nodes().stream()
                        .filter(each -> each.process().isReady())
                        .forEach(this::send);
            }
            pass(2_000);
        }
    }

    /** The actors in the key's context that no node writes as any more. */
    long retiredActors() {
        CausalContext context = cluster.mergedState(key).context();
        return context.size()
                - cluster.nodes().stream()
                        .filter(node -> context.counterOf(node.dots().actor()) > 0)
                        .count();
    }

    private void write(int count) {
        int goal = written + count;
        for (int attempts = 0; written < goal; attempts++) {
            assertThat(attempts).as("the attempts at %d writes", count).isLessThan(count + 100);
            send(owner);
            pass(1_000 / WRITES_PER_SECOND);
        }
    }

    private void send(SimNode node) {
        if (kind == Kind.CATALOGUE) {
            BucketProperties changed = bucket().ttlSeconds(1_000 + written).build();
            node.process().changeBuckets(request -> new ControlEvent.SetBucket(request, changed), set -> written++);
            return;
        }
        Bytes name = Bytes.utf8(node.id() + "-" + cluster.timeline().nowNanos());
        RequestOptions options = RequestOptions.DEFAULT.withTtlSeconds(kind == Kind.LOCK ? 30 : 0);
        node.process().put(new PutCommand(key, seen, 0, action(name), options), outcome -> {
            if (outcome instanceof PutOutcome.Written done) {
                written++;
                seen = kind == Kind.SIBLINGS ? seen.join(done.context()) : seen;
            }
        });
    }

    private Action action(Bytes name) {
        if (kind == Kind.DOCUMENT_COUNTER || kind == Kind.STRONG_COUNTER) {
            return Change.patch(Bytes.utf8("{\"increment\":{\"/n\":1}}")).asPatch(name);
        }
        boolean isRelease = kind == Kind.LOCK && written % 2 == 1;
        Content content = isRelease ? Content.delete() : HeavyClient.json("{\"n\":" + written % 2 + "}");
        return new Action.Put(content.withIdempotencyKey(name));
    }

    private void await(BooleanSupplier isDone) {
        for (int i = 0; i < 600 && !isDone.getAsBoolean(); i++) {
            pass(50);
        }
        assertThat(isDone.getAsBoolean()).isTrue();
    }

    private void pass(long millis) {
        cluster.timeline().runUntil(cluster.timeline().nowNanos() + millis * Timeline.MILLI);
    }
}

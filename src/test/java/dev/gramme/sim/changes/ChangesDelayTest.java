package dev.gramme.sim.changes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.protocol.changes.ChangeStreams;
import dev.gramme.protocol.changes.ChangesOutcome;
import dev.gramme.protocol.changes.Position;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.core.Effect;
import dev.gramme.protocol.core.Event;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.dataplane.DataEffect;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.message.Shard;
import dev.gramme.protocol.message.ShardMessage;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Bucket;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The delay of events and the work for a stream, in simulated time and without faults. */
@Tag("slow")
class ChangesDelayTest {
    private static final String BUCKET = Bucket.streamed(ConflictPolicy.LAST_WRITE_WINS);
    private static final String PLAIN = Bucket.streamed(ConflictPolicy.SIBLINGS);
    private static final int WRITES = 1_000;

    private record Write(Key key, Dot dot, long acknowledgedNanos) {}

    private record Arrival(CausalContext shown, long nanos) {}

    private final Randomness random = new Randomness(1);
    private final List<Write> writes = new ArrayList<>();
    private final Map<Key, List<Arrival>> arrivals = new HashMap<>();
    private final Set<NodeId> notifiers = new HashSet<>();
    private SimCluster cluster;
    private Position position;
    private long hopNanos;
    private int ticks;
    private int gets;
    private int workForStreams;

    @BeforeEach
    void begin_a_stream() {
        cluster = SimCluster.forScript(new Tampering() {
            @Override
            public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
                ticks += cause instanceof DataEvent.Tick || cause instanceof ControlEvent.Tick ? 1 : 0;
                gets += cause instanceof DataEvent.Get ? 1 : 0;
                workForStreams += (int)
                        effects.stream().filter(ChangesDelayTest::isForStream).count();
                if (effects.stream().anyMatch(ChangesDelayTest::isForStream)) {
                    notifiers.add(self);
                }
                return effects;
            }
        });
        cluster.nodes().forEach(SimNode::start);
        advance(3_000);
        BucketProperties bucket = BucketProperties.builder(BUCKET)
                .policy(ConflictPolicy.LAST_WRITE_WINS)
                .quorums(2, 2)
                .build();
        cluster.serving()
                .getFirst()
                .post(new ControlEvent.SetBucket(1, bucket.withStream(new ChangeStream(false, 1, 0))));
        advance(5_000);
        long id = cluster.nodes().getLast().buckets().get(BUCKET).stream().id();
        position = Position.first(new Shard(BUCKET, id, 0));
    }

    private static boolean isForStream(Effect effect) {
        return effect instanceof DataEffect.Send(NodeId to, ShardMessage.Changed notices, long deadline)
                || (effect instanceof DataEffect.Persist(WriteId writeId, List<Mutation> logEntry)
                        && logEntry.stream().anyMatch(Mutation.SetPendingUpdate.class::isInstance));
    }

    /** On a busy machine, messages and fsyncs wait for a core. Their times here are means of exponential ones. */
    @ParameterizedTest(name = "{0} ms for a message or an fsync, {1} keys")
    @CsvSource({"2,1000000,85,150", "2,50,85,200", "5,1000000,175,300"})
    void writes_reach_a_reader_in_time(int hopMillis, int keys, int p50Millis, int p99Millis) {
        hopNanos = hopMillis * Timeline.MILLI;
        cluster.network().distances((from, to) -> random.exponential(hopNanos));
        cluster.nodes().forEach(node -> node.disk().slowdown(hopMillis));
        follow(position);

        write(BUCKET, keys, WRITES);

        long[] millis = writes.stream().mapToLong(this::delayMillis).sorted().toArray();
        assertThat(millis).hasSize(WRITES);
        assertThat(millis[WRITES / 2]).isLessThanOrEqualTo(p50Millis);
        assertThat(millis[WRITES * 99 / 100]).isLessThanOrEqualTo(p99Millis);
    }

    @Test
    void a_bucket_without_a_stream_causes_no_notices() {
        write(PLAIN, 100, 20);
        assertThat(workForStreams).isZero();

        write(BUCKET, 100, 1);
        assertThat(workForStreams).isPositive();
    }

    @Test
    void waiting_readers_let_the_loops_sleep() {
        int alone = ticksOfTenSeconds();

        for (int i = 0; i < 500; i++) {
            follow(position);
        }

        assertThat(ticksOfTenSeconds()).isLessThan(alone * 4 / 3);
    }

    @Test
    void the_lag_of_a_stalled_stream_grows_although_its_only_key_keeps_changing() {
        Key key = Key.of(BUCKET, "hot");
        SimNode owner = cluster.node(
                cluster.rings().settled().owners(cluster.partitionOf(key)).getFirst());
        cluster.nodes().stream().filter(node -> node != owner).forEach(SimNode::crash);
        for (int i = 0; i < 30; i++) {
            Content value = Content.value(Bytes.utf8("v"), "").withIdempotencyKey(Bytes.utf8("write " + i));
            owner.process()
                    .put(
                            new PutCommand(
                                    key,
                                    CausalContext.EMPTY,
                                    0,
                                    value,
                                    RequestOptions.DEFAULT.withW(1).withTimeoutMillis(1_000)),
                            any -> {});
            advance(1_000);
        }
        assertThat(owner.process().changesLagMillis()).isGreaterThan(29_000);

        cluster.nodes().forEach(SimNode::start);
        advance(20_000);
        assertThat(owner.process().changesLagMillis()).isZero();
    }

    @Test
    void a_node_that_has_lost_its_catalogue_keeps_its_notices_until_it_knows_their_stream() {
        Key key = Key.of(BUCKET, "k");
        SimNode owner = cluster.node(
                cluster.rings().settled().owners(cluster.partitionOf(key)).getFirst());
        cluster.nodes().stream().filter(node -> node != owner).forEach(SimNode::crash);
        Content value = Content.value(Bytes.utf8("v"), "").withIdempotencyKey(Bytes.utf8("write"));
        owner.process()
                .put(new PutCommand(key, CausalContext.EMPTY, 0, value, RequestOptions.DEFAULT.withW(1)), any -> {});
        advance(5_000);
        owner.crash();
        owner.catalogueFile().restore(new TreeMap<>());
        owner.start();
        advance(10_000);
        notifiers.clear();

        cluster.nodes().forEach(SimNode::start);
        advance(20_000);

        assertThat(notifiers).contains(owner.id());
    }

    @Test
    void an_ended_stream_that_nobody_reads_leaves_nothing_behind_after_a_day() {
        write(BUCKET, 100, 1);
        SimNode node = cluster.nodes().getFirst();
        node.process()
                .post(new ControlEvent.SetBucket(1, node.buckets().get(BUCKET).withStream(null)));
        advance(15_000);
        assertThat(cluster.mergedState(position.shard().head())
                        .latestValue()
                        .content()
                        .expiresMillis())
                .isPositive();
        cluster.nodes().forEach(each -> each.clock().jump(23 * 3_600_000));
        advance(65_000);
        BucketProperties ended = node.buckets().get(BUCKET);
        assertThat(ended.endedStreams()).hasSize(1);

        cluster.nodes().forEach(each -> each.clock().jump(3 * 3_600_000));
        advance(65_000);

        assertThat(node.buckets().get(BUCKET).merge(ended).endedStreams()).isEmpty();
        for (Key key : List.of(position.shard().head(), position.shard().page(1))) {
            assertThat(cluster.mergedState(key).values())
                    .allMatch(value -> value.content().isExpired(node.now().wallMillis()));
        }
    }

    @Test
    void a_reader_that_waits_at_a_lost_head_does_not_read_it_all_the_time() {
        write(BUCKET, 100, 1);
        Content loss = Content.delete().withIdempotencyKey(Bytes.utf8("loss"));
        PutCommand put = new PutCommand(position.shard().head(), CausalContext.EMPTY, 0, loss, RequestOptions.DEFAULT);
        cluster.serving().getFirst().put(put.withMode(Preconditions.NONE), any -> {});
        advance(1_000);
        int before = gets;

        follow(position);
        advance(10_000);

        assertThat(gets - before).isBetween(1, 20);
    }

    private int ticksOfTenSeconds() {
        int before = ticks;
        advance(10_000);
        return ticks - before;
    }

    private void advance(long millis) {
        cluster.timeline().runUntil(cluster.timeline().nowNanos() + millis * Timeline.MILLI);
    }

    /** Writes 250 values a second, and waits for their events. */
    private void write(String bucket, int keys, int count) {
        for (int i = 0; i < count; i++) {
            Key key = Key.of(bucket, "k" + random.below(keys));
            Content value = Content.value(Bytes.utf8("v"), "text/plain").withIdempotencyKey(Bytes.utf8(bucket + i));
            random.pick(cluster.serving())
                    .put(new PutCommand(key, CausalContext.EMPTY, 0, value, RequestOptions.DEFAULT), outcome -> {
                        long nanos = cluster.timeline().nowNanos();
                        writes.add(new Write(key, ((PutOutcome.Written) outcome).dot(), nanos));
                    });
            advance(4);
        }
        advance(1_000);
    }

    /** The reader is a client of the last node, and its next request takes a round trip. */
    private void follow(Position from) {
        NodeProcess process = cluster.serving().getLast();
        process.streams().read(new ChangeStreams.Query(from, ChangeStreams.MAX_LIMIT, 15_000, true), outcome -> {
            ChangesOutcome.Found found = (ChangesOutcome.Found) outcome;
            long nanos = cluster.timeline().nowNanos() + hopNanos;
            found.events()
                    .forEach(event -> arrivals.computeIfAbsent(event.key(), first -> new ArrayList<>())
                            .add(new Arrival(event.value().replicaState().context(), nanos)));
            position = found.next();
            cluster.timeline().after(2 * hopNanos, () -> follow(found.next()));
        });
    }

    private long delayMillis(Write write) {
        Arrival first = arrivals.get(write.key).stream()
                .filter(arrival -> arrival.shown.covers(write.dot))
                .findFirst()
                .orElseThrow();
        return (first.nanos - write.acknowledgedNanos) / Timeline.MILLI;
    }
}

package dev.gramme.sim.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.document.Change;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.Failure;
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
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.Stub;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.core.Event;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.tombstone.PurgeLimits;
import dev.gramme.protocol.transaction.Transaction;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.mutants.ClockMutants;
import dev.gramme.sim.network.NetworkPartition;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The effect of one wrong clock on values that have a day to live. Each mutant shows that the test can fail. */
@Tag("slow")
class WrongClockTest {
    private static final long TWO_DAYS = 2 * 86_400_000L;
    private static final int KEYS = 12;
    private static final RequestOptions FOR_A_DAY = RequestOptions.DEFAULT.withTtlSeconds(86_400);
    private static final String PLAIN = Bucket.streamed(ConflictPolicy.SIBLINGS);
    private static final String LATEST = Bucket.streamed(ConflictPolicy.LAST_WRITE_WINS);
    private static final List<String> BUCKETS = List.of(PLAIN, Bucket.DOCUMENTS, Bucket.STRONG);

    private SimCluster cluster;
    private SimNode wrong;
    private int writes;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_clock_that_jumps_ahead_expires_nothing(boolean isMutant) {
        start(isMutant ? new ClockMutants.FollowsOwnClock() : Tampering.NONE);
        BUCKETS.forEach(bucket -> write(bucket, "tea", FOR_A_DAY));
        wrong.clock().jump(TWO_DAYS);
        write(PLAIN, "milk", FOR_A_DAY);
        write(Bucket.DOCUMENTS, "milk", FOR_A_DAY);
        read(Bucket.STRONG);
        wrong.clock().jump(-TWO_DAYS);

        assertThat(bucketsWithoutTea()).isEqualTo(isMutant ? BUCKETS : List.of());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_node_that_starts_behind_shortens_no_time_to_live(boolean isMutant) {
        start(isMutant ? new ClockMutants.FollowsOwnClock() : Tampering.NONE);
        wrong.clock().jump(-TWO_DAYS);
        restart();
        BUCKETS.forEach(bucket -> write(bucket, "tea", FOR_A_DAY));
        wrong.clock().jump(TWO_DAYS);

        assertThat(bucketsWithoutTea()).isEqualTo(isMutant ? BUCKETS : List.of());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_node_that_is_cut_off_follows_no_jump(boolean isMutant) {
        start(isMutant ? new ClockMutants.FollowsJumpsAtFirst() : Tampering.NONE);
        writeAloneAndAhead(() -> advance(8_000));

        assertThat(bucketsWithoutTea()).isEqualTo(isMutant ? List.of(PLAIN, Bucket.DOCUMENTS) : List.of());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_node_that_starts_alone_and_ahead_expires_nothing(boolean isMutant) {
        start(isMutant ? new ClockMutants.TrustsUncheckedClock() : Tampering.NONE);
        writeAloneAndAhead(this::restart);

        assertThat(bucketsWithoutTea()).isEqualTo(isMutant ? List.of(PLAIN, Bucket.DOCUMENTS) : List.of());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_node_that_starts_alone_and_ahead_makes_no_stubs(boolean isMutant) {
        start(isMutant ? new ClockMutants.TrustsUncheckedClock() : Tampering.NONE);
        write(PLAIN, "tea".repeat(Stub.MIN_BYTES), FOR_A_DAY);
        cutOff();
        wrong.clock().jump(TWO_DAYS);
        restart();

        advance(PurgeLimits.DEFAULT.stubAfterMillis());

        assertThat(cluster.metricEvents().containsKey(MetricEvent.VALUE_RECLAIMED))
                .isEqualTo(isMutant);
    }

    @Test
    void a_node_whose_ring_is_confirmed_but_not_its_time_expires_no_strong_value() {
        AtomicBoolean losesReplies = new AtomicBoolean();
        start(new Tampering() {
            @Override
            public Event event(NodeId self, Event event) {
                return losesReplies.get()
                                && event instanceof ControlEvent.Received(NodeId from, Message.ClockReply reply)
                        ? new ControlEvent.Tick()
                        : event;
            }
        });
        write(Bucket.STRONG, "tea", FOR_A_DAY);
        losesReplies.set(true);
        wrong.clock().jump(TWO_DAYS);
        restart();
        for (int i = 0; i < KEYS; i++) {
            wrong.process().get(new GetCommand(Key.of(Bucket.STRONG, "k" + i), RequestOptions.STRICT), any -> {});
        }
        advance(1_000);
        losesReplies.set(false);
        advance(3_000);

        assertThat(read(Bucket.STRONG)).containsOnly("[tea]");
    }

    @Test
    void a_node_that_starts_alone_in_1970_refuses_only_writes_that_depend_on_their_time() {
        start(Tampering.NONE);
        cutOff();
        wrong.clock().jump(-wrong.now().wallMillis());
        restart();

        PutOutcome refusal = new PutOutcome.Failed(Failure.UNAVAILABLE, Now.NOT_CONFIRMED);
        assertThat(write(PLAIN, "tea", FOR_A_DAY.withW(1))).containsOnly(refusal);
        assertThat(write(LATEST, "tea", RequestOptions.DEFAULT.withW(1))).containsOnly(refusal);
        assertThat(write(PLAIN, "tea", RequestOptions.DEFAULT.withW(1)))
                .hasSize(KEYS)
                .allMatch(PutOutcome.Written.class::isInstance);
    }

    @Test
    void values_expire_when_all_clocks_step_ahead_and_are_replaced_after_they_step_back() {
        start(Tampering.NONE);
        BUCKETS.forEach(bucket -> write(bucket, "tea", FOR_A_DAY));
        cluster.nodes().forEach(node -> node.clock().jump(TWO_DAYS));
        advance(1_000);
        assertThat(bucketsWithoutTea()).isEqualTo(BUCKETS);

        List<String> buckets = List.of(LATEST, Bucket.DOCUMENTS, Bucket.STRONG);
        buckets.forEach(bucket -> write(bucket, "future", FOR_A_DAY));
        setBucket(PLAIN, ConflictPolicy.LAST_WRITE_WINS);
        cluster.nodes().forEach(node -> node.clock().jump(-TWO_DAYS));
        advance(1_000);
        buckets.forEach(bucket -> write(bucket, "present", FOR_A_DAY));
        setBucket(PLAIN, ConflictPolicy.SIBLINGS);

        buckets.forEach(bucket -> assertThat(read(bucket)).allMatch(value -> value.contains("present")));
        assertThat(cluster.nodes()).allMatch(node -> node.buckets().get(PLAIN).policy() == ConflictPolicy.SIBLINGS);
    }

    @Test
    void a_write_through_a_clock_that_is_a_second_behind_replaces_an_earlier_one() {
        start(Tampering.NONE);
        wrong.clock().jump(-1_000);
        restart();

        // An owner would have seen the first write, and date the second one after it.
        Key key = IntStream.range(0, KEYS)
                .mapToObj(i -> Key.of(LATEST, "k" + i))
                .filter(each -> !cluster.rings().settled().owns(wrong.id(), cluster.partitionOf(each)))
                .findFirst()
                .orElseThrow();

        for (SimNode node : List.of(cluster.nodes().getFirst(), wrong)) {
            Bytes name = Bytes.utf8("w" + ++writes);
            Content content = Content.value(name, "text/plain").withIdempotencyKey(name);
            node.process().put(new PutCommand(key, CausalContext.EMPTY, 0, content, FOR_A_DAY), outcome -> {});
            advance(300);
        }

        assertThat(read(LATEST)).containsOnly("[]", "[w2]");
    }

    @Test
    void just_after_a_jump_forward_only_strong_writes_that_expire_are_refused() {
        start(Tampering.NONE);

        wrong.clock().jump(TWO_DAYS);
        List<Transaction.Outcome> transaction = new ArrayList<>();
        Bytes name = Bytes.utf8("lease");
        PutCommand lease = new PutCommand(
                        Key.of(Bucket.STRONG, "lease"),
                        CausalContext.EMPTY,
                        0,
                        Content.value(name, "text/plain"),
                        FOR_A_DAY)
                .withMode(Preconditions.NONE);
        wrong.process()
                .transactions()
                .run(
                        new Transaction(name, name, List.of(new Transaction.Operation(lease, true)), 1_000, 1_000),
                        Catalogue.of(wrong.buckets()),
                        transaction::add);
        List<PutOutcome> leases = send(Bucket.STRONG, "tea", FOR_A_DAY);
        List<List<PutOutcome>> others = List.of(
                send(Bucket.STRONG, "tea", RequestOptions.DEFAULT),
                send(PLAIN, "tea", FOR_A_DAY),
                send(LATEST, "tea", FOR_A_DAY),
                send(Bucket.DOCUMENTS, "tea", FOR_A_DAY));
        advance(1_000);

        assertThat(transaction).containsExactly(new Transaction.Failed(Failure.UNAVAILABLE, Now.NOT_CONFIRMED, false));
        assertThat(leases).containsOnly(new PutOutcome.Failed(Failure.UNAVAILABLE, Now.NOT_CONFIRMED));
        assertThat(others.stream().flatMap(List::stream))
                .hasSize(4 * KEYS)
                .allMatch(PutOutcome.Written.class::isInstance);
        assertThat(write(Bucket.STRONG, "tea", FOR_A_DAY))
                .hasSize(KEYS)
                .allMatch(outcome -> ((PutOutcome.Written) outcome).expiresMillis()
                        < wrong.clock().trueMillis() + TWO_DAYS / 2);
    }

    private void writeAloneAndAhead(Runnable afterJump) {
        BUCKETS.forEach(bucket -> write(bucket, "tea", FOR_A_DAY));
        NetworkPartition split = cutOff();
        wrong.clock().jump(TWO_DAYS);
        afterJump.run();
        write(PLAIN, "milk", FOR_A_DAY.withW(1));
        write(Bucket.DOCUMENTS, "milk", FOR_A_DAY.withW(1));
        cluster.network().reconnect(split);
        advance(10_000);
    }

    private void start(Tampering tampering) {
        cluster = SimCluster.forScript(tampering);
        wrong = cluster.nodes().getLast();
        cluster.nodes().forEach(SimNode::start);
        advance(5_000);
        setBucket(LATEST, ConflictPolicy.LAST_WRITE_WINS);
        setBucket(Bucket.DOCUMENTS, ConflictPolicy.MERGE);
        setBucket(Bucket.STRONG, ConflictPolicy.STRONG);
    }

    private void setBucket(String name, ConflictPolicy policy) {
        wrong.process()
                .post(new ControlEvent.SetBucket(
                        1,
                        BucketProperties.builder(name)
                                .policy(policy)
                                .quorums(2, 2)
                                .build()));
        advance(500);
    }

    private void restart() {
        wrong.stopCleanly();
        wrong.start();
        advance(5_000);
    }

    private NetworkPartition cutOff() {
        NetworkPartition split = new NetworkPartition(new TreeSet<>(List.of(wrong.id())), false);
        cluster.network().split(split);
        return split;
    }

    private List<PutOutcome> write(String bucket, String item, RequestOptions options) {
        List<PutOutcome> outcomes = send(bucket, item, options);
        advance(1_000);
        return outcomes;
    }

    private List<PutOutcome> send(String bucket, String item, RequestOptions options) {
        List<PutOutcome> outcomes = new ArrayList<>();
        for (int i = 0; i < KEYS; i++) {
            Bytes name = Bytes.utf8("w" + ++writes);
            Action action = bucket.equals(Bucket.DOCUMENTS)
                    ? Change.patch(Bytes.utf8("{\"add\":{\"/items\":[\"" + item + "\"]}}"))
                            .asPatch(name)
                    : new Action.Put(
                            Content.value(Bytes.utf8(item), "text/plain").withIdempotencyKey(name));
            PutCommand put = new PutCommand(Key.of(bucket, "k" + i), CausalContext.EMPTY, 0, action, options);
            wrong.process().put(bucket.equals(Bucket.STRONG) ? put.withMode(Preconditions.NONE) : put, outcomes::add);
        }
        return outcomes;
    }

    /** Returns the values of each key, as one text. */
    private List<String> read(String bucket) {
        List<GetOutcome> outcomes = new ArrayList<>();
        for (int i = 0; i < KEYS; i++) {
            wrong.process().get(new GetCommand(Key.of(bucket, "k" + i), RequestOptions.STRICT), outcomes::add);
        }
        advance(1_000);
        assertThat(outcomes).hasSize(KEYS);
        return outcomes.stream()
                .map(outcome -> ((GetOutcome.Read) outcome)
                        .visible().values().stream()
                                .map(value -> new String(value.content().value().array(), StandardCharsets.UTF_8))
                                .toList()
                                .toString())
                .toList();
    }

    private List<String> bucketsWithoutTea() {
        return BUCKETS.stream()
                .filter(bucket -> !read(bucket).stream().allMatch(values -> values.contains("tea")))
                .toList();
    }

    private void advance(long millis) {
        cluster.timeline().runUntil(cluster.timeline().nowNanos() + millis * Timeline.MILLI);
    }
}

package dev.gramme.runtime.loops;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Dot;
import dev.gramme.protocol.coordinator.Wait;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.dataplane.DataPlane;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.runtime.traffic.NodeTraffic;
import dev.gramme.runtime.traffic.RequestTrace;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Observes a request at a real plane, on the clock of a {@link MiniCluster}. */
class WaitObserverTest {
    private static final Key KEY = Key.of("b", "k");
    private static final long MILLI = 1_000_000;
    private static final Message REPLY = new Message.ReplicaPutReply(1, ReplicaStatus.OK);

    private final MiniCluster cluster = new MiniCluster(4, 3);
    private final List<NodeId> owners = cluster.owners(KEY);
    private DataPlane plane;
    private WaitObserver observer;
    private RequestTrace trace;
    private TracedRequest<Object> request;

    private long now() {
        return cluster.nanos();
    }

    private void observe(NodeId at, DataEvent asked) {
        cluster.pass(DataPlane.TICK_MILLIS);
        plane = cluster.planes.get(at);
        NodeTraffic node = new NodeTraffic(at, () -> Catalogue.EMPTY, Duration.ZERO, new SimpleMeterRegistry(), 0);
        trace = new RequestTrace(now());
        request = new TracedRequest<>(trace, asked, outcome -> {}, node, node.addLoop(), now());
        observer = new WaitObserver(plane, Map.of(1L, request), now());
    }

    private void put(NodeId at) {
        PutCommand put = MiniCluster.with(
                cluster.command(KEY, CausalContext.EMPTY, "v"), MiniCluster.options(2, 3, false, 5_000));
        observe(at, new DataEvent.Put(cluster.send(at, put), put));
    }

    private void pass(int millis) {
        for (int passed = 0; passed < millis; passed += DataPlane.TICK_MILLIS) {
            cluster.pass(DataPlane.TICK_MILLIS);
            observer.eventBegins(new DataEvent.Tick(), now(), now());
        }
    }

    private void answerBy(DataEvent event, int arrivedMillis, int handledMillis) {
        observer.eventBegins(event, now() + arrivedMillis * MILLI, now() + handledMillis * MILLI);
        observer.answered(request, "an outcome");
    }

    private Map<Wait, Long> millis() {
        return trace.waits().stream()
                .collect(Collectors.toMap(RequestTrace.Waited::cause, waited -> waited.nanos() / MILLI));
    }

    @Test
    void a_quick_request_has_waited_for_the_event_that_answers_it() {
        put(owners.getFirst());
        answerBy(new DataEvent.Persisted(new WriteId(1)), 3, 4);

        assertThat(millis()).isEqualTo(Map.of(Wait.DISK, 3L, Wait.QUEUE, 1L));
    }

    @Test
    void the_loop_ticks_for_samples_only_while_a_client_waits() {
        cluster.pass(1_000);
        cluster.silentlyDown(owners.getLast());
        put(owners.getFirst());
        observer.eventBegins(new DataEvent.Persisted(new WriteId(1)), now(), now());
        assertThat(observer.tickDueNanos(now())).isEqualTo(now() + 10 * MILLI);

        observer.allAnswered();

        assertThat(observer.tickDueNanos(now())).isGreaterThan(now() + 10 * MILLI);
    }

    @Test
    void a_silent_owner_is_blamed_and_not_the_fallback_that_answers_for_it() {
        cluster.silentlyDown(owners.getLast());
        put(owners.getFirst());
        pass(100);
        answerBy(new DataEvent.Received(cluster.nonOwner(KEY), REPLY), 1, 1);

        assertThat(millis())
                .isEqualTo(Map.of(Wait.forReplica(owners.getLast()), 100L, Wait.forReplica(cluster.nonOwner(KEY)), 1L));
    }

    @Test
    void a_backlog_of_this_loop_is_not_blamed_on_the_disk() {
        cluster.stuckDisk = owners.getFirst()::equals;
        put(owners.getFirst());
        for (int passed = 0; passed < 50; passed += DataPlane.TICK_MILLIS) {
            cluster.pass(DataPlane.TICK_MILLIS);
            observer.eventBegins(new DataEvent.Received(owners.getLast(), REPLY), now() - 100 * MILLI, now());
            observer.eventBegins(new DataEvent.Tick(), now(), now());
        }
        assertThat(millis()).isEqualTo(Map.of(Wait.QUEUE, 50L));
    }

    @Test
    void a_pause_of_this_node_is_not_blamed_on_a_replica() {
        put(owners.getFirst());
        answerBy(new DataEvent.Received(owners.getLast(), REPLY), 500, 500);

        assertThat(millis()).containsEntry(Wait.QUEUE, 485L);
    }

    @ParameterizedTest
    @EnumSource(names = {"SIBLINGS", "STRONG"})
    void a_write_waits_for_this_nodes_disk(ConflictPolicy policy) {
        cluster.bucket(KEY.bucket(), policy);
        cluster.stuckDisk = owners.getFirst()::equals;
        // With two healthy owners, a proposer would resign.
        cluster.down(owners.getLast());
        put(owners.getFirst());
        pass(50);

        assertThat(millis()).isEqualTo(Map.of(Wait.DISK, 50L));
    }

    @ParameterizedTest
    @EnumSource(names = {"SIBLINGS", "STRONG"})
    void a_read_waits_for_the_replicas_that_have_not_answered(ConflictPolicy policy) {
        cluster.bucket(KEY.bucket(), policy);
        owners.subList(1, 3).forEach(cluster::silentlyDown);
        GetCommand get = new GetCommand(KEY, MiniCluster.options(3, 2, true, 5_000));
        observe(owners.getFirst(), new DataEvent.Get(cluster.send(owners.getFirst(), get), get));
        pass(100);

        assertThat(trace.waits().getLast().cause().nodes()).hasSameElementsAs(owners.subList(1, 3));
    }

    /** The first owner is the proposer, and the second forwards to it. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void a_write_waits_for_the_lock_of_a_transaction(int owner) {
        cluster.bucket(KEY.bucket(), ConflictPolicy.STRONG);
        Action lock = new Action.Lock(Bytes.utf8("t"), new Dot(9, 1), false);
        cluster.send(owners.getFirst(), new PutCommand(KEY, CausalContext.EMPTY, 0, lock, RequestOptions.DEFAULT));
        put(owners.get(owner));
        pass(50);

        assertThat(millis()).isEqualTo(Map.of(Wait.LOCK, 50L));
    }
}

package dev.gramme.sim.sick;

import static dev.gramme.sim.sick.LoadedCluster.VALUE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.protocol.codec.MessageCodec;
import dev.gramme.protocol.core.Event;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.RepairRequest;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.engine.Timeline;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Counts how often a value crosses between nodes, if the client asks a node that does not own its key. */
@Tag("slow")
class ValueCopiesTest {
    private static final Key PLAIN = LoadedCluster.key(ConflictPolicy.LAST_WRITE_WINS, 0);
    private static final Key STRONG = LoadedCluster.key(ConflictPolicy.STRONG, 0);
    private static final int REQUESTS = 20;

    private int copies;
    private BiPredicate<NodeId, Message> isLost = (to, message) -> false;

    private final LoadedCluster run = new LoadedCluster(Long.getLong("sick.seed", 1), 6, false, new Tampering() {
        @Override
        public Event event(NodeId self, Event event) {
            if (event instanceof DataEvent.Received(NodeId from, Message message)) {
                if (isLost.test(self, message)) {
                    return new DataEvent.Tick();
                }
                copies += MessageCodec.encode(message).size() > VALUE.length() ? 1 : 0;
            }
            return event;
        }
    });

    private List<NodeId> owners(Key key) {
        return run.cluster.rings().settled().owners(run.cluster.partitionOf(key));
    }

    private NodeProcess nonOwner(Key key) {
        return run.cluster.nodes().stream()
                .filter(node -> !owners(key).contains(node.id()))
                .findFirst()
                .orElseThrow()
                .process();
    }

    private void put(Key key, String value) {
        PutOutcome outcome = run.await(then -> nonOwner(key).put(run.put(key, value), then));
        assertThat(outcome).isInstanceOf(PutOutcome.Written.class);
        run.pass(50);
    }

    private void assertReads(String value) {
        GetOutcome outcome =
                run.await(then -> nonOwner(PLAIN).get(new GetCommand(PLAIN, RequestOptions.DEFAULT), then));
        assertThat(((GetOutcome.Read) outcome).visible().values())
                .extracting(version -> version.content().value().text())
                .containsExactly(value);
    }

    @Test
    void a_get_moves_its_value_once() {
        put(PLAIN, VALUE);
        isLost = (to, message) -> message instanceof RepairRequest;
        copies = 0;
        for (int i = 0; i < REQUESTS; i++) {
            assertReads(VALUE);
        }
        assertThat(copies).isBetween(REQUESTS, REQUESTS + 2);
    }

    @Test
    void a_get_finds_the_newer_value_whichever_owner_is_stale() {
        put(PLAIN, VALUE);
        for (int i = 0; i < REQUESTS; i++) {
            NodeId stale = owners(PLAIN).get(i % 3);
            isLost = (to, message) -> to.equals(stale) && message instanceof Message.ReplicaPut;
            put(PLAIN, VALUE + i);
            assertReads(VALUE + i);
        }
        assertThat(run.count(MetricEvent.GET_DIGEST_DIFFERED)).isPositive();
    }

    @Test
    void a_get_stays_fast_whichever_owner_is_silent() {
        put(PLAIN, VALUE);
        assertReads(VALUE);
        for (int i = 0; i < REQUESTS; i++) {
            NodeId silent = owners(PLAIN).get(i % 3);
            isLost = (to, message) -> to.equals(silent);
            long beganNanos = run.cluster.timeline().nowNanos();
            assertReads(VALUE);
            assertThat(run.cluster.timeline().nowNanos() - beganNanos).isLessThan(30 * Timeline.MILLI);
        }
    }

    @Test
    void empty_fallbacks_do_not_outrun_the_only_owner_that_has_answered_with_a_digest() {
        put(PLAIN, VALUE);
        List<NodeId> answering = new ArrayList<>();
        isLost = (to, message) -> {
            if (message instanceof Message.ReplicaGet get && get.knownDigest() == Message.ReplicaGet.DIGEST_SUFFICES) {
                answering.add(to);
            }
            return owners(PLAIN).contains(to) && !answering.contains(to);
        };
        run.cluster.network().distances((from, to) -> answering.contains(to) ? 60 * Timeline.MILLI : 0);
        assertReads(VALUE);
    }

    @Test
    void few_gets_ask_a_third_owner_while_all_nodes_are_slow() {
        run.cluster.network().distances((from, to) -> 65 * Timeline.MILLI);
        run.load(run.cluster.nodes().subList(0, 1), List.of(LoadedCluster.Request.GET), 3_000);
        assertThat(run.count(MetricEvent.GET_HEDGED)).isLessThan(run.samples.size() / 4);
    }

    @Test
    void a_strong_put_is_not_sent_again_while_all_nodes_are_slow() {
        isLost = (to, message) -> message instanceof RepairRequest;
        run.cluster.network().distances((from, to) -> 65 * Timeline.MILLI);
        for (int i = 0; i < 5; i++) {
            put(STRONG, VALUE);
        }
        copies = 0;
        for (int i = 0; i < REQUESTS; i++) {
            put(STRONG, VALUE);
        }
        assertThat(copies).as("to the proposer, and from it to two owners").isEqualTo(3 * REQUESTS);
    }
}

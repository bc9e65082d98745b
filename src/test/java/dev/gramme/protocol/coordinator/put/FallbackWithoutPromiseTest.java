package dev.gramme.protocol.coordinator.put;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.PurgeReply;
import dev.gramme.protocol.message.PurgeRequest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The owners failed during a purge round, in which only one of the two fallbacks had promised the fence. */
class FallbackWithoutPromiseTest {
    private static final Key KEY = Key.of("b", "k");

    private final MiniCluster cluster = new MiniCluster(5, 3);
    private final List<NodeId> owners = cluster.owners(KEY);
    private final List<NodeId> fallbacks = cluster.ring.walk(cluster.ring.partitionOf(KEY)).stream()
            .filter(node -> !owners.contains(node))
            .toList();
    private final NodeId lagging = fallbacks.getFirst();
    private final NodeId promised = fallbacks.getLast();

    @BeforeEach
    void promise() {
        cluster.disks.get(promised).apply(new Mutation.PromiseFence(cluster.ring.partitionOf(KEY), PurgeFence.of(7)));
        cluster.start(promised);
        cluster.sleep(5_000);
    }

    @Test
    void a_refused_put_goes_to_the_other_fallback_and_takes_effect_once() {
        owners.forEach(cluster::down);

        assertThat(((PutOutcome.Written) put("v")).coordinator()).isEqualTo(promised);

        cluster.heal();
        cluster.sleep(30_000);
        assertThat(read()).containsExactly("v");
    }

    @Test
    void the_refused_version_does_not_return_after_the_put_was_replaced() {
        owners.forEach(cluster::down);
        CausalContext seen = ((PutOutcome.Written) put("old")).context();
        cluster.put(promised, cluster.command(KEY, seen, "new"));

        cluster.heal();
        cluster.sleep(30_000);

        assertThat(read()).containsExactly("new");
    }

    @Test
    void a_refused_put_does_not_wait_for_a_silent_owner() {
        owners.subList(1, 3).forEach(cluster::down);
        cluster.lost = flight -> flight.to().equals(owners.getFirst());

        assertThat(put("v")).isInstanceOf(PutOutcome.Written.class);
    }

    @Test
    void a_fallback_that_has_heard_of_the_fence_forwards_at_once() {
        owners.forEach(cluster::down);
        put("first");
        cluster.lost = flight -> {
            assertThat(flight.message()).isNotInstanceOf(Message.Outdated.class);
            return false;
        };

        assertThat(put("second")).isInstanceOf(PutOutcome.Written.class);
    }

    @Test
    void the_outcome_stays_unknown_if_no_other_node_takes_the_put() {
        owners.forEach(cluster::down);
        cluster.lost = flight -> flight.message() instanceof Message.CoordinatePut;

        assertThat(put("v")).isInstanceOf(PutOutcome.Indeterminate.class);
    }

    @Test
    void the_coordinator_promises_the_fence_only_after_the_forwarded_put_has_ended() {
        owners.forEach(cluster::down);
        List<PurgeFence> promises = new ArrayList<>();
        cluster.lost = flight -> {
            if (flight.message() instanceof PurgeReply.Done done) {
                promises.add(done.fence());
            }
            return flight.message() instanceof Message.CoordinatePut;
        };
        cluster.send(
                lagging,
                MiniCluster.with(
                        cluster.command(KEY, CausalContext.EMPTY, "v"),
                        MiniCluster.options(1, 2, /* strict= */ false, 60_000)));
        cluster.sleep(100);
        owners.forEach(owner -> cluster.publish(owner, Liveness.UP));
        cluster.sleep(30_000);
        Message raise = new PurgeRequest.Raise(
                1, cluster.ring.partitionOf(KEY), cluster.ring.hash(), PurgeFence.of(7), PurgeFence.NONE, 0);

        cluster.deliver(owners.getFirst(), lagging, raise);
        assertThat(cluster.hints()).isZero();
        assertThat(promises).isEmpty();

        cluster.sleep(31_000);
        cluster.deliver(owners.getFirst(), lagging, raise);
        assertThat(promises).contains(PurgeFence.of(7));
    }

    private List<String> read() {
        GetOutcome outcome = cluster.get(owners.getFirst(), KEY, MiniCluster.options(3, 0, /* strict= */ true, 500));
        return MiniCluster.texts(((GetOutcome.Read) outcome).visible());
    }

    private PutOutcome put(String value) {
        return cluster.put(
                lagging,
                MiniCluster.with(
                        cluster.command(KEY, CausalContext.EMPTY, value),
                        MiniCluster.options(1, 2, /* strict= */ false, 5_000)));
    }
}

package dev.gramme.protocol.coordinator.put;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.Message;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A purge was given up after all nodes had promised its fence. Then one owner's disk lost that promise. */
class ForwardingAfterAbandonedPurgeTest {
    private static final Key KEY = Key.of("b", "k");
    private static final PurgeFence FENCE = PurgeFence.of(7);

    private final MiniCluster cluster = new MiniCluster(5, 3);
    private final int partition = cluster.ring.partitionOf(KEY);
    private final NodeId restored = cluster.owners(KEY).getFirst();
    private final List<NodeId> otherOwners = cluster.owners(KEY).subList(1, 3);

    @BeforeEach
    void promiseAndRestore() {
        for (NodeId node : cluster.ids) {
            if (!node.equals(restored)) {
                cluster.disks.get(node).apply(new Mutation.PromiseFence(partition, FENCE));
                cluster.start(node);
            }
        }
        cluster.start(restored);
        cluster.sleep(5_000);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void a_put_at_that_owner_reaches_the_fallbacks(int ownersDown) {
        otherOwners.subList(0, ownersDown).forEach(cluster::down);

        PutOutcome outcome = put(3);

        assertThat(outcome).isInstanceOf(PutOutcome.Written.class);
        assertThat(MiniCluster.texts(cluster.held(restored, KEY))).containsExactly("v");
    }

    @Test
    void the_owner_coordinates_while_no_fallback_is_needed() {
        assertThat(((PutOutcome.Written) put(3)).coordinator()).isEqualTo(restored);
    }

    @Test
    void the_owner_coordinates_if_it_is_alone() {
        cluster.ids.stream().filter(node -> !node.equals(restored)).forEach(cluster::down);

        assertThat(put(1)).isInstanceOf(PutOutcome.Written.class);
    }

    @Test
    void its_replica_keeps_the_old_fence_because_a_silent_owner_may_have_purged() {
        otherOwners.forEach(cluster::down);
        put(3);
        cluster.heal();
        cluster.lost = flight -> {
            if (flight.from().equals(restored) && flight.message() instanceof Message.ReplicaPut sent) {
                assertThat(sent.fence()).isEqualTo(PurgeFence.NONE);
            }
            return false;
        };

        assertThat(((PutOutcome.Written) put(3)).coordinator()).isEqualTo(restored);
    }

    private PutOutcome put(int w) {
        return cluster.put(
                restored,
                MiniCluster.with(
                        cluster.command(KEY, CausalContext.EMPTY, "v"),
                        MiniCluster.options(1, w, /* strict= */ false, 3_000)));
    }
}

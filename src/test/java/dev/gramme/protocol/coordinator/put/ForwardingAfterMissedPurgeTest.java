package dev.gramme.protocol.coordinator.put;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.Message;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An owner has missed a purge, and its disk is too full for the quarantine. */
class ForwardingAfterMissedPurgeTest {
    private static final Key KEY = Key.of("b", "k");
    private static final PurgeFence FENCE = PurgeFence.of(7);

    @ParameterizedTest
    @EnumSource(names = {"SIBLINGS", "STRONG"})
    void the_other_owners_take_its_puts_once_it_has_heard_of_the_purge(ConflictPolicy policy) {
        MiniCluster cluster = new MiniCluster(3, 3);
        int partition = cluster.ring.partitionOf(KEY);
        NodeId full = cluster.owners(KEY).getFirst();
        List<NodeId> others = cluster.owners(KEY).subList(1, 3);
        for (NodeId other : others) {
            cluster.disks.get(other).apply(new Mutation.PromiseFence(partition, FENCE));
            cluster.disks.get(other).apply(new Mutation.Purge(partition, FENCE, List.of()));
            cluster.start(other);
        }
        cluster.bucket(KEY.bucket(), policy);
        cluster.disks.get(full).writable = false;
        cluster.deliver(others.getFirst(), full, new Message.Outdated(1, partition, FENCE, FENCE));

        PutOutcome outcome = cluster.put(full, cluster.command(KEY, CausalContext.EMPTY, "v"));

        assertThat(outcome).isInstanceOf(PutOutcome.Written.class);
        assertThat(MiniCluster.texts(cluster.get(full, KEY).versions())).containsExactly("v");
        assertThat(cluster.disks.get(full).promisedFence(partition)).isEqualTo(PurgeFence.NONE);
    }
}

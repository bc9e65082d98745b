package dev.gramme.protocol.tombstone;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.dataplane.MemoryDisk;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.KeyDigest;
import dev.gramme.protocol.message.Message;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An owner promises a fence, misses the purge, and loses the partition's file. Then an old copy reaches it. */
class DamageDuringPurgeTest {
    private static final Key KEY = Key.of("b", "k");
    private static final PurgeFence FENCE = PurgeFence.of(9);

    private final MiniCluster nodes = new MiniCluster(3, 3);
    private final int partition = nodes.ring.partitionOf(KEY);
    private final NodeId damaged = nodes.owners(KEY).getFirst();
    private final NodeId other = nodes.owners(KEY).getLast();
    private final MemoryDisk disk = nodes.disks.get(damaged);
    private Message oldCopy;

    @BeforeEach
    void loseFileAfterPromise() {
        nodes.put(other, KEY, CausalContext.EMPTY, "purged");
        oldCopy = new Message.ReplicaPut(1, KEY, nodes.held(other, KEY), /* hintFor= */ null, PurgeFence.NONE, 0);
        KeyDigest purged = new KeyDigest(KEY, StateDigest.of(nodes.held(other, KEY)));
        nodes.disks.forEach((node, its) -> {
            its.apply(new Mutation.PromiseFence(partition, FENCE));
            if (!node.equals(damaged)) {
                its.apply(new Mutation.Purge(partition, FENCE, List.of(purged)));
            }
        });
        disk.owned.remove(KEY);
        disk.losses.markIncomplete(partition);
        disk.losses.setDamaged(partition, disk.losses.lossOf(partition), true);
        nodes.ids.forEach(nodes::start);
    }

    @Test
    void it_refuses_the_copy_before_it_has_heard_of_the_purge() {
        nodes.deliver(other, damaged, oldCopy);

        assertThat(nodes.held(damaged, KEY).isEmpty()).isTrue();
    }

    @Test
    void it_refuses_the_copy_after_its_rebuild_and_a_restart() {
        nodes.pass(10_000);
        assertThat(disk.losses.isIncomplete(partition)).isFalse();
        nodes.start(damaged);

        nodes.deliver(other, damaged, oldCopy);

        assertThat(nodes.held(damaged, KEY).isEmpty()).isTrue();
    }
}

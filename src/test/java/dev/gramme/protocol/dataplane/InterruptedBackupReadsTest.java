package dev.gramme.protocol.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.protocol.backup.BackupReply;
import dev.gramme.protocol.backup.BackupSection;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.message.ReplicaStatus;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InterruptedBackupReadsTest {
    private static final Key KEY = Key.of("b", "k");

    private final MiniCluster nodes = new MiniCluster(1, 1);
    private final NodeId self = nodes.ids.getFirst();
    private final MemoryDisk disk = nodes.disks.get(self);
    private final int partition = nodes.ring.partitionOf(KEY);

    @BeforeEach
    void beginRead() {
        nodes.send(self, nodes.command(KEY, CausalContext.EMPTY, "v"));
        disk.onDisk.add(KEY);
        assertThat(nodes.backUp(self, partition, BackupSection.STATES, null)).isNull();
    }

    @Test
    void a_page_of_a_replaced_file_is_read_again() {
        disk.apply(new Mutation.DropPartition(partition));

        BackupReply reply = reply();
        assertThat(reply.status()).isEqualTo(ReplicaStatus.OK);
        assertThat(reply.page().keyStates()).isEmpty();
    }

    @Test
    void a_loss_during_the_read_refuses_the_page() {
        disk.losses.markIncomplete(partition);

        assertThat(reply().status()).isEqualTo(ReplicaStatus.INCOMPLETE);
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 8})
    void a_partition_outside_the_ring_is_refused(int outside) {
        assertThat(nodes.backUp(self, outside, BackupSection.HINTS, null).status())
                .isEqualTo(ReplicaStatus.NOT_OWNER);
    }

    private BackupReply reply() {
        nodes.endReads();
        nodes.endReads();
        return nodes.backups.values().iterator().next();
    }
}

package dev.gramme.protocol.antientropy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.dataplane.MemoryDisk;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.RepairRequest;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A fault strikes after the trees were compared, just before the states are read. */
class InterruptedRebuildTest {
    private static final Key KEY = Key.of("b", "k");

    private final MiniCluster nodes = new MiniCluster(2, 2);
    private final int partition = nodes.ring.partitionOf(KEY);
    private final NodeId rebuilt = nodes.ids.getFirst();
    private final MemoryDisk own = nodes.disks.get(rebuilt);
    private final MemoryDisk source = nodes.disks.get(nodes.ids.getLast());

    enum Obstacle {
        UNREADABLE_SOURCE,
        UNREADABLE_STORE,
        FULL_DISK,
        PURGE_THAT_THE_SOURCE_MISSED
    }

    @ParameterizedTest
    @EnumSource
    void a_leaf_that_was_not_stored_leaves_the_partition_incomplete(Obstacle obstacle) {
        assertFails(obstacle);
    }

    @ParameterizedTest
    @EnumSource
    void a_single_key_that_was_not_stored_leaves_the_partition_incomplete(Obstacle obstacle) {
        write(own, 8);
        assertFails(obstacle);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_barrier_completes_no_rebuild_of_a_later_loss(boolean losesAgain) {
        nodes.diskMillis = 200;
        own.losses.markIncomplete(partition);
        nodes.pass(100);
        nodes.silentlyDown(nodes.ids.getLast());

        if (losesAgain) {
            own.losses.markIncomplete(partition);
        }
        nodes.pass(300);
        assertThat(own.losses.isIncomplete(partition)).isEqualTo(losesAgain);

        nodes.heal();
        nodes.sleep(15_000);
        assertThat(own.losses.isIncomplete(partition)).isFalse();
    }

    @Test
    void a_barrier_that_waits_for_the_log_leaves_the_partition_incomplete() {
        nodes.waitingLog = rebuilt::equals;
        own.losses.markIncomplete(partition);

        nodes.pass(100);
        assertThat(own.losses.isIncomplete(partition)).isTrue();

        nodes.waitingLog = node -> false;
        nodes.pass(100);
        assertThat(own.losses.isIncomplete(partition)).isFalse();
    }

    private void assertFails(Obstacle obstacle) {
        write(source, 7);
        own.losses.markIncomplete(partition);
        nodes.lost = flight -> {
            if (flight.message() instanceof RepairRequest.LeafStates
                    || flight.message() instanceof RepairRequest.RepairStates) {
                cause(obstacle);
            }
            return false;
        };
        nodes.pass(60);

        assertThat(nodes.count(MetricEvent.EXCHANGE_FAILED)).isPositive();
        assertThat(nodes.count(MetricEvent.EXCHANGE_REPAIRED)).isZero();
        assertThat(own.losses.isIncomplete(partition)).isTrue();
    }

    private void write(MemoryDisk disk, long actor) {
        disk.apply(new Mutation.SetState(
                partition, KEY, Register.alone(new Version(new Dot(actor, 1), 1, Content.value(Bytes.utf8("v"), "")))));
    }

    private void cause(Obstacle obstacle) {
        switch (obstacle) {
            case UNREADABLE_SOURCE -> source.broken = true;
            case UNREADABLE_STORE -> own.broken = true;
            case FULL_DISK -> own.writable = false;
            case PURGE_THAT_THE_SOURCE_MISSED -> own.apply(new Mutation.Purge(partition, PurgeFence.of(9), List.of()));
        }
    }
}

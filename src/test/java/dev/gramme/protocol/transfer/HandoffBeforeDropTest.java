package dev.gramme.protocol.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.dataplane.MemoryDisk;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.replica.StoreBrokenException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A node that is no owner may have the only copy of a write. */
class HandoffBeforeDropTest {
    private static final Key KEY = Key.of("b", "k");
    private static final VersionSet VALUE =
            Register.alone(new Version(new Dot(7, 1), 1, Content.value(Bytes.utf8("v"), "")));

    private final MiniCluster nodes = new MiniCluster(4, 3);
    private final NodeId holder = nodes.nonOwner(KEY);
    private final MemoryDisk disk = nodes.disks.get(holder);

    enum Obstacle {
        FULL_DISK,
        UNREADABLE_STATES,
        UNREADABLE_HINTS,
        UNWRITABLE_MARK,
        UNREACHABLE_OWNERS
    }

    @ParameterizedTest
    @EnumSource
    void it_keeps_the_partition_until_the_owners_have_it(Obstacle obstacle) {
        disk.apply(new Mutation.SetState(nodes.ring.partitionOf(KEY), KEY, VALUE));
        disk.losses.hasRejoined = true;
        set(obstacle);
        nodes.start(holder);
        nodes.pass(300);
        assertThat(nodes.held(holder, KEY)).isEqualTo(VALUE);

        set(null);
        nodes.pause(PartitionCleanup.RETRY_MILLIS);
        nodes.pass(500);
        assertThat(nodes.owners(KEY)).map(owner -> nodes.held(owner, KEY)).containsOnly(VALUE);
        assertThat(disk.owned).isEmpty();
    }

    private void set(@Nullable Obstacle obstacle) {
        disk.writable = obstacle != Obstacle.FULL_DISK;
        disk.broken = obstacle == Obstacle.UNREADABLE_STATES;
        disk.hintsUnreadable = obstacle == Obstacle.UNREADABLE_HINTS;
        nodes.refused = flight -> obstacle == Obstacle.UNREACHABLE_OWNERS;
        disk.losses.marking = () -> {
            if (obstacle == Obstacle.UNWRITABLE_MARK) {
                // The node logs this exception.
                RuntimeException broken = new StoreBrokenException("broken by the test");
                broken.setStackTrace(new StackTraceElement[0]);
                throw broken;
            }
        };
    }
}

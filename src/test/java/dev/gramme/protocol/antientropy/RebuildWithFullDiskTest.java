package dev.gramme.protocol.antientropy;

import static dev.gramme.protocol.dataplane.MiniCluster.options;
import static dev.gramme.protocol.dataplane.MiniCluster.texts;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.dataplane.MemoryDisk;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.RepairRequest;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * An owner was wiped while the disk of another owner is full. The full owner takes no writes, but the wiped one can
 * read all of it.
 */
class RebuildWithFullDiskTest {
    private static final Key KEY = Key.of("b", "k");

    private final MiniCluster three = new MiniCluster(3, 3);
    private final int partition = three.ring.partitionOf(KEY);
    private final NodeId wiped = three.owners(KEY).get(0);
    private final NodeId other = three.owners(KEY).get(1);
    private final NodeId full = three.owners(KEY).get(2);

    @BeforeEach
    void the_wiped_owner_has_stored_a_write_that_the_full_one_could_not() {
        three.put(wiped, KEY, CausalContext.EMPTY, "before");
        three.disks.get(full).writable = false;
        three.lost = flight -> flight.message() instanceof RepairRequest;
        MemoryDisk disk = three.disks.get(wiped);
        for (int p = 0; p < three.ring.partitions(); p++) {
            disk.apply(new Mutation.DropPartition(p));
            disk.losses.markIncomplete(p);
        }
        disk.renewActor();
        three.start(wiped);
        three.put(wiped, KEY, three.held(other, KEY).context(), "after");
        assertTrue(disk.losses.isIncomplete(partition));
        three.lost = flight -> false;
        three.pass(20_000);
    }

    @Test
    void the_wiped_owner_becomes_complete() {
        assertFalse(three.disks.get(wiped).losses.isIncomplete(partition));
    }

    @Test
    void a_strict_read_succeeds_when_the_third_owner_is_away() {
        three.down(other);
        GetOutcome.Read read =
                assertInstanceOf(GetOutcome.Read.class, three.get(wiped, KEY, options(2, 0, true, 1_000)));
        assertEquals(List.of("after"), texts(read.versions()));
    }
}

package dev.gramme.protocol.coordinator.put;

import static dev.gramme.protocol.dataplane.MiniCluster.options;
import static dev.gramme.protocol.dataplane.MiniCluster.texts;
import static dev.gramme.protocol.dataplane.MiniCluster.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.Topologies;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.model.version.CausalContext;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.dataplane.DataPlane;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.dataplane.PlaneSettings;
import dev.gramme.protocol.tombstone.PurgeLimits;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The first node of a cluster that has grown to five is wiped, starts its cluster again, takes writes alone, and then
 * meets the others.
 */
class WipedFirstNodeWritesTest {
    private static final int PURGE_AFTER_MILLIS = 20_000;

    private final MiniCluster five = new MiniCluster(
            5,
            5,
            3,
            PlaneSettings.builder()
                    .purges(new PurgeLimits(PURGE_AFTER_MILLIS, 50, 5))
                    .build());
    private final NodeId first = five.ids.get(0);

    private void alone() {
        Ring alone =
                Claim.first(five.ring.partitions(), 3, List.of(new RingMember(first, "z1", RingMember.DEFAULT_WEIGHT)));
        five.setTopology(first, Topologies.of(1, alone, null, null, false, new BitSet()));
    }

    private void hearsOfTheOthers() {
        for (int p = 0; p < five.ring.partitions(); p++) {
            five.disks.get(first).losses.markIncomplete(p);
        }
        five.setTopology(first, Topologies.of(2, five.ring, null, null, false, new BitSet()));
        five.pass(30_000);
    }

    private void writesAlone(Key key) {
        PutCommand put = with(five.command(key, CausalContext.EMPTY, "v"), options(0, 1, false, 1_000));
        assertInstanceOf(PutOutcome.Written.class, five.put(first, put));
    }

    /** A key that other nodes own by the ring of the others. */
    private Key key(int number) {
        Key key = Key.of("b", "k" + number);
        return five.owners(key).contains(first) ? key(number + 1_000) : key;
    }

    @Test
    void writes_acknowledged_by_the_wiped_node_alone_reach_their_owners_before_it_drops_them() {
        alone();
        for (int i = 0; i < 100; i++) {
            writesAlone(key(i));
        }
        hearsOfTheOthers();
        for (int i = 0; i < 100; i++) {
            Key key = key(i);
            five.owners(key).forEach(owner -> assertEquals(List.of("v"), texts(five.held(owner, key))));
            assertFalse(five.disks.get(first).holds(five.ring.partitionOf(key)));
        }
    }

    @Test
    void data_is_handed_on_page_by_page() {
        alone();
        for (int i = 0; i < 100; i++) {
            writesAlone(key(i));
        }
        for (int p = 0; p < five.ring.partitions(); p++) {
            five.disks.get(first).losses.markIncomplete(p);
        }
        long before = five.count(MetricEvent.HINT_STORED);
        five.setTopology(first, Topologies.of(2, five.ring, null, null, false, new BitSet()));
        five.pass(DataPlane.TICK_MILLIS);
        long hints = five.count(MetricEvent.HINT_STORED) - before;
        assertTrue(hints > 0 && hints < 300, hints + " of 300 hints");
    }

    @Test
    @Tag("slow")
    void the_owners_that_are_up_receive_everything_while_another_one_is_down() {
        Key one = key(0);
        List<Key> keys = new ArrayList<>();
        for (int i = 0; keys.size() < 200; i++) {
            Key key = Key.of("b", "many" + i);
            if (five.ring.partitionOf(key) == five.ring.partitionOf(one)) {
                keys.add(key);
            }
        }
        alone();
        keys.forEach(this::writesAlone);
        List<NodeId> owners = five.owners(one);
        five.down(owners.get(0));
        hearsOfTheOthers();
        for (Key key : keys) {
            assertEquals(List.of("v"), texts(five.held(owners.get(1), key)));
            assertEquals(List.of("v"), texts(five.held(owners.get(2), key)));
        }
    }
}

package dev.gramme.protocol.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.dataplane.PlaneSettings;
import dev.gramme.protocol.dataplane.TransitionCluster;
import dev.gramme.protocol.message.Message;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** A cluster of n1, n2 and n3 with some keys, which n4 joins. Records the requests of n4 for partitions. */
abstract class TransferFixture {
    static final int KEYS = 120;
    static final int PAGE_BYTES = 700;

    final List<MiniCluster.Flight> pulls = new ArrayList<>();
    final TransitionCluster four = TransitionCluster.of(
            4, 3, PlaneSettings.builder().pulls(2, PAGE_BYTES).build());
    final MiniCluster nodes = four.nodes;
    final NodeId joiningNode = four.id(4);

    void fill() {
        for (int i = 0; i < KEYS; i++) {
            nodes.send(four.id(1), nodes.command(Key.of("b", "key" + i), CausalContext.EMPTY, "value" + i));
        }
        nodes.lost = f -> isPull(f) && !pulls.add(f);
    }

    void begin() {
        four.propose(nodes.ids);
        four.setPhaseOfAll(Phase.PREPARED, true);
    }

    BitSet received() {
        BitSet received = new BitSet();
        nodes.reports(joiningNode, ControlEvent.PartitionReceived.class).forEach(r -> received.set(r.partition()));
        return received;
    }

    /** Asserts that n4 holds the partitions that it gains exactly as their settled owners do. */
    void assertHoldsAll() {
        SortedMap<Key, VersionSet> all = new TreeMap<>();
        for (int i = 0; i < KEYS; i++) {
            Key key = Key.of("b", "key" + i);
            NodeId owner = four.settled.owners(four.settled.partitionOf(key)).get(0);
            all.put(key, nodes.held(owner, key));
        }
        assertHolds(all);
    }

    /** Asserts that n4 holds those of the states that are in partitions that it gains, and no others. */
    void assertHolds(SortedMap<Key, VersionSet> all) {
        assertEquals(four.gainedPartitions(joiningNode), received());
        assertFalse(all.isEmpty());
        all.forEach((key, state) -> {
            boolean gained = four.gainedPartitions(joiningNode).get(four.settled.partitionOf(key));
            assertEquals(gained ? state : VersionSet.EMPTY, nodes.held(joiningNode, key), key.toString());
        });
    }

    long pulled() {
        return nodes.reports(joiningNode, ControlEvent.TransferProgressed.class).stream()
                .mapToLong(ControlEvent.TransferProgressed::bytes)
                .sum();
    }

    long asked(Class<?> request) {
        return pulls.stream().filter(f -> request.isInstance(f.message())).count();
    }

    /** Exchanges between owners send requests about partitions, too. */
    static boolean isPull(MiniCluster.Flight f) {
        return f.message() instanceof Message.PullPartition || f.message() instanceof Message.PullKeys;
    }
}

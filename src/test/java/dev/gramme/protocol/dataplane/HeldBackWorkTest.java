package dev.gramme.protocol.dataplane;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.version.CausalContext;
import dev.gramme.protocol.backup.BackupSection;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.core.background.BackgroundWork;
import dev.gramme.protocol.dataplane.background.Gates;
import dev.gramme.protocol.message.Message;
import dev.gramme.testing.generators.TestBudget;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Background work that the controller holds back waits, and nothing is lost. */
class HeldBackWorkTest {
    private static final int KEYS = 200;
    private static final int PAGE_BYTES = 8 << 10;

    private final TransitionCluster four = TransitionCluster.of(
            4, 3, PlaneSettings.builder().pulls(2, PAGE_BYTES).build());
    private final MiniCluster nodes = four.nodes;
    private final NodeId joiningNode = four.id(4);
    private final SortedMap<NodeId, Gates> gates = new TreeMap<>();
    private final List<Long> pulls = new ArrayList<>();

    HeldBackWorkTest() {
        nodes.control = id -> gates.computeIfAbsent(id, i -> new Gates());
        nodes.ids.forEach(nodes::start);
        for (int i = 0; i < KEYS; i++) {
            nodes.send(four.id(1), nodes.command(Key.of("b", "key" + i), CausalContext.EMPTY, "value" + i));
        }
        nodes.lost = f -> f.message() instanceof Message.PullPartition && !pulls.add(0L);
    }

    private TestBudget gate(NodeId node, BackgroundWork work) {
        return gates.get(node).gate(work);
    }

    private void sources(boolean open) {
        nodes.ids.forEach(id -> gate(id, BackgroundWork.RANGES_GIVEN).open = open);
    }

    private BitSet received() {
        BitSet received = new BitSet();
        nodes.reports(joiningNode, ControlEvent.PartitionReceived.class).forEach(r -> received.set(r.partition()));
        return received;
    }

    private void beginToTransfer() {
        four.propose(nodes.ids);
        four.setPhaseOfAll(Phase.PREPARED, true);
    }

    @Test
    void a_receiver_asks_again_until_the_source_admits_the_transfer() {
        sources(false);
        beginToTransfer();
        nodes.pass(60_000);
        assertTrue(received().isEmpty());
        assertTrue(pulls.size() > 30, "two at a time, each again after some three seconds: " + pulls.size());
        sources(true);
        nodes.pass(500);
        assertEquals(four.gainedPartitions(joiningNode), received());
        nodes.ids.forEach(id ->
                assertEquals(!id.equals(joiningNode), gate(id, BackgroundWork.RANGES_GIVEN).took > 0, id.name()));
    }

    @Test
    void a_source_with_a_low_rate_sends_smaller_pages() {
        beginToTransfer();
        nodes.pass(500);
        int before = pulls.size();
        assertEquals(four.gainedPartitions(joiningNode), received());
        nodes.reports.clear();
        pulls.clear();
        nodes.ids.forEach(id -> gate(id, BackgroundWork.RANGES_GIVEN).mostBytes = PAGE_BYTES / 8);
        four.withdraw();
        four.setPhaseOfAll(null, false);
        nodes.pass(2_000);
        beginToTransfer();
        nodes.pass(5_000);
        assertEquals(four.gainedPartitions(joiningNode), received());
        assertTrue(pulls.size() > 2 * before, pulls.size() + " instead of " + before);
    }

    @Test
    void a_receiver_requests_no_pages_while_its_own_budget_is_closed() {
        gate(joiningNode, BackgroundWork.RANGES_TAKEN).open = false;
        beginToTransfer();
        nodes.pass(20_000);
        assertTrue(pulls.isEmpty());
        gate(joiningNode, BackgroundWork.RANGES_TAKEN).open = true;
        nodes.pass(500);
        assertEquals(four.gainedPartitions(joiningNode), received());
        assertTrue(gate(joiningNode, BackgroundWork.RANGES_TAKEN).took > 0);
    }

    @Test
    @Tag("slow")
    void hints_wait_for_the_budget_and_are_all_delivered_afterwards() {
        NodeId absent = four.id(2);
        nodes.down(absent);
        for (int i = 0; i < 50; i++) {
            nodes.put(four.id(1), Key.of("b", "missed" + i), CausalContext.EMPTY, "v");
        }
        nodes.ids.forEach(id -> gate(id, BackgroundWork.HINTS).open = false);
        nodes.heal();
        nodes.pass(5_000);
        long waiting = nodes.hints();
        assertTrue(waiting > 0);
        nodes.ids.forEach(id -> gate(id, BackgroundWork.HINTS).open = true);
        nodes.pass(5_000);
        assertEquals(0, nodes.hints());
        assertTrue(nodes.ids.stream().anyMatch(id -> gate(id, BackgroundWork.HINTS).took > 0));
    }

    @Test
    void a_backup_waits_for_its_pages() {
        Key key = Key.of("b", "key1");
        int partition = nodes.ring.partitionOf(key);
        NodeId owner = nodes.owners(key).getFirst();
        gate(owner, BackgroundWork.BACKUP).open = false;
        assertNull(nodes.backUp(owner, partition, BackupSection.STATES, null));
        gate(owner, BackgroundWork.BACKUP).open = true;
        nodes.pass(50);
        assertNotNull(nodes.backUp(owner, partition, BackupSection.STATES, null));
        assertTrue(gate(owner, BackgroundWork.BACKUP).took > 0);
    }
}

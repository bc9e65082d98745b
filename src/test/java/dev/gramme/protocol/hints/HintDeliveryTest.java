package dev.gramme.protocol.hints;

import static dev.gramme.protocol.dataplane.MiniCluster.texts;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.Topologies;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.model.version.CausalContext;
import dev.gramme.protocol.core.background.BackgroundBudget;
import dev.gramme.protocol.core.background.BackgroundWork;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.dataplane.background.BackgroundAdmission;
import dev.gramme.protocol.dataplane.background.BackgroundController;
import dev.gramme.protocol.dataplane.background.BackgroundPace;
import dev.gramme.protocol.dataplane.background.BackgroundStatistics;
import dev.gramme.protocol.dataplane.background.Gates;
import dev.gramme.protocol.dataplane.background.LatencySignal;
import dev.gramme.protocol.message.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Faults that delay the delivery of some hints, but not of others. */
class HintDeliveryTest {
    private static final int MORE_THAN_A_BATCH = 40;
    private static final int MANY = 1_000;

    private final MiniCluster three = new MiniCluster(3, 3);
    private final NodeId coordinator = three.ids.get(0);
    private final NodeId absent = three.ids.get(2);

    @Test
    void undeliverable_hints_of_one_partition_do_not_delay_those_of_others() {
        List<Key> stuck = keysOf("a", 0, MORE_THAN_A_BATCH);
        Key free = keysOf("z", 7, 1).get(0);
        three.down(absent);
        stuck.forEach(key -> three.send(coordinator, three.command(key, CausalContext.EMPTY, "v")));
        three.send(coordinator, three.command(free, CausalContext.EMPTY, "v"));
        three.heal();
        three.refused = f -> f.to().equals(absent)
                && f.message() instanceof Message.ReplicaPut put
                && three.ring.partitionOf(put.key()) == 0;
        three.pass(2_000);
        assertEquals(List.of("v"), texts(three.held(absent, free)));
        three.refused = f -> false;
        three.pass(20_000);
        assertEquals(0, three.hints());
    }

    @Test
    void a_hint_acknowledged_after_the_timeout_counts_as_delivered() {
        Key key = keysOf("k", 3, 1).get(0);
        three.down(absent);
        three.put(coordinator, key, CausalContext.EMPTY, "v");
        three.heal();
        List<Message> late = new ArrayList<>();
        three.lost =
                f -> f.from().equals(absent) && f.message() instanceof Message.ReplicaPutReply && late.add(f.message());
        three.pass(500);
        assertEquals(1, late.size());
        assertTrue(three.hints() > 0);
        three.deliver(absent, coordinator, late.get(0));
        assertEquals(0, three.hints());
    }

    @Test
    void large_hints_are_delivered_a_few_at_a_time() {
        String large = "x".repeat(200 << 10);
        three.down(absent);
        keysOf("k", 3, 12).forEach(key -> three.send(coordinator, three.command(key, CausalContext.EMPTY, large)));
        three.heal();
        List<Key> sent = new ArrayList<>();
        three.lost = f -> f.to().equals(absent)
                && f.message() instanceof Message.ReplicaPut put
                && f.from().equals(coordinator)
                && sent.add(put.key());
        three.pass(150);
        assertEquals(2, sent.size(), "few enough that a client's write finds room");
        three.lost = f -> false;
        three.pass(20_000);
        assertEquals(0, three.hints());
        keysOf("k", 3, 12).forEach(key -> assertEquals(List.of(large), texts(three.held(absent, key))));
    }

    @Test
    void small_hints_are_throttled_by_their_number() {
        three.control = node -> new BackgroundController(BackgroundPace.ADAPTIVE);
        leaveHintsAndHeal();

        three.pass(1_000);

        long delivered = three.count(MetricEvent.HINT_DELIVERED);
        assertTrue(delivered >= 100 && delivered <= 200, delivered + " in the first second");
    }

    @Test
    void a_busy_owner_rests_between_batches_however_high_the_budget_is() {
        three.control = node -> new BackgroundAdmission() {
            @Override
            public void observe(LatencySignal what, long value, long nowNanos) {}

            @Override
            public BackgroundBudget of(BackgroundWork work) {
                return new BackgroundBudget() {
                    @Override
                    public boolean isOpen(long nowNanos) {
                        return true;
                    }

                    @Override
                    public int sliceBytes(int mostBytes) {
                        return Math.min(mostBytes, HintDelivery.MAX_BATCH_BYTES);
                    }

                    @Override
                    public void used(long bytes, long nowNanos) {}
                };
            }
        };
        leaveHintsAndHeal();
        three.diskMillis = 20;

        three.pass(1_000);

        assertEquals(11 * 32, three.count(MetricEvent.HINT_DELIVERED), "one batch at once, and one every 100 ms");
    }

    private void leaveHintsAndHeal() {
        three.ids.forEach(three::start);
        three.down(absent);
        for (int i = 0; i < MANY; i++) {
            three.send(coordinator, three.command(Key.of("b", "k" + i), CausalContext.EMPTY, "v"));
        }
        three.heal();
    }

    @Test
    void hints_for_a_node_that_has_left_go_to_the_new_owners_a_few_at_a_time() {
        MiniCluster four = new MiniCluster(4, 3);
        four.control = node -> new BackgroundController(BackgroundPace.ADAPTIVE);
        four.ids.forEach(four::start);
        NodeId left = four.ids.get(2);
        four.down(left);
        for (int i = 0; i < MANY; i++) {
            four.send(coordinator, four.command(Key.of("b", "k" + i), CausalContext.EMPTY, "v"));
        }
        long waiting = four.hints();
        removeFromRing(left, four);
        four.pass(500);
        long moved = four.count(MetricEvent.HINT_HANDED_ON);
        assertTrue(moved > 0 && moved < waiting / 2, moved + " of " + waiting + " under client load");
        four.pass(60_000);
        assertEquals(0, four.hints());
    }

    @Test
    void hints_for_a_node_that_has_left_do_not_wait_until_all_others_are_delivered() {
        MiniCluster five = oneSliceIn20Millis();
        NodeId back = five.ids.get(1);
        NodeId left = five.ids.get(2);
        five.down(back);
        five.down(left);
        for (int i = 0; i < MANY; i++) {
            five.send(coordinator, five.command(Key.of("b", "k" + i), CausalContext.EMPTY, "v"));
        }
        five.heal();
        removeFromRing(left, five);
        five.pass(100);
        assertTrue(five.hints(back) > 0, "the node that is back still waits for some");
        assertTrue(five.count(MetricEvent.HINT_HANDED_ON) > 0);
    }

    @Test
    void several_nodes_that_are_back_receive_their_hints_in_turn() {
        MiniCluster five = oneSliceIn20Millis();
        List<NodeId> back = five.ids.subList(1, 3);
        back.forEach(five::down);
        for (int i = 0; i < MANY; i++) {
            five.send(coordinator, five.command(Key.of("b", "k" + i), CausalContext.EMPTY, "v"));
        }
        List<Long> waiting = back.stream().map(five::hints).toList();
        five.heal();
        five.pass(60);
        for (int i = 0; i < back.size(); i++) {
            assertTrue(five.hints(back.get(i)) < waiting.get(i), back.get(i).name());
        }
    }

    @Test
    void a_hint_that_cannot_be_read_when_its_owner_confirms_it_is_delivered_again() {
        three.down(absent);
        Key key = Key.of("b", "k");
        three.send(coordinator, three.command(key, CausalContext.EMPTY, "v"));
        three.heal();
        three.lost = f -> {
            three.disks
                    .values()
                    .forEach(disk -> disk.hintsUnreadable |= f.from().equals(absent));
            return false;
        };
        three.pass(500);
        assertEquals(List.of("v"), texts(three.held(absent, key)));
        assertEquals(1, three.hints());

        three.lost = f -> false;
        three.disks.values().forEach(disk -> disk.hintsUnreadable = false);
        three.pass(500);
        assertEquals(0, three.hints());
    }

    private static MiniCluster oneSliceIn20Millis() {
        MiniCluster five = new MiniCluster(5, 3);
        five.control = node -> {
            Gates gates = new Gates();
            gates.gate(BackgroundWork.HINTS).pauseNanos = TimeUnit.MILLISECONDS.toNanos(20);
            return gates;
        };
        five.ids.forEach(five::start);
        return five;
    }

    private static void removeFromRing(NodeId left, MiniCluster nodes) {
        List<RingMember> others = nodes.ring.members().values().stream()
                .filter(member -> !member.id().equals(left))
                .toList();
        Ring without = Claim.change(nodes.ring, others);
        nodes.ids.forEach(node -> nodes.setTopology(node, Topologies.settled(without)));
    }

    @Test
    void hints_that_nobody_can_take_use_up_no_turn_of_background_work() {
        BackgroundController controller = new BackgroundController(BackgroundPace.ADAPTIVE);
        three.control = node -> controller;
        three.ids.forEach(three::start);
        three.down(absent);
        three.send(coordinator, three.command(Key.of("b", "k"), CausalContext.EMPTY, "v"));
        three.pass(2_000);
        assertEquals(1, three.hints());
        BackgroundStatistics.Work work =
                controller.statistics(Long.MAX_VALUE).work().get(BackgroundWork.HINTS);
        assertEquals(0, work.slices() + work.heldBack());
    }

    @Test
    void a_hint_stays_until_its_owner_has_it_on_disk() {
        three.down(absent);
        three.send(coordinator, three.command(Key.of("b", "k"), CausalContext.EMPTY, "v"));
        three.waitingLog = absent::equals;
        three.heal();
        three.pass(500);
        assertEquals(1, three.hints());

        three.waitingLog = node -> false;
        three.pass(2_000);
        assertEquals(0, three.hints());
    }

    private List<Key> keysOf(String prefix, int partition, int count) {
        List<Key> keys = new ArrayList<>();
        for (int i = 0; keys.size() < count; i++) {
            Key key = Key.of("b", prefix + i);
            if (three.ring.partitionOf(key) == partition) {
                keys.add(key);
            }
        }
        return keys;
    }
}

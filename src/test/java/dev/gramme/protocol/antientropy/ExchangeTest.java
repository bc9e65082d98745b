package dev.gramme.protocol.antientropy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.ring.Key;
import dev.gramme.protocol.core.report.ExchangeReport;
import dev.gramme.protocol.core.report.ExchangeStatus;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.RepairRequest;
import dev.gramme.protocol.message.TreeReply;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One exchange, from its root to the last key. */
class ExchangeTest {
    private final TwoOwners owners = new TwoOwners();
    private final TwoOwners.Owner a = owners.a;
    private final TwoOwners.Owner b = owners.b;

    private void both(int keys) {
        for (int i = 0; i < keys; i++) {
            a.put("k" + i, 1, i + 1, "v");
            b.put("k" + i, 1, i + 1, "v");
        }
    }

    private static ExchangeStatus all(List<ExchangeReport> exchanged) {
        List<ExchangeStatus> outcomes =
                exchanged.stream().map(ExchangeReport::status).distinct().toList();
        assertEquals(1, outcomes.size(), () -> outcomes.toString());
        return outcomes.getFirst();
    }

    @Test
    void replicas_that_are_equal_find_that_by_one_question_and_one_answer_of_a_few_bytes() {
        both(200);
        List<ExchangeReport> exchanged = owners.compare();
        assertEquals(ExchangeStatus.EQUAL, all(exchanged));
        assertEquals(TwoOwners.PARTITIONS, exchanged.size());
        assertEquals(2 * TwoOwners.PARTITIONS, owners.sent.size());
        assertTrue(owners.bytes < 64 * TwoOwners.PARTITIONS, () -> owners.bytes + " bytes");
    }

    @Test
    void a_requested_repair_waits_for_an_earlier_exchange_of_the_same_replicas() {
        TwoOwners slow = new TwoOwners(new ExchangeLimits(2 * TwoOwners.PARTITIONS, 3_600_000));
        for (int i = 0; i < 50; i++) {
            slow.b.put("k" + i, 1, i + 1, "v");
        }
        slow.isLost = message -> true;
        slow.a.askNow("another bucket");
        slow.pass(TwoOwners.TICK_MILLIS);
        List<Message> delayed = List.copyOf(slow.sent);
        slow.isLost = message -> false;

        slow.a.askNow("b");
        slow.pass(TwoOwners.TICK_MILLIS);
        slow.redeliver(delayed);
        slow.pass(200);

        assertTrue(slow.areEqual());
    }

    @Test
    void each_learns_what_only_the_other_knows() {
        both(50);
        a.put("only at a", 2, 1, "x");
        b.put("only at b", 3, 1, "y");
        a.put("both", 4, 1, "left");
        b.put("both", 5, 1, "right");
        List<ExchangeReport> exchanged = owners.compare();
        assertTrue(owners.areEqual());
        assertEquals(2, a.stateOf("both").siblings().size());
        assertEquals(
                2, exchanged.stream().mapToLong(ExchangeReport::repairedHere).sum());
        assertEquals(
                2, exchanged.stream().mapToLong(ExchangeReport::repairedThere).sum());
        assertEquals(ExchangeStatus.EQUAL, all(owners.compare()));
    }

    @Test
    void only_leaves_that_differ_are_looked_into() {
        both(500);
        b.put("k7", 2, 1, "x");
        owners.compare();
        assertTrue(owners.areEqual());
        assertEquals(1, owners.sent(RepairRequest.LeafKeys.class).size());
        assertEquals(
                1, owners.sent(RepairRequest.LeafKeys.class).getFirst().leaves().size());
        assertEquals(3, owners.sent(RepairRequest.TreeNodes.class).size() - TwoOwners.PARTITIONS + 1);
        assertEquals(
                1,
                owners.sent(RepairRequest.RepairStates.class).getFirst().keys().size());
        assertEquals(0, owners.sent(Message.ReplicaPut.class).size());
    }

    @Test
    void leaves_that_only_the_other_has_are_fetched_without_comparing_their_keys() {
        both(500);
        Random random = new Random(5);
        for (int i = 0; i < 3_000; i++) {
            b.put("one of many" + i, 2, i + 1, "x".repeat(random.nextInt(5_000)));
        }
        owners.compare();
        assertTrue(owners.areEqual());
        long compared = owners.sent(RepairRequest.RepairStates.class).stream()
                .mapToLong(request -> request.keys().size())
                .sum();
        assertTrue(compared < 200, compared + " keys were in leaves that both have");
        assertEquals(0, owners.sent(Message.ReplicaPut.class).size());
        assertEquals(ExchangeStatus.EQUAL, all(owners.compare()));
    }

    @Test
    void everything_goes_to_who_has_nothing_whichever_of_them_asks() {
        for (int i = 0; i < 3_000; i++) {
            a.put("k" + i, 1, i + 1, "v");
        }
        owners.compare();
        assertTrue(owners.areEqual());
        a.trees.clear();
        owners.compare();
        assertTrue(owners.areEqual());
        assertTrue(owners.areEqual());
        assertEquals(3_000, keysOf(a));
    }

    @Test
    void a_leaf_of_more_keys_than_a_message_takes_is_told_page_by_page() {
        Random random = new Random(7);
        Key first = Key.of("b", "0");
        int leaf = leafOf(first);
        int found = 0;
        for (int i = 0; found < 40; i++) {
            Key key = Key.of("b", "k" + i);
            if (a.ring.partitionOf(key) == a.ring.partitionOf(first) && leafOf(key) == leaf) {
                found++;
                TwoOwners.Owner holder = random.nextBoolean() ? a : b;
                holder.put(key, 1, i + 1, "v");
                if (random.nextInt(3) == 0) {
                    (holder == a ? b : a).put(key, 2, i + 1, "w");
                }
            }
        }
        LeafPages pages = new LeafPages(a, b, a.ring.partitionOf(first), leaf);
        pages.assertSameWhateverThePages(random);
    }

    private static int keysOf(TwoOwners.Owner owner) {
        int keys = 0;
        for (int p = 0; p < TwoOwners.PARTITIONS; p++) {
            keys += owner.trees.states(p).size();
        }
        return keys;
    }

    private int leafOf(Key key) {
        return MerkleTree.leafOf(key.token(), TwoOwners.PARTITIONS);
    }

    @Test
    @Tag("slow")
    void lost_doubled_and_late_messages_leave_both_equal() {
        for (int seed = 1; seed <= 20; seed++) {
            TwoOwners pair = new TwoOwners();
            Random random = new Random(seed);
            for (int i = 0; i < 300; i++) {
                (random.nextBoolean() ? pair.a : pair.b)
                        .put("k" + random.nextInt(200), random.nextInt(3) + 1, i + 1, "v" + i);
            }
            pair.isLost = m -> random.nextInt(10) == 0;
            pair.isDuplicated = m -> random.nextInt(5) == 0;
            pair.a.askNow(null);
            pair.pass(60_000);
            pair.redeliver(List.copyOf(pair.sent).stream()
                    .filter(m -> random.nextInt(4) == 0)
                    .toList());
            pair.isLost = m -> false;
            pair.compare();
            assertTrue(pair.areEqual(), "seed " + seed);
        }
    }

    @Test
    void keys_that_change_meanwhile_are_no_trouble() {
        both(100);
        Random random = new Random(3);
        for (int i = 0; i < 50; i++) {
            b.put("new" + i, 2, i + 1, "x");
        }
        owners.dropBeforeDelivery = m -> {
            int n = random.nextInt(150);
            (random.nextBoolean() ? a : b).put((n < 100 ? "k" : "new") + n, 5, 1_000 + owners.sent.size(), "later");
            return false;
        };
        owners.compare();
        owners.dropBeforeDelivery = m -> false;
        owners.compare();
        assertTrue(owners.areEqual());
    }

    @Test
    void a_peer_that_goes_by_another_ring_refuses() {
        b.put("k", 1, 1, "v");
        b.ring = dev.gramme.model.ring.Ring.empty(TwoOwners.PARTITIONS, 2);
        assertEquals(ExchangeStatus.REFUSED, all(owners.compare()));
        b.ring = a.ring;
        owners.compare();
        assertTrue(owners.areEqual());
    }

    @Test
    void a_peer_that_never_answers_is_given_up() {
        both(10);
        owners.isLost = m -> true;
        a.askNow(null);
        owners.pass(Exchange.ATTEMPTS * Exchange.TIMEOUT_MILLIS + 1_000);
        assertEquals(ExchangeStatus.SILENT, all(a.exchanged));
        assertEquals(0, a.requestsLeft);
    }

    @Test
    void large_states_are_sent_a_few_at_a_time() {
        for (int i = 0; i < 24; i++) {
            a.put("k" + i, 1, i + 1, "v".repeat(Exchange.MAX_BYTES_IN_FLIGHT / 2));
        }
        owners.isLost = m -> m instanceof Message.ReplicaPut;
        owners.compare();
        assertEquals(
                2 * TwoOwners.PARTITIONS, owners.sent(Message.ReplicaPut.class).size());

        owners.isLost = m -> false;
        owners.pass(Exchange.TIMEOUT_MILLIS);
        assertTrue(owners.areEqual());
    }

    @Test
    void a_request_that_was_given_up_while_it_waited_is_not_answered() {
        b.answerGate.open = false;
        a.askNow(null);
        owners.pass(10);
        owners.isLost = m -> true;
        owners.pass(Exchange.TIMEOUT_MILLIS);

        b.answerGate.open = true;
        owners.pass(10);
        assertEquals(List.of(), owners.sent(TreeReply.class));
    }

    @Test
    void a_message_that_can_not_be_delivered_ends_the_exchange_at_once() {
        owners.isLost = m -> true;
        a.askNow(null);
        owners.pass(10);
        a.undeliverable(owners.sent(RepairRequest.TreeNodes.class).getFirst());
        assertEquals(ExchangeStatus.SILENT, a.exchanged.getFirst().status());
    }

    @Test
    void a_full_disk_here_or_there_is_said() {
        b.put("k", 1, 1, "v");
        a.writable = false;
        assertTrue(owners.compare().stream().anyMatch(e -> e.status() == ExchangeStatus.FULL));
        a.writable = true;
        a.put("l", 1, 2, "w");
        b.writable = false;
        assertTrue(owners.compare().stream().anyMatch(e -> e.status() == ExchangeStatus.FULL));
    }

    @Test
    void a_peer_whose_disk_is_full_is_read_to_the_end() {
        for (int i = 0; i < 300; i++) {
            a.put("mine" + i, 1, i + 1, "v");
            b.put("theirs" + i, 2, i + 1, "v");
        }
        b.writable = false;
        owners.compare();
        for (int i = 0; i < 300; i++) {
            assertFalse(a.stateOf("theirs" + i).isEmpty(), "key " + i);
        }
    }

    @Test
    void a_store_that_can_not_be_read_here_or_there_is_said() {
        both(10);
        b.unreadable = true;
        assertEquals(ExchangeStatus.BROKEN, all(owners.compare()));
        b.unreadable = false;
        a.unreadable = true;
        assertEquals(ExchangeStatus.BROKEN, all(owners.compare()));
    }

    @Test
    void a_tree_that_is_not_built_is_built_first_slice_by_slice_on_either_side() {
        a.put("k", 1, 1, "v");
        a.unbuilt = 20;
        assertEquals(
                ExchangeStatus.REPAIRED,
                owners.compare().stream()
                        .map(ExchangeReport::status)
                        .filter(o -> o != ExchangeStatus.EQUAL)
                        .findFirst()
                        .orElseThrow());
        b.unbuilt = 20;
        assertTrue(owners.compare().stream().anyMatch(e -> e.status() == ExchangeStatus.BUSY));
        assertEquals(0, b.unbuilt);
        assertEquals(ExchangeStatus.EQUAL, a.exchanged.getLast().status());
        assertEquals(0, a.requestsLeft);
        assertEquals(ExchangeStatus.EQUAL, all(owners.compare()));
    }

    @Test
    void a_tree_that_cannot_be_built_does_not_hold_up_the_other_partitions() {
        a.unbuildable = 1;
        List<ExchangeReport> reports = owners.compare();
        assertEquals(TwoOwners.PARTITIONS - 1, count(reports, ExchangeStatus.EQUAL));
        assertTrue(count(reports, ExchangeStatus.BROKEN) > 0);
    }

    @Test
    void a_tree_that_can_be_built_again_does_not_count_as_failed() {
        TreeBuildQueue queue = new TreeBuildQueue(a, a.exchangeGate);
        a.unbuildable = 1;
        queue.add(1);
        queue.tick(new TwoOwners().a.event());
        a.unbuildable = -1;
        queue.add(1);
        queue.tick(new TwoOwners().a.event());
        assertFalse(queue.takeFailed(1));
    }

    private static long count(List<ExchangeReport> reports, ExchangeStatus status) {
        return reports.stream().filter(report -> report.status() == status).count();
    }

    @Test
    void of_one_bucket_only_its_keys_are_repaired() {
        b.put(Key.of("meant", "k"), 1, 1, "v");
        b.put(Key.of("other", "k"), 1, 2, "v");
        a.put(Key.of("meant", "l"), 1, 3, "v");
        a.put(Key.of("other", "l"), 1, 4, "v");
        a.askNow("meant");
        owners.pass(1_000);
        assertEquals(
                1, a.exchanged.stream().mapToLong(ExchangeReport::repairedHere).sum());
        assertEquals(
                1, a.exchanged.stream().mapToLong(ExchangeReport::repairedThere).sum());
        assertFalse(owners.areEqual());
        owners.compare();
        assertTrue(owners.areEqual());
    }

    @Test
    void repairs_of_one_bucket_do_not_postpone_the_regular_exchanges() {
        TwoOwners often = new TwoOwners(new ExchangeLimits(4, 5_000));
        often.pass(40_000);
        IntStream.range(0, 20).forEach(i -> often.b.put(Key.of("other", "k" + i), 1, i + 1, "v"));

        for (int second = 0; second < 15; second++) {
            often.a.askNow("meant");
            often.pass(1_000);
        }

        assertTrue(often.areEqual());
    }

    @Test
    void an_owner_whose_clients_need_the_time_answers_when_they_do_not() {
        both(20);
        b.put("one more", 2, 1, "x");
        b.answerGate.open = false;
        assertEquals(List.of(), owners.compare());
        owners.pass(3_000);
        assertEquals(List.of(), a.exchanged);
        b.answerGate.open = true;
        owners.pass(1_000);
        assertTrue(owners.areEqual());
        assertTrue(b.answerGate.took > 0);
    }

    @Test
    void who_begins_an_exchange_waits_for_its_own_clients_too() {
        b.put("one more", 2, 1, "x");
        a.exchangeGate.open = false;
        owners.compare();
        assertEquals(0, owners.sent.size());
        a.exchangeGate.open = true;
        owners.pass(1_000);
        assertTrue(owners.areEqual());
        assertTrue(a.exchangeGate.took > 0);
    }

    @Test
    void leaves_of_which_a_node_holds_little_are_fetched_whole() {
        TwoOwners owners = new TwoOwners(ExchangeLimits.DEFAULT, 1);
        int keys = 40_000;
        for (int i = 0; i < keys; i++) {
            (i % 4 == 0 ? owners.a : owners.b).put("key" + i, 1, i + 1, "value");
        }

        owners.compare();

        assertTrue(owners.areEqual());
        int fetchedByName = owners.sent(RepairRequest.RepairStates.class).stream()
                .mapToInt(request -> request.keys().size())
                .sum();
        assertTrue(fetchedByName < keys / 8, fetchedByName + " keys");
    }
}

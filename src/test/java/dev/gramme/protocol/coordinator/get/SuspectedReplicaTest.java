package dev.gramme.protocol.coordinator.get;

import static dev.gramme.protocol.dataplane.MiniCluster.options;
import static dev.gramme.protocol.dataplane.MiniCluster.texts;
import static dev.gramme.protocol.dataplane.MiniCluster.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.protocol.dataplane.MiniCluster;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A node freezes while requests wait for it. Once the failure detector suspects it, requests turn to other nodes. Those
 * that need it wait until it is down.
 */
class SuspectedReplicaTest {
    private static final Liveness SUSPECT = new Liveness(Liveness.State.SUSPECT, true);
    private static final Key KEY = Key.of("b", "k");

    private static long send(MiniCluster cluster, NodeId at, int w, boolean strict) {
        return cluster.send(at, with(cluster.command(KEY, CausalContext.EMPTY, "v"), options(0, w, strict, 5_000)));
    }

    @Test
    void a_put_that_can_no_longer_reach_w_is_answered_at_once() {
        for (boolean strict : List.of(false, true)) {
            MiniCluster three = new MiniCluster(3, 3);
            NodeId frozen = three.ids.get(2);
            three.silentlyDown(frozen);
            long request = send(three, three.ids.get(0), 3, strict);
            three.pass(1_000);
            three.publish(frozen, SUSPECT);
            assertNull(three.puts.get(request), "it may only be slow");
            three.publish(frozen, Liveness.DOWN);
            PutOutcome.Indeterminate outcome =
                    assertInstanceOf(PutOutcome.Indeterminate.class, three.puts.get(request));
            assertTrue(outcome.detail().contains("no answer from [n3]"), outcome.detail());
            three.heal();
            three.pass(2_000);
            assertEquals(List.of("v"), texts(three.held(frozen, KEY)), "it gets the write when it is back");
        }
    }

    @Test
    void a_spare_node_replaces_an_owner_as_soon_as_it_is_suspected() {
        MiniCluster four = new MiniCluster(4, 3);
        List<NodeId> owners = four.owners(KEY);
        four.silentlyDown(owners.get(2));
        long request = send(four, owners.get(0), 3, false);
        four.pass(50);
        four.publish(owners.get(2), SUSPECT);
        assertInstanceOf(PutOutcome.Written.class, four.puts.get(request));
    }

    @Test
    void a_put_forwarded_to_a_frozen_node_goes_to_the_next_as_soon_as_it_is_suspected() {
        MiniCluster three = new MiniCluster(3, 3);
        NodeId frozen = three.ids.get(2);
        three.silentlyDown(frozen);
        long request = three.send(
                three.ids.get(0),
                with(three.command(KEY, CausalContext.EMPTY, "v"), RequestOptions.DEFAULT.withPreferred(frozen)));
        three.pass(50);
        assertNull(three.puts.get(request));
        three.publish(frozen, SUSPECT);
        assertInstanceOf(PutOutcome.Written.class, three.puts.get(request));
    }

    /** One node is restarting, and another one pauses for a moment. */
    @Test
    void requests_wait_for_a_suspect_if_they_would_fail_without_it() {
        MiniCluster three = new MiniCluster(3, 3);
        NodeId at = three.ids.get(0);
        NodeId frozen = three.ids.get(2);
        three.publish(three.ids.get(1), Liveness.DOWN);
        List<MiniCluster.Flight> held = new ArrayList<>();
        three.lost = flight -> !flight.to().equals(at) && held.add(flight);
        long before = send(three, at, 2, false);
        three.publish(frozen, SUSPECT);
        long put = send(three, at, 2, false);
        long get = three.send(at, new GetCommand(KEY, options(2, 0, false, 5_000)));
        three.pass(500);
        assertNull(three.puts.get(before));
        assertNull(three.puts.get(put));
        assertNull(three.gets.get(get));
        three.lost = flight -> false;
        held.forEach(flight -> three.deliver(flight.from(), flight.to(), flight.message()));
        three.pass(100);
        assertInstanceOf(PutOutcome.Written.class, three.puts.get(before));
        assertInstanceOf(PutOutcome.Written.class, three.puts.get(put));
        assertInstanceOf(GetOutcome.Read.class, three.gets.get(get));
    }

    @Test
    void requests_that_began_without_a_suspect_turn_to_it_when_it_recovers_and_another_node_freezes() {
        for (boolean strict : List.of(false, true)) {
            MiniCluster three = new MiniCluster(3, 3);
            NodeId at = three.ids.get(0);
            three.publish(three.ids.get(1), SUSPECT);
            three.silentlyDown(three.ids.get(2));
            long put = send(three, at, 2, strict);
            long get = three.send(at, new GetCommand(KEY, options(2, 0, strict, 5_000)));

            three.publish(three.ids.get(1), Liveness.UP);
            three.publish(three.ids.get(2), SUSPECT);

            assertInstanceOf(PutOutcome.Written.class, three.puts.get(put));
            assertInstanceOf(GetOutcome.Read.class, three.gets.get(get));
        }
    }

    @Test
    void requests_ask_a_suspect_that_stays_suspected_when_another_owner_is_silent() {
        MiniCluster five = new MiniCluster(5, 3);
        List<NodeId> owners = five.owners(KEY);
        five.publish(owners.get(1), SUSPECT);
        five.silentlyDown(owners.get(2));
        RequestOptions strict = options(2, 2, true, 1_000);
        NodeId at = owners.get(0);

        assertInstanceOf(
                PutOutcome.Written.class, five.put(at, with(five.command(KEY, CausalContext.EMPTY, "v"), strict)));
        assertInstanceOf(GetOutcome.Read.class, five.get(at, KEY, strict));
    }

    @Test
    void a_strict_put_is_forwarded_to_a_suspect_if_all_owners_are_suspected() {
        MiniCluster five = new MiniCluster(5, 3);
        five.owners(KEY).forEach(owner -> five.publish(owner, SUSPECT));
        assertInstanceOf(PutOutcome.Written.class, five.puts.get(send(five, five.nonOwner(KEY), 2, true)));
    }

    @Test
    void a_put_asks_again_until_its_deadline_while_a_node_that_it_needs_has_no_connection() {
        MiniCluster three = new MiniCluster(3, 3);
        three.refused = flight -> true;
        long request = send(three, three.ids.get(0), 2, false);
        three.pass(2_000);
        three.refused = flight -> false;
        three.pass(200);
        assertInstanceOf(PutOutcome.Written.class, three.puts.get(request));
    }

    @Test
    void a_put_whose_possible_coordinators_are_all_down_is_answered_at_once() {
        MiniCluster four = new MiniCluster(4, 3);
        List<NodeId> owners = four.owners(KEY);
        owners.forEach(four::silentlyDown);
        long request = send(four, four.nonOwner(KEY), 2, true);
        four.pass(50);
        owners.forEach(owner -> four.publish(owner, SUSPECT));
        assertNull(four.puts.get(request), "they may only be slow");
        owners.forEach(owner -> four.publish(owner, Liveness.DOWN));
        assertInstanceOf(PutOutcome.Indeterminate.class, four.puts.get(request));
    }

    @Test
    void a_strict_read_that_can_no_longer_reach_r_is_answered_at_once() {
        MiniCluster three = new MiniCluster(3, 3);
        NodeId frozen = three.ids.get(2);
        three.silentlyDown(frozen);
        long request = three.send(three.ids.get(0), new GetCommand(KEY, options(3, 0, true, 5_000)));
        three.pass(50);
        three.publish(frozen, SUSPECT);
        assertNull(three.gets.get(request), "it may only be slow");
        three.publish(frozen, Liveness.DOWN);
        assertEquals(Failure.UNAVAILABLE, ((GetOutcome.Failed) three.gets.get(request)).failure());
    }

    @Test
    void fallbacks_answer_a_sloppy_read_when_all_owners_are_suspected() {
        MiniCluster five = new MiniCluster(5, 3);
        List<NodeId> owners = five.owners(KEY);
        owners.forEach(five::silentlyDown);
        long request = five.send(five.nonOwner(KEY), new GetCommand(KEY, options(2, 0, false, 5_000)));
        five.pass(50);
        assertNull(five.gets.get(request));
        owners.forEach(owner -> five.publish(owner, SUSPECT));
        five.pass(400);

        assertInstanceOf(GetOutcome.Read.class, five.gets.get(request));
    }

    @Test
    void a_refusal_suggests_a_sloppy_quorum_only_for_strict_requests() {
        MiniCluster three = new MiniCluster(3, 3);
        three.ids.subList(1, 3).forEach(three::down);
        for (boolean strict : List.of(false, true)) {
            long put = send(three, three.ids.get(0), 2, strict);
            long get = three.send(three.ids.get(0), new GetCommand(KEY, options(2, 0, strict, 5_000)));
            String refusedPut = ((PutOutcome.Failed) three.puts.get(put)).detail();
            String refusedGet = ((GetOutcome.Failed) three.gets.get(get)).detail();
            assertEquals(strict, refusedPut.contains("quorum=sloppy"), refusedPut);
            assertEquals(strict, refusedGet.contains("quorum=sloppy"), refusedGet);
        }
    }
}

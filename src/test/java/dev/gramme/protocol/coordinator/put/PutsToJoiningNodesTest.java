package dev.gramme.protocol.coordinator.put;

import static dev.gramme.protocol.dataplane.MiniCluster.options;
import static dev.gramme.protocol.dataplane.MiniCluster.texts;
import static dev.gramme.protocol.dataplane.MiniCluster.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.dataplane.DataPlaneSettings;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.dataplane.PlaneSettings;
import dev.gramme.protocol.dataplane.TransitionCluster;
import dev.gramme.protocol.message.PurgeReply;
import dev.gramme.protocol.tombstone.PurgeLimits;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * n4 joins the ring of n1, n2 and n3. It accepts no write before the owners have told it which tombstones were purged.
 */
class PutsToJoiningNodesTest {
    private static final int TIMEOUT_MILLIS = 2_000;

    private static final DataPlaneSettings SETTINGS =
            PlaneSettings.builder().purges(new PurgeLimits(20_000, 50, 5)).build();

    private final TransitionCluster four = TransitionCluster.of(4, 3, SETTINGS);
    private final MiniCluster nodes = four.nodes;
    private final NodeId joiningNode = four.id(4);

    /** A key that n4 gains, while the answers of the owners to n4 are lost. */
    private Key untold() {
        nodes.lost = flight -> flight.message() instanceof PurgeReply.Keys;
        four.propose(nodes.ids);
        four.setPhaseOfAll(null, false);
        return four.movingKey(joiningNode, null);
    }

    /** An owner by both rings, or the one that gives the key's partition to the joining node. */
    private static NodeId owner(Key key, boolean staying, TransitionCluster cluster) {
        int partition = cluster.settled.partitionOf(key);
        return cluster.settled.owners(partition).stream()
                .filter(owner -> cluster.target().owns(owner, partition) == staying)
                .findFirst()
                .orElseThrow();
    }

    private long putAtAll(Key key, NodeId coordinator, boolean strict) {
        PutCommand command = nodes.command(key, CausalContext.EMPTY, "v");
        return nodes.send(coordinator, with(command, options(0, 3, strict, TIMEOUT_MILLIS)));
    }

    @Test
    void a_strict_put_that_needs_the_joining_node_asks_it_again_until_it_accepts() {
        Key key = untold();
        long request = putAtAll(key, owner(key, true, four), true);
        nodes.pass(60);
        assertNull(nodes.puts.get(request));

        nodes.lost = flight -> false;
        nodes.pass(340);

        assertInstanceOf(PutOutcome.Written.class, nodes.puts.get(request));
        assertEquals(1, texts(nodes.held(joiningNode, key)).size());
        assertTrue(nodes.count(MetricEvent.PUT_ASKED_AGAIN) > 1);
    }

    @Test
    void a_strict_put_waits_for_the_joining_node_until_the_deadline() {
        Key key = untold();
        long request = putAtAll(key, owner(key, true, four), true);
        nodes.pass(500);
        assertNull(nodes.puts.get(request));
        nodes.pass(5_000);

        PutOutcome.Indeterminate outcome = assertInstanceOf(PutOutcome.Indeterminate.class, nodes.puts.get(request));
        assertEquals(2, outcome.acks());
    }

    @ParameterizedTest(name = "coordinated by an owner that stays: {0}")
    @ValueSource(booleans = {true, false})
    void the_owner_that_gives_the_key_away_takes_the_place_of_the_joining_node(boolean staying) {
        Key key = untold();
        NodeId formerOwner = owner(key, false, four);
        long request = putAtAll(key, owner(key, staying, four), false);
        assertEquals(0, nodes.planes.get(owner(key, staying, four)).requestsInFlight());
        nodes.pass(20);

        PutOutcome.Written written = assertInstanceOf(PutOutcome.Written.class, nodes.puts.get(request));
        assertEquals(3, written.acks());
        assertNotNull(nodes.disks.get(formerOwner).hint(key, joiningNode));

        nodes.lost = flight -> false;
        nodes.pass(5_000);
        assertEquals(1, texts(nodes.held(joiningNode, key)).size());
        assertEquals(0, nodes.hints());
    }

    @Test
    void the_fallback_of_the_owner_that_gives_the_key_away_takes_the_place_of_the_joining_node_too() {
        TransitionCluster five = TransitionCluster.of(5, 4, SETTINGS);
        five.nodes.lost = flight -> flight.message() instanceof PurgeReply.Keys;
        five.propose(five.nodes.ids);
        five.setPhaseOfAll(null, false);
        NodeId newOwner = five.id(5);
        Key key = five.movingKey(newOwner, null);
        List<NodeId> owners = five.settled.owners(five.settled.partitionOf(key));
        NodeId formerOwner = owner(key, false, five);
        NodeId fallback = five.settled.memberIds().stream()
                .filter(node -> !owners.contains(node))
                .findFirst()
                .orElseThrow();
        five.nodes.down(formerOwner);

        PutCommand command =
                with(five.nodes.command(key, CausalContext.EMPTY, "v"), options(0, 3, false, TIMEOUT_MILLIS));
        PutOutcome.Written written =
                assertInstanceOf(PutOutcome.Written.class, five.nodes.put(owner(key, true, five), command));

        assertEquals(3, written.acks());
        assertNotNull(five.nodes.disks.get(fallback).hint(key, formerOwner));
        assertNotNull(five.nodes.disks.get(fallback).hint(key, newOwner));
    }

    @Test
    void a_put_that_does_not_need_the_joining_node_does_not_wait_for_it() {
        Key key = untold();
        int partition = four.settled.partitionOf(key);
        PutCommand command = nodes.command(key, CausalContext.EMPTY, "v");
        long request = nodes.send(four.settled.owners(partition).get(0), command);
        assertInstanceOf(PutOutcome.Written.class, nodes.puts.get(request));
        nodes.pass(500);
        assertEquals(0, nodes.count(MetricEvent.PUT_ASKED_AGAIN));
        assertTrue(nodes.hints() > 0);

        nodes.lost = flight -> false;
        nodes.pass(5_000);

        assertEquals(0, nodes.hints());
        assertEquals(1, texts(nodes.held(joiningNode, key)).size());
    }
}

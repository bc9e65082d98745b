package dev.gramme.protocol.coordinator.put;

import static dev.gramme.protocol.coordinator.FiveNodes.OTHERS;
import static dev.gramme.protocol.coordinator.FiveNodes.OWNERS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.PreferenceList.Entry;
import dev.gramme.protocol.coordinator.FiveNodes;
import dev.gramme.protocol.coordinator.PeerLatency;
import dev.gramme.protocol.core.ClusterState;
import java.util.List;
import org.junit.jupiter.api.Test;

class WritePlanTest {
    private static final NodeId SELF = OWNERS.get(0);
    private static final NodeId SECOND = OWNERS.get(1);
    private static final NodeId THIRD = OWNERS.get(2);

    private static WritePlan plan(boolean strict, NodeId self, ClusterState cluster) {
        return WritePlan.of(FiveNodes.PARTITION, strict, self, cluster);
    }

    @Test
    void an_owner_sends_the_version_to_the_other_owners() {
        WritePlan plan = plan(false, SELF, FiveNodes.without());
        assertNull(plan.ownHintFor());
        assertEquals(List.of(Entry.primary(SECOND), Entry.primary(THIRD)), plan.others());
        assertEquals(OTHERS, plan.fallbacks());
        assertEquals(List.of(OWNERS), plan.quorums());
    }

    @Test
    void a_fallback_takes_the_place_of_an_owner_that_is_down() {
        WritePlan plan = plan(false, SELF, FiveNodes.without(THIRD));
        assertEquals(List.of(Entry.primary(SECOND), Entry.fallback(OTHERS.get(0), THIRD)), plan.others());
        assertEquals(List.of(OTHERS.get(1)), plan.fallbacks());
        assertEquals(List.of(), plan.unserved());
    }

    @Test
    void the_coordinator_keeps_the_hint_if_no_healthy_node_is_left_or_only_owners_count() {
        ClusterState three = FiveNodes.without(THIRD, OTHERS.get(0), OTHERS.get(1));
        assertEquals(List.of(THIRD), plan(false, SELF, three).unserved());
        WritePlan strict = plan(true, SELF, FiveNodes.without(THIRD));
        assertEquals(List.of(THIRD), strict.unserved());
        assertEquals(List.of(Entry.primary(SECOND)), strict.others());
        assertEquals(List.of(), strict.fallbacks());
        assertTrue(strict.strictRing() > 0);
    }

    @Test
    void a_node_that_owns_nothing_coordinates_as_a_fallback() {
        WritePlan listed = plan(false, OTHERS.get(0), FiveNodes.without(SECOND));
        assertEquals(SECOND, listed.ownHintFor());
        assertEquals(List.of(Entry.primary(SELF), Entry.primary(THIRD)), listed.others());
        WritePlan unlisted = plan(false, OTHERS.get(0), FiveNodes.without());
        assertEquals(SELF, unlisted.ownHintFor());
        assertEquals(List.of(OTHERS.get(1)), unlisted.fallbacks());
    }

    @Test
    void nodes_with_too_many_unanswered_messages_are_not_reachable() {
        PeerLatency latency = new PeerLatency(1);
        WritePlan plan = plan(false, SELF, FiveNodes.without(OTHERS.get(1)));
        assertEquals(4, plan.reachable(0, latency));
        latency.sent(SECOND);
        latency.sent(OTHERS.get(0));
        assertEquals(2, plan.reachable(0, latency));
    }
}

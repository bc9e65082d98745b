package dev.gramme.model.ring;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.ring.claim.Claim;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ClusterViewTest {
    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");
    private static final Topology TWO = Topologies.settled(Claim.first(
            8,
            2,
            List.of(
                    new RingMember(A, "z", RingMember.DEFAULT_WEIGHT),
                    new RingMember(B, "z", RingMember.DEFAULT_WEIGHT))));

    @Test
    void a_format_is_understood_by_all_if_all_members_are_known_and_none_is_older() {
        assertFalse(view(List.of(A), new TreeMap<>()).allSupport(7), "nothing is known of b yet");
        assertFalse(view(List.of(A, B), new TreeMap<>(Collections.singletonMap(B, 6)))
                .allSupport(7));
        assertTrue(view(List.of(A, B), new TreeMap<>(Collections.singletonMap(B, 6)))
                .allSupport(6));
        assertTrue(view(List.of(A, B), new TreeMap<>()).allSupport(7));
    }

    @Test
    void an_unknown_member_prevents_only_the_first_use_of_a_format() {
        ClusterView view = view(List.of(A), new TreeMap<>());
        assertTrue(view.noneLacks(7));
        assertFalse(view.mayUse(7, /* isAlreadyInUse= */ false));
        assertTrue(view.mayUse(7, /* isAlreadyInUse= */ true));
    }

    @Test
    void an_older_member_ends_the_use_of_a_format() {
        ClusterView view = view(List.of(A, B), new TreeMap<>(Collections.singletonMap(B, 6)));
        assertFalse(view.noneLacks(7));
        assertFalse(view.mayUse(7, /* isAlreadyInUse= */ true));
        assertTrue(view.mayUse(6, /* isAlreadyInUse= */ false));
    }

    private static ClusterView view(List<NodeId> heardOf, SortedMap<NodeId, Integer> formers) {
        SortedMap<NodeId, Long> bootIds = new TreeMap<>();
        heardOf.forEach(node -> bootIds.put(node, 1L));
        return Views.of(TWO, new TreeMap<>(), Collections.emptySortedSet(), formers, bootIds);
    }
}

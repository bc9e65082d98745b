package dev.gramme.protocol.node.admin;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.claim.Claim;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PlanWarningsTest {
    private static final List<RingMember> MEMBERS = Stream.of("n1", "n2", "n3", "n4")
            .map(name -> new RingMember(new NodeId(name), "z", 100))
            .toList();

    private static String warnings(int removed) {
        Ring before = Claim.first(16, 2, MEMBERS);
        List<RingMember> left = MEMBERS.subList(removed, MEMBERS.size());
        TreeSet<NodeId> excluded = new TreeSet<>(
                MEMBERS.subList(0, removed).stream().map(RingMember::id).toList());
        return String.join("\n", PlanWarnings.of(before, Claim.change(before, left), excluded));
    }

    @Test
    void a_plan_that_removes_all_owners_of_a_partition_says_so() {
        assertFalse(warnings(1).contains("lose all their copies"));
        assertTrue(warnings(2).contains("partitions lose all their copies"));
    }

    @Test
    void a_plan_that_removes_half_of_the_members_warns_of_a_split_network() {
        assertFalse(warnings(1).contains("the network is split"));
        assertTrue(warnings(2).contains("the network is split"));
    }

    @Test
    void a_plan_that_removes_most_members_warns_of_their_return() {
        assertFalse(warnings(2).contains("do not start them again"));
        assertTrue(warnings(3).contains("do not start them again"));
    }
}

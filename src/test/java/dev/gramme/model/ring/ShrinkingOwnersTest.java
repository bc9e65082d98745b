package dev.gramme.model.ring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The sources and successors of a partition whose owners change. A node's first letter is its zone. */
class ShrinkingOwnersTest {
    private static List<NodeId> nodes(String names) {
        return Stream.of(names.split(" ")).map(NodeId::new).toList();
    }

    private static Ring ring(long version, String owners) {
        SortedMap<NodeId, RingMember> members = new TreeMap<>();
        nodes(owners).forEach(id -> members.put(id, new RingMember(id, id.name().substring(0, 1), 100)));
        return new Ring(version, 3, members, List.of(nodes(owners)));
    }

    private static Topology change(String before, String after) {
        Proposal proposal = new Proposal(1, new NodeId("r1"), 1, ring(2, after), new TreeSet<>());
        return new Topology(1, ring(1, before), proposal, Phase.PREPARED, true, new BitSet(), false);
    }

    @Test
    void all_owners_of_a_smaller_set_copy_from_all_others_and_inherit_late_hints() {
        Topology topology = change("r1 r2 r3", "r1 r4");
        assertThat(topology.sources(0, new NodeId("r1"))).isEqualTo(nodes("r2 r3"));
        assertThat(topology.sources(0, new NodeId("r4"))).isEqualTo(nodes("r1 r2 r3"));
        assertThat(topology.successors(0, new NodeId("r3"))).isEqualTo(nodes("r1 r4"));
    }

    @Test
    void the_last_owner_of_a_site_copies_from_those_that_leave_it() {
        assertThat(change("r1 r2 r3", "r1 o1 b1").sources(0, new NodeId("r1"))).isEqualTo(nodes("r2 r3"));
    }

    @Test
    void an_owner_that_stays_copies_nothing_if_one_place_changes_hands() {
        Topology topology = change("r1 r2 r3", "r1 r2 o1");
        assertThat(topology.receives(new NodeId("r1"), 0)).isFalse();
        assertThat(topology.sources(0, new NodeId("o1"))).isEqualTo(nodes("r3"));
        assertThat(topology.successors(0, new NodeId("r3"))).isEqualTo(nodes("o1"));
    }
}

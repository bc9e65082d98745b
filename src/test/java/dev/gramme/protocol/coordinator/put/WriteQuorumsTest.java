package dev.gramme.protocol.coordinator.put;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.Sites;
import dev.gramme.model.ring.Topologies;
import dev.gramme.model.ring.Topology;
import java.util.BitSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * In Rome, r3 replaces r2. Reads use the old or the new owners meanwhile, and would miss a put that lacks a quorum of
 * either.
 */
class WriteQuorumsTest {
    private static final NodeId SELF = new NodeId("r1");
    private static final Ring BEFORE = ring(1, "r1", "r2", "o1");
    private static final Ring AFTER = ring(2, "r1", "r3", "o1");
    private static final Topology CHANGING =
            Topologies.of(1, BEFORE, new Proposal(1, SELF, 1, AFTER, new TreeSet<>()), null, false, new BitSet());

    private final WriteQuorums quorums = new WriteQuorums(0, BEFORE, AFTER);

    @Test
    void a_local_put_needs_the_old_and_the_new_owners_of_its_site_and_no_others() {
        assertThat(quorums.ofSite(SELF, Sites.of(CHANGING, SELF, "", 120)))
                .map(WriteQuorumsTest::describe)
                .containsExactly("2 of [r1, r2]", "2 of [r1, r3]");
    }

    @Test
    void without_sites_a_local_put_needs_majorities_of_all_owners() {
        assertThat(quorums.ofSite(SELF, Sites.ONE))
                .map(WriteQuorumsTest::describe)
                .containsExactly("2 of [r1, r2, o1]", "2 of [r1, r3, o1]");
    }

    @Test
    void both_sets_count_until_the_change_is_completed_or_abandoned() {
        assertThat(quorums.hasEndedIn(CHANGING)).isFalse();
        assertThat(quorums.hasEndedIn(Topologies.settled(AFTER))).isTrue();
        assertThat(quorums.hasEndedIn(Topologies.settled(BEFORE))).isTrue();
    }

    private static String describe(Places places) {
        return places.needed + " of " + places.owners;
    }

    /** The first letter of a name is its zone. */
    private static Ring ring(long version, String... names) {
        List<NodeId> owners = Stream.of(names).map(NodeId::new).toList();
        SortedMap<NodeId, RingMember> members = new TreeMap<>();
        owners.forEach(id -> members.put(id, new RingMember(id, id.name().substring(0, 1), 100)));
        return new Ring(version, 3, members, List.of(owners));
    }
}

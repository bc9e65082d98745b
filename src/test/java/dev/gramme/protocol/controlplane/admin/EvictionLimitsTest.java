package dev.gramme.protocol.controlplane.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.ring.claim.Claim;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class EvictionLimitsTest {
    private static final NodeId FIRST = new NodeId("n0");
    private static final Remedies REMEDIES =
            new Remedies(new Topology(1, ring(3, "aaa"), null, null, false, new BitSet(), false), FIRST::equals);

    private static Ring ring(int replicas, String zones) {
        return Claim.first(
                16,
                replicas,
                IntStream.range(0, zones.length())
                        .mapToObj(i -> new RingMember(new NodeId("n" + i), zones.substring(i, i + 1), 100))
                        .toList());
    }

    @Test
    void a_member_that_is_a_local_quorum_by_itself_stays() {
        assertThat(EvictionLimits.rejection(ring(3, "aabbcc"), FIRST, List.of(), /* hasSites= */ true, REMEDIES))
                .isPresent();
        assertThat(EvictionLimits.rejection(ring(6, "aaaabbb"), FIRST, List.of(), /* hasSites= */ true, REMEDIES))
                .isEmpty();
    }

    @Test
    void the_spread_worsens_if_a_zone_is_lost_although_none_has_more_than_two_replicas() {
        assertThat(EvictionLimits.rejectionOfSpread(ring(4, "aabbc"), ring(4, "aabb")))
                .isPresent();
    }

    @Test
    void the_spread_worsens_if_a_zone_gets_more_replicas_although_no_zone_is_lost() {
        Ring even = ring(6, "aaabbbb");
        assertThat(EvictionLimits.rejectionOfSpread(even, ring(6, "aabbbb"))).isPresent();
        assertThat(EvictionLimits.rejectionOfSpread(even, ring(6, "aaabbb"))).isEmpty();
    }
}

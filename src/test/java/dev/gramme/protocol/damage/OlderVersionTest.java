package dev.gramme.protocol.damage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.protocol.message.cluster.RingSnapshot;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OlderVersionTest {
    private static final NodeId SELF = new NodeId("n1");
    private static final RingMember MEMBER = new RingMember(SELF, "z1", 100);

    @ParameterizedTest
    @CsvSource({"true, false, 3, true", "true, true, 3, false", "true, true, 1, true", "false, false, 1, false"})
    void a_truncated_file_may_undo_a_purge_only_if_it_is_the_only_replica(
            boolean isTruncated, boolean mayBePurged, int replicas, boolean isUsable) {
        assertThat(new OlderVersion(0, isTruncated, mayBePurged).isUsable(SELF, null, replicas))
                .isEqualTo(isUsable);
    }

    @Test
    void a_replica_is_no_longer_the_only_one_once_another_owner_is_proposed() {
        OlderVersion older = new OlderVersion(0, true, true);
        Ring alone = Claim.first(8, 3, List.of(MEMBER));
        Ring two = Claim.change(alone, List.of(MEMBER, new RingMember(new NodeId("n2"), "z2", 100)));
        Proposal join = new Proposal(1, SELF, alone.version(), two, new TreeSet<>());

        assertThat(List.of(
                        new RingSnapshot(alone, null, List.of()),
                        new RingSnapshot(alone, join, List.of()),
                        new RingSnapshot(two, null, List.of())))
                .map(saved -> older.isUsable(SELF, saved, 3))
                .containsExactly(true, false, false);
    }
}

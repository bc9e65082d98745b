package dev.gramme.protocol.controlplane.identity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.ClusterIdentity;
import dev.gramme.model.ring.ClusterVersion;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.Topologies;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.protocol.codec.MessageCodec;
import dev.gramme.protocol.coordinator.FiveNodes;
import dev.gramme.protocol.message.cluster.IdentityReport;
import dev.gramme.protocol.message.cluster.MemberDescriptor;
import dev.gramme.protocol.message.cluster.TransitionProgress;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AdmissionRulesTest {
    private static final long ID = 7;
    private static final long OTHER_ID = 8;
    private static final NodeId SELF = new NodeId("n1");
    private static final MemberDescriptor CALLER = new MemberDescriptor(
            new NodeId("n2"),
            1,
            1,
            MemberDescriptor.ServingState.SERVING,
            "b",
            "h",
            "z",
            100,
            true,
            MessageCodec.FORMAT,
            "test",
            0,
            TransitionProgress.NONE);

    private final Ring ring = FiveNodes.without().view().ring();

    @Test
    void a_node_with_the_id_of_another_cluster_is_refused() {
        assertThat(admits(ID, ring.version())).isTrue();
        assertThat(admits(OTHER_ID, ring.version())).isFalse();
    }

    @Test
    void a_missed_ring_needs_a_majority_of_the_members_as_witnesses() {
        assertThat(admits(ID, 2, "n2", "n3", "outsider")).isFalse();
        assertThat(admits(ID, 2, "n2", "n3", "n4")).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"true, true, true", "false, true, false", "true, false, false"})
    void a_lone_founder_yields_only_while_it_is_empty_and_to_a_ring_that_lists_it(
            boolean isEmpty, boolean isListed, boolean yields) {
        AdmissionRules rules = ofLoneFounder(isEmpty);
        IdentityReport theirs = laterRing(OTHER_ID, isListed, /* wasKnown= */ true);

        assertThat(rules.yieldsTo(CALLER, theirs)).isEqualTo(yields);
        assertThat(rules.rejection(CALLER, theirs, List::of)).isPresent();
    }

    @ParameterizedTest
    @CsvSource({"true, true, true", "false, true, false", "true, false, false"})
    void a_founder_on_a_snapshot_from_when_it_was_alone_believes_a_member_that_lists_and_knew_it(
            boolean isListed, boolean wasKnown, boolean isAdmitted) {
        AdmissionRules rules = ofLoneFounder(/* isEmpty= */ false);

        assertThat(rules.rejection(CALLER, laterRing(ID, isListed, wasKnown), List::of)
                        .isEmpty())
                .isEqualTo(isAdmitted);
    }

    private static AdmissionRules ofLoneFounder(boolean isEmpty) {
        Ring alone = Claim.first(8, 3, List.of(new RingMember(SELF, "z", 100)));
        return new AdmissionRules(SELF, Topologies.settled(alone), ClusterIdentity.NONE.withId(ID), isEmpty);
    }

    private IdentityReport laterRing(long clusterId, boolean isListed, boolean wasKnown) {
        Set<IdentityReport.Fact> facts = Set.of(
                isListed ? IdentityReport.Fact.LISTS_RECEIVER : IdentityReport.Fact.MEMBER,
                wasKnown ? IdentityReport.Fact.KNEW_RECEIVER : IdentityReport.Fact.BACKED);
        return new IdentityReport(clusterId, ClusterVersion.V1_0, 2, ring.hash(), facts, 0, "");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_witness_that_a_majority_backs_is_enough_if_it_has_the_missed_ring(boolean hasRing) {
        AdmissionRules rules = new AdmissionRules(
                SELF, Topologies.settled(ring), ClusterIdentity.NONE.withId(ID), /* isEmpty= */ false);
        List<AdmissionRules.Witness> witnesses =
                List.of(new AdmissionRules.Witness(new NodeId("n3"), hasRing ? 2 : 1, true));

        assertThat(rules.rejection(
                                CALLER,
                                new IdentityReport(ID, ClusterVersion.V1_0, 2, 0, Set.of(), 0, ""),
                                () -> witnesses)
                        .isEmpty())
                .isEqualTo(hasRing);
    }

    private boolean admits(long clusterId, long ringVersion, String... witnesses) {
        Set<IdentityReport.Fact> facts = Set.of(IdentityReport.Fact.MEMBER, IdentityReport.Fact.LISTS_RECEIVER);
        List<AdmissionRules.Witness> all = Stream.of(witnesses)
                .map(name -> new AdmissionRules.Witness(new NodeId(name), ringVersion, false))
                .toList();
        return new AdmissionRules(SELF, Topologies.settled(ring), ClusterIdentity.NONE.withId(ID), /* isEmpty= */ false)
                .rejection(
                        CALLER,
                        new IdentityReport(clusterId, ClusterVersion.V1_0, ringVersion, ring.hash(), facts, 0, ""),
                        () -> all)
                .isEmpty();
    }
}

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

    @ParameterizedTest
    @CsvSource({
        "true, 1, true, true",
        // This cluster has never run a version without ids.
        "false, 1, true, false",
        // The sender has a later ring, which would have come with the id.
        "true, 2, true, false",
        // The sender is a member of its own ring, but not of this one.
        "true, 1, false, false"
    })
    void a_directory_from_before_cluster_ids_is_admitted_only_if_it_fits_the_history_of_the_cluster(
            boolean predatesIds, long ringVersion, boolean isListed, boolean isAdmitted) {
        Ring ours = isListed ? ring : Claim.first(8, 3, List.of(new RingMember(SELF, "z", 100)));
        ClusterIdentity identity = ClusterIdentity.NONE.withId(ID);
        AdmissionRules rules = new AdmissionRules(
                SELF, Topologies.settled(ours), predatesIds ? identity.predatingIds() : identity, /* isEmpty= */ false);
        Set<IdentityReport.Fact> facts = Set.of(IdentityReport.Fact.PREDATES_IDS, IdentityReport.Fact.MEMBER);
        IdentityReport theirs = new IdentityReport(0, ClusterVersion.V0_9, ringVersion, ring.hash(), facts, 0, "");
        List<AdmissionRules.Witness> witnesses = List.of(new AdmissionRules.Witness(new NodeId("n3"), 2, true));

        assertThat(rules.rejection(CALLER, theirs, () -> witnesses).isEmpty()).isEqualTo(isAdmitted);
    }

    @ParameterizedTest
    @CsvSource({"2, true", "2, false", "3, true", "3, false"})
    void a_node_with_the_same_cluster_id_is_refused_if_it_has_another_ring_of_a_version_that_was_used_here(
            long ringVersion, boolean isSameRing) {
        Ring second = Claim.change(ring, 2, ring.members().values());
        Ring third = Claim.change(second, 3, ring.members().values());
        ClusterIdentity identity =
                ClusterIdentity.NONE.withId(ID).withRing(second).withRing(third);
        AdmissionRules rules = new AdmissionRules(SELF, Topologies.settled(third), identity, /* isEmpty= */ false);
        long hash = (ringVersion == 2 ? second : third).hash() + (isSameRing ? 0 : 1);
        IdentityReport theirs = new IdentityReport(ID, ClusterVersion.V1_0, ringVersion, hash, Set.of(), 0, "");

        assertThat(rules.rejection(CALLER, theirs, List::of).isEmpty()).isEqualTo(isSameRing);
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

package dev.gramme.protocol.strong;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.ring.Topologies;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.ring.Views;
import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.message.Vote;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class MajorityTest {
    private final ScriptedOwners owners = new ScriptedOwners();

    @ParameterizedTest
    @CsvSource({"a b, false", "b d, false", "a d, false", "b c, true", "a b d, true"})
    void a_ring_change_needs_most_old_and_most_new_owners(String agreeing, boolean isEnough) {
        Majority majority = new Majority(topology(Phase.PREPARED), 0, List.of(ids("a b c"), ids("b c d")));

        assertThat(majority.isReachedBy(ids(agreeing)::contains)).isEqualTo(isEnough);
    }

    @Test
    void half_of_the_owners_are_too_few() {
        Majority majority = new Majority(topology(Phase.PREPARED), 0, List.of(ids("a b c d")));

        assertThat(majority.isReachedBy(ids("a b")::contains)).isFalse();
    }

    @ParameterizedTest
    @EnumSource
    void an_incomplete_owner_counts_only_if_it_is_new_and_the_proposer_is_not_ready(Phase phase) {
        Majority majority = Majority.of(view(phase), owners.partition);
        Vote incomplete = new Vote(1, ReplicaStatus.INCOMPLETE, true, Ballot.NONE, true, VersionSet.EMPTY);

        assertThat(majority.counts(owners.joiner, incomplete)).isEqualTo(phase != Phase.READY);
        assertThat(majority.counts(owners.second, incomplete)).isFalse();
        assertThat(majority.counts(owners.joiner, Vote.abstention(1, ReplicaStatus.INCOMPLETE)))
                .isFalse();
    }

    @Test
    void the_beginning_and_the_withdrawal_of_a_ring_change_outdate_a_majority() {
        Majority changing = Majority.of(view(Phase.PREPARED), owners.partition);

        assertThat(Majority.of(owners.nodes.view(), owners.partition).isOutdated(view(Phase.PREPARED)))
                .isTrue();
        assertThat(changing.isOutdated(owners.nodes.view())).isTrue();
        assertThat(changing.isOutdated(view(Phase.LOCKED))).isFalse();
    }

    private Topology topology(Phase phase) {
        return Topologies.of(1, owners.ring.settled, owners.ring.proposal, phase, true, new BitSet());
    }

    private ClusterView view(Phase phase) {
        return Views.of(topology(phase), owners.nodes.view().liveness());
    }

    private static List<NodeId> ids(String names) {
        return Stream.of(names.split(" ")).map(NodeId::new).toList();
    }
}

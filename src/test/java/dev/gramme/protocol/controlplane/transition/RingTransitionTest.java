package dev.gramme.protocol.controlplane.transition;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.ring.Proposal;
import dev.gramme.protocol.dataplane.TransitionCluster;
import dev.gramme.protocol.message.cluster.TransitionProgress;
import java.util.BitSet;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A fourth node joins, and reports arrive that are late or belong to another change. */
class RingTransitionTest {
    private final TransitionCluster four = TransitionCluster.of(4, 3);
    private final Proposal abandoned = four.propose(four.nodes.ids);
    private final Proposal present = four.propose(four.nodes.ids);
    private final RingTransition transition =
            new RingTransition(four.id(4), 2, four.settled, TransitionRules.UNANIMITY);
    private final SortedMap<NodeId, TransitionProgress> progress = new TreeMap<>();

    @BeforeEach
    void offerChange() {
        transition.offer(present, progress);
    }

    @Test
    void only_a_gained_partition_of_the_present_change_counts_as_received() {
        IntStream.range(0, 8).forEach(partition -> transition.received(abandoned.id(), partition));
        assertThat(transition.received()).isEqualTo(new BitSet());

        IntStream.range(0, 8).forEach(partition -> transition.received(present.id(), partition));
        assertThat(transition.received()).isEqualTo(four.gainedPartitions(four.id(4)));
    }

    @Test
    void a_proposal_for_another_settled_ring_is_ignored() {
        assertThat(transition.offer(
                        new Proposal(9, four.id(1), four.target().version(), null, new TreeSet<>()), progress))
                .isFalse();
    }

    @Test
    void transfers_wait_until_all_members_are_prepared() {
        reportAll(Phase.PREPARED);
        progress.remove(four.id(1));
        catchUp(0);
        catchUp(1);
        assertThat(transition.topology().transferring()).isFalse();

        reportAll(Phase.PREPARED);
        assertThat(transition.topology().transferring()).isTrue();
    }

    @Test
    void prepared_and_ready_wait_for_the_earlier_requests_of_every_loop() {
        catchUp(0);
        assertThat(transition.phase()).isNull();
        catchUp(1);
        IntStream.range(0, 8).forEach(partition -> transition.received(present.id(), partition));
        reportAll(Phase.LOCKED);

        catchUp(0);
        assertThat(transition.phase()).isEqualTo(Phase.LOCKED);
        catchUp(1);
        assertThat(transition.phase()).isEqualTo(Phase.READY);
    }

    private void catchUp(int loop) {
        transition.caughtUp(loop, transition.topology().epoch());
        transition.advance(progress);
    }

    private void reportAll(Phase phase) {
        four.nodes.ids.forEach(
                id -> progress.put(id, new TransitionProgress(present.base(), present.id(), phase, 0, 0, 0, 0)));
        transition.advance(progress);
    }
}

package dev.gramme.protocol.antientropy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.LoopPartitions;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topologies;
import dev.gramme.model.ring.Views;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.NoPurges;
import dev.gramme.protocol.core.PartialEffects;
import dev.gramme.protocol.core.RequestOrigin;
import dev.gramme.protocol.core.pending.PendingRequests;
import dev.gramme.protocol.core.replica.IncompletePartitions;
import dev.gramme.protocol.dataplane.InMemoryIncompletePartitions;
import dev.gramme.protocol.dataplane.TransitionCluster;
import dev.gramme.protocol.message.IntactReply;
import dev.gramme.protocol.message.IntactRequest;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.replica.StoreBrokenException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A partition that is lost must not pass for intact, because reads would then deny its keys. */
class LossCheckTest {
    private final TransitionCluster four = TransitionCluster.of(4, 3);
    private final Proposal join = four.propose(four.nodes.ids);
    private final int partition = four.gainedPartitions(four.id(4)).nextSetBit(0);
    private final InMemoryIncompletePartitions partitions = new InMemoryIncompletePartitions();
    private final PendingRequests requests = new PendingRequests();
    private final Network network = new Network();

    private ClusterView view = four.nodes.view();
    private LossCheck check = checkAt(four.id(1));

    enum Copy {
        OK(ReplicaStatus.OK),
        INCOMPLETE(ReplicaStatus.INCOMPLETE),
        DAMAGED(ReplicaStatus.DAMAGED),
        COPIED(ReplicaStatus.ONLY_COPIED),
        NOT_OWNER(ReplicaStatus.NOT_OWNER);

        private final ReplicaStatus reported;

        Copy(ReplicaStatus reported) {
            this.reported = reported;
        }
    }

    @ParameterizedTest
    @CsvSource({
        "INCOMPLETE, INCOMPLETE, INCOMPLETE, false",
        "DAMAGED, INCOMPLETE, INCOMPLETE, true",
        "INCOMPLETE, DAMAGED, INCOMPLETE, true",
        "DAMAGED, DAMAGED, OK, false",
        "DAMAGED, COPIED, INCOMPLETE, true",
        "DAMAGED, COPIED, COPIED, false",
        "COPIED, DAMAGED, INCOMPLETE, true",
        "COPIED, DAMAGED, COPIED, false",
        "INCOMPLETE, DAMAGED, COPIED, true"
    })
    void damage_is_a_loss_unless_an_intact_copy_or_two_copied_directories_vouch_for_the_rest(
            Copy own, Copy second, Copy third, boolean isLost) {
        mark(own);

        assertThat(decideAfter(second, third)).isTrue();
        assertThat(partitions.isDamaged(partition)).isEqualTo(isLost);
    }

    @ParameterizedTest
    @CsvSource({"DAMAGED, INCOMPLETE, false", "INCOMPLETE, DAMAGED, true", "COPIED, DAMAGED, true"})
    void the_copy_of_a_new_owner_shows_neither_a_loss_nor_that_there_is_none(Copy own, Copy second, boolean isLost) {
        view = Views.of(Topologies.of(1, four.settled, join, Phase.PREPARED, true, new BitSet()), view.liveness());
        check = checkAt(four.id(4));
        mark(own);

        assertThat(decideAfter(second, Copy.COPIED, Copy.INCOMPLETE)).isTrue();
        assertThat(partitions.isDamaged(partition)).isEqualTo(isLost);
    }

    @Test
    void nothing_is_decided_without_an_owner_that_may_know_of_damage() {
        mark(Copy.INCOMPLETE);

        assertThat(decideAfter(Copy.INCOMPLETE, Copy.NOT_OWNER)).isFalse();
    }

    @Test
    void a_copied_directory_vouches_for_nothing_while_it_may_still_turn_out_to_be_rolled_back() {
        view = Views.withUncheckedDisk(view);
        mark(Copy.COPIED);

        assertThat(decideAfter(Copy.COPIED, Copy.DAMAGED)).isFalse();
    }

    @Test
    void answers_from_before_a_further_loss_decide_nothing() {
        mark(Copy.INCOMPLETE);
        check.decide(partition, event());
        answer(Copy.OK, Copy.OK);

        mark(Copy.DAMAGED);

        assertThat(check.decide(partition, event())).isFalse();
    }

    @Test
    void a_rebuild_does_not_end_while_the_loss_can_not_be_recorded() {
        mark(Copy.INCOMPLETE);
        partitions.marking = () -> {
            // The node logs this exception.
            RuntimeException broken = new StoreBrokenException("broken by the test");
            broken.setStackTrace(new StackTraceElement[0]);
            throw broken;
        };

        assertThat(decideAfter(Copy.DAMAGED, Copy.INCOMPLETE)).isFalse();
    }

    @Test
    void late_answers_do_not_undo_the_acceptance_of_a_loss() {
        partitions.setDamaged(partition, IncompletePartitions.NONE, true);
        check.tick(event());
        partitions.acceptLoss(partition);

        answer(Copy.DAMAGED, Copy.DAMAGED);
        check.decide(partition, event());

        assertThat(partitions.isLost(partition)).isFalse();
    }

    @Test
    void a_node_that_does_not_know_its_ring_yet_keeps_the_mark_of_a_loss() {
        partitions.setDamaged(partition, IncompletePartitions.NONE, true);
        view = Views.of(Ring.empty(four.settled.partitions(), 3), view.liveness());

        check.tick(event());

        assertThat(partitions.isLost(partition)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"1, OK, OK", "1, COPIED, COPIED", "1, DAMAGED, DAMAGED", "4, OK, NOT_OWNER"})
    void only_an_owner_vouches_for_its_copy(int node, Copy own, Copy answer) {
        mark(own);

        checkAt(four.id(node)).answer(four.id(2), new IntactRequest(7, partition), event());

        assertThat(network.sent).containsExactly(Map.entry(four.id(2), new IntactReply(7, answer.reported)));
    }

    @Test
    void an_owner_whose_disk_may_be_rolled_back_does_not_vouch_for_its_copy() {
        view = Views.withUncheckedDisk(view);

        check.answer(four.id(2), new IntactRequest(7, partition), event());

        assertThat(network.sent).containsExactly(Map.entry(four.id(2), new IntactReply(7, ReplicaStatus.NOT_OWNER)));
    }

    @Test
    void a_partition_is_lost_if_all_its_owners_are_removed_by_force() {
        Proposal removal = new Proposal(
                1, four.id(4), four.settled.version(), join.target(), new TreeSet<>(four.settled.owners(partition)));
        view = Views.of(Topologies.of(1, four.settled, removal, Phase.PREPARED, true, new BitSet()), view.liveness());
        mark(Copy.INCOMPLETE);

        assertThat(checkAt(four.id(4)).decide(partition, event())).isTrue();
        assertThat(partitions.isDamaged(partition)).isTrue();
    }

    @Test
    void answers_from_before_a_ring_change_decide_nothing() {
        mark(Copy.INCOMPLETE);
        check.decide(partition, event());
        answer(Copy.OK, Copy.OK);

        long epoch = view.topology().epoch() + 1;
        view = Views.of(Topologies.of(epoch, four.settled, join, Phase.PREPARED, true, new BitSet()), view.liveness());

        assertThat(check.decide(partition, event())).isFalse();
    }

    private LossCheck checkAt(NodeId node) {
        return new LossCheck(node, LoopPartitions.ALL, partitions, requests);
    }

    private void mark(Copy status) {
        switch (status) {
            case INCOMPLETE -> partitions.markIncomplete(partition);
            case DAMAGED -> partitions.markDamaged(partition);
            case COPIED -> partitions.markCopied(partition);
            default -> {}
        }
    }

    private boolean decideAfter(Copy... answers) {
        assertThat(check.decide(partition, event())).as("before any answer").isFalse();
        answer(answers);
        return check.decide(partition, event());
    }

    private void answer(Copy... answers) {
        assertThat(network.sent).hasSize(answers.length);
        for (Copy status : answers) {
            Map.Entry<NodeId, Message> asked = network.sent.removeFirst();
            requests.replied(
                    asked.getKey(), new IntactReply(((IntactRequest) asked.getValue()).id(), status.reported), event());
        }
    }

    private EventContext event() {
        return new EventContext(NoPurges.cluster(view), new Now(1, 1), network);
    }

    private static final class Network implements PartialEffects {
        final List<Map.Entry<NodeId, Message>> sent = new ArrayList<>();
        private long lastId;

        @Override
        public void send(NodeId to, Message message) {
            sent.add(Map.entry(to, message));
        }

        @Override
        public long nextId(RequestOrigin origin) {
            return ++lastId;
        }
    }
}

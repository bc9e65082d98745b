package dev.gramme.protocol.changes;

import static dev.gramme.protocol.changes.StreamNode.SHARD;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topologies;
import dev.gramme.model.ring.Views;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.protocol.coordinator.FiveNodes;
import dev.gramme.protocol.message.ShardMessage;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BarrierTest {
    private final StreamNode node = new StreamNode(true);
    private boolean isIdle;
    private final Barrier barrier = new Barrier(
            SHARD,
            new ChangeStream(true, 8, SHARD.stream()),
            new StreamClient(node, node.client, "run"),
            () -> isIdle = true);
    private final List<Boolean> results = new ArrayList<>();

    @BeforeEach
    void await() {
        barrier.await(2_000, results::add);
    }

    @Test
    void a_barrier_times_out_without_a_majority_of_complete_owners() {
        answer(FiveNodes.OWNERS.subList(0, 1), true);
        answer(FiveNodes.OWNERS.subList(1, 3), false);
        answer(FiveNodes.OTHERS, true);
        node.keys.pass(2_100);

        assertThat(results).containsExactly(false);
    }

    @Test
    void a_caller_that_comes_during_a_round_waits_for_the_next() {
        await();
        answer(FiveNodes.OWNERS, true);
        assertThat(results).containsExactly(true);

        answer(FiveNodes.OWNERS, true);
        assertThat(results).containsExactly(true, true);
    }

    @Test
    void answers_from_before_a_restart_with_fewer_loops_do_not_count() {
        for (NodeId owner : FiveNodes.OWNERS) {
            barrier.answered(owner, new ShardMessage.Flushed(round(), SHARD, 2, 3, true));
            barrier.answered(owner, new ShardMessage.Flushed(round(), SHARD, 0, 2, true));
        }

        assertThat(results).isEmpty();
    }

    @Test
    void a_ring_change_begins_a_round_that_needs_more_than_half_of_the_new_owners_too() {
        Ring ring = node.view.ring();
        Proposal proposal = new Proposal(
                1,
                FiveNodes.OWNERS.getFirst(),
                ring.version(),
                Claim.change(ring, 4, ring.members().values()),
                new TreeSet<>());
        node.view = Views.of(Topologies.of(1, ring, proposal, null, false, new BitSet()), node.view.liveness());
        node.keys.pass(Barrier.REPEAT_MILLIS + 1);
        answer(FiveNodes.OWNERS.subList(0, 2), true);
        assertThat(results).isEmpty();

        answer(proposal.target().owners(FiveNodes.PARTITION), true);
        assertThat(results).containsExactly(true);
    }

    @Test
    void a_caller_gets_its_round_after_the_earlier_one_has_timed_out() {
        barrier.await(9_000, results::add);
        node.keys.pass(2_100);
        answer(FiveNodes.OWNERS, true);

        assertThat(results).containsExactly(false, true);
        assertThat(isIdle).isFalse();
        node.keys.pass(Barrier.REPEAT_MILLIS);
        assertThat(isIdle).isTrue();
    }

    @Test
    void a_caller_beyond_the_limit_fails_at_once() {
        IntStream.rangeClosed(0, ChangeStreams.MAX_WAITING_READERS).forEach(i -> await());

        assertThat(results).containsExactly(false);
    }

    private long round() {
        return ((ShardMessage.Flush) node.sent.getLast()).id();
    }

    private void answer(List<NodeId> members, boolean isComplete) {
        ShardMessage.Flushed flushed = new ShardMessage.Flushed(round(), SHARD, 0, 1, isComplete);
        members.forEach(member -> barrier.answered(member, flushed));
    }
}

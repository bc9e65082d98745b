package dev.gramme.protocol.changes;

import static dev.gramme.protocol.changes.StreamNode.SHARD;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.bucket.EndedStream;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topologies;
import dev.gramme.model.ring.Views;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.protocol.coordinator.FiveNodes;
import dev.gramme.protocol.message.ShardMessage;
import dev.gramme.protocol.message.ShardMessage.Flush.Stage;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** The barrier before the last page of a stream of keys. */
class FinalBarrierTest {
    private static final NodeId OWNER = FiveNodes.OWNERS.getLast();

    private final StreamNode node = new StreamNode(false);
    private final Barrier barrier =
            new Barrier(SHARD, node.stream, new StreamClient(node, node.client, "run"), () -> {});
    private final List<Boolean> results = new ArrayList<>();

    @Test
    void the_owners_compare_their_replicas_only_after_all_hints_are_delivered() {
        end();
        answerAll(Stage.HINTS);
        assertThat(results).isEmpty();

        answerAll(Stage.REPAIRS);
        assertThat(results).containsExactly(true);
    }

    @Test
    void the_hints_are_awaited_again_if_another_member_is_absent() {
        see(FiveNodes.without(OWNER).view());
        end();
        answerAll(Stage.HINTS);
        assertThat(latest().absent()).containsExactly(OWNER);

        seeAtNextTick(FiveNodes.without().view());
        assertThat(latest().stage()).isEqualTo(Stage.HINTS);
        assertThat(latest().absent()).isEmpty();
    }

    @Test
    void it_waits_while_the_absent_members_could_have_acknowledged_a_write() {
        see(FiveNodes.without(FiveNodes.OTHERS.toArray(NodeId[]::new)).view());
        end();
        assertThat(node.sent).isEmpty();

        seeAtNextTick(FiveNodes.without(FiveNodes.OTHERS.getFirst()).view());
        assertThat(latest().stage()).isEqualTo(Stage.HINTS);
    }

    @Test
    void it_waits_for_the_end_of_a_ring_change() {
        Ring ring = node.view.ring();
        Ring target = Claim.change(ring, 4, ring.members().values());
        Proposal proposal = new Proposal(1, OWNER, ring.version(), target, new TreeSet<>());
        see(Views.of(Topologies.of(7, ring, proposal, null, false, new BitSet()), node.view.liveness()));
        end();
        assertThat(node.sent).isEmpty();

        seeAtNextTick(FiveNodes.without().view());
        assertThat(latest().stage()).isEqualTo(Stage.HINTS);
    }

    @Test
    void it_gives_up_once_the_stream_is_forgotten() {
        end();
        node.keys.buckets = Catalogue.EMPTY.with(BucketProperties.defaults("b", 3));
        node.keys.pass(Barrier.REPEAT_MILLIS + 1);

        assertThat(results).containsExactly(false);
    }

    private void end() {
        node.keys.buckets =
                Catalogue.EMPTY.with(BucketProperties.defaults("b", 3).at(9).with(new EndedStream(node.stream, 9, "")));
        barrier.await(60_000, results::add);
    }

    private void see(ClusterView view) {
        node.view = view;
    }

    private void seeAtNextTick(ClusterView view) {
        see(view);
        node.keys.pass(Barrier.REPEAT_MILLIS + 1);
    }

    private ShardMessage.Flush latest() {
        return (ShardMessage.Flush) node.sent.getLast();
    }

    private void answerAll(Stage expected) {
        ShardMessage.Flush flush = latest();
        assertThat(flush.stage()).isEqualTo(expected);
        node.view.topology().members().stream()
                .filter(member -> !flush.absent().contains(member))
                .forEach(member -> barrier.answered(member, new ShardMessage.Flushed(flush.id(), SHARD, 0, 1, true)));
    }
}

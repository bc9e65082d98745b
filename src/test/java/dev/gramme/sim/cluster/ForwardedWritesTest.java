package dev.gramme.sim.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.item.ItemCall;
import dev.gramme.model.item.ItemWrite;
import dev.gramme.model.item.ItemWrites;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.message.Message;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Bucket;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** A lost result is excused only by the failure of a node that had the write, even if that node is back. */
class ForwardedWritesTest {
    private static final Bytes NAME = Bytes.utf8("take");

    private final SimCluster cluster = SimCluster.forScript(Tampering.NONE);
    private final ForwardedWrites writes = new ForwardedWrites(cluster);
    private final SimNode proposer = cluster.nodes().get(1);
    private long sentNanos;

    @Test
    void a_proposer_that_has_restarted_unnoticed_has_failed() {
        startAll();
        forward();
        proposer.crash();
        proposer.start();
        pass(5);

        assertThat(view().isReadable(proposer.id())).isTrue();
        assertThat(hasProposerFailed()).isTrue();
    }

    @Test
    void a_refuted_suspicion_counts_only_for_a_write_that_was_in_flight() {
        startAll();
        proposer.crash();
        pass(10);
        ClusterView suspecting = view();
        proposer.start();
        pass(5);

        forward();
        assertThat(hasProposerFailed()).isFalse();
        writes.viewReplaced(suspecting);
        assertThat(hasProposerFailed()).isTrue();

        pass(1);
        forward();
        assertThat(hasProposerFailed()).isFalse();
    }

    @Test
    void the_crash_of_another_node_excuses_nothing() {
        startAll();
        forward();
        cluster.nodes().get(2).crash();
        pass(10);
        writes.viewReplaced(view());

        assertThat(hasProposerFailed()).isFalse();
    }

    private void startAll() {
        cluster.nodes().forEach(SimNode::start);
        pass(5);
    }

    private void forward() {
        ItemWrite write = ItemWrites.of(ItemWrites.STRONG, "DELETE", "", ItemWrite.Returned.ALL_OLD, Map.of());
        ItemCall call = new ItemCall(Key.of(Bucket.STRONG, "ann"), write, NAME, false);
        sentNanos = cluster.timeline().nowNanos();
        writes.sent(proposer.id(), new Message.CoordinatePut(1, call.command(), PurgeFence.NONE, 0));
        pass(1);
    }

    private boolean hasProposerFailed() {
        return writes.hasProposerFailed(NAME, sentNanos, view());
    }

    private ClusterView view() {
        return Objects.requireNonNull(cluster.nodes().getFirst().process()).view();
    }

    private void pass(int seconds) {
        cluster.timeline().runUntil(cluster.timeline().nowNanos() + seconds * Timeline.SECOND);
    }
}

package dev.gramme.sim.availability;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.ring.Ring;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.controlplane.admin.ClusterCommand;
import dev.gramme.protocol.controlplane.admin.ClusterCommandOutcome;
import dev.gramme.protocol.controlplane.admin.RingPlan;
import dev.gramme.sim.clients.Operator;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.engine.Trace;
import dev.gramme.sim.network.MissedNews;
import dev.gramme.sim.scenario.Scenario;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

class RecoveriesTest {
    private final SimCluster cluster =
            new SimCluster(Scenario.named("nodes join").withNodes(3, 3), 1, Tampering.NONE, new Trace(null));
    private final Recoveries recoveries = new Recoveries(cluster);
    private final SimNode starting = cluster.nodes().getFirst();
    private final SimNode other = cluster.nodes().getLast();

    @Test
    void a_starting_node_that_misses_a_bucket_may_wait_for_the_catalogue_for_a_limited_time() {
        restartWhileBucketIsWithheldFrom(starting);
        assertThat(starting.process().view().isCurrent()).isFalse();
        assertThat(recoveries.mayAwaitCatalogue(starting)).isTrue();

        advance(6_000);
        assertThat(starting.process().view().isCurrent()).isTrue();
        assertThat(recoveries.mayAwaitCatalogue(starting)).isFalse();
    }

    @Test
    void a_process_that_has_had_a_current_catalogue_does_not_wait_for_it_again() {
        restartWhileBucketIsWithheldFrom(starting);
        starting.missedNews().end("news");
        advance(2_000);
        assertThat(starting.process().view().isCurrent()).isTrue();
        assertThat(recoveries.mayAwaitCatalogue(starting)).isFalse();
    }

    @Test
    void a_bucket_that_only_one_other_member_misses_excuses_no_wait() {
        restartWhileBucketIsWithheldFrom(other);
        assertThat(starting.process().view().isCurrent()).isTrue();
        assertThat(recoveries.mayAwaitCatalogue(starting)).isFalse();
    }

    @Test
    void a_node_that_loses_its_disk_late_in_a_ring_change_is_excused_until_it_has_locked_the_change_again() {
        cluster.nodes().forEach(SimNode::start);
        advance(3_000);
        administer(Operator.weight(other.id(), 200));
        RingPlan plan = requireNonNull(administer(new ClusterCommand.Plan()).plan());
        starting.process().administer(new ClusterCommand.Commit(plan.id()), any -> {});
        Ring next = plan.after();
        advanceUntil(() -> other.process().topology().phase() == Phase.PREPARED);
        assertThat(recoveries.mayRepeatChangeTo(next, other)).isFalse();

        advanceUntil(() -> other.process().topology().phase() == Phase.LOCKED);
        other.crash();
        other.wipeDisk();
        other.start();
        advanceUntil(() -> other.process().topology().phase() == Phase.PREPARED);
        assertThat(recoveries.mayRepeatChangeTo(next, other)).isTrue();
        assertThat(recoveries.mayRepeatChangeTo(plan.before(), other)).isFalse();

        advanceUntil(() -> other.process().topology().phase() == Phase.LOCKED);
        assertThat(recoveries.mayRepeatChangeTo(next, other)).isFalse();
    }

    private ClusterCommandOutcome administer(ClusterCommand command) {
        List<ClusterCommandOutcome> answers = new ArrayList<>();
        starting.process().administer(command, answers::add);
        advanceUntil(() -> !answers.isEmpty());
        return answers.getFirst();
    }

    private void advanceUntil(BooleanSupplier condition) {
        Timeline timeline = cluster.timeline();
        long deadlineNanos = timeline.nowNanos() + 10 * Timeline.SECOND;
        while (!condition.getAsBoolean() && timeline.nowNanos() < deadlineNanos) {
            timeline.runUntil(timeline.nowNanos() + Timeline.MILLI / 200);
        }
        assertThat(condition.getAsBoolean()).isTrue();
    }

    private void restartWhileBucketIsWithheldFrom(SimNode uninformed) {
        List<SimNode> nodes = cluster.nodes();
        nodes.forEach(SimNode::start);
        advance(3_000);
        uninformed.missedNews().set("news", Set.of(MissedNews.Kind.GOSSIP));
        nodes.get(1).process().post(new ControlEvent.SetBucket(1, BucketProperties.defaults("news", 3)));
        advance(500);
        starting.stopCleanly();
        starting.start();
        advance(2_000);
    }

    private void advance(long millis) {
        cluster.timeline().runUntil(cluster.timeline().nowNanos() + millis * Timeline.MILLI);
    }
}

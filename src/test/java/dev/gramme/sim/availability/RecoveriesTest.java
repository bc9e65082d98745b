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
import java.util.stream.IntStream;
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

    @Test
    void the_successor_of_one_of_two_members_need_not_be_confirmed_before_it_hears_that_the_change_has_ended() {
        SimCluster two = IntStream.rangeClosed(1, 30)
                .mapToObj(RecoveriesTest::replaceOneOfTwoUntilAnyHasSettled)
                .filter(each -> each.nodes().getLast().process().topology().target() != null)
                .findFirst()
                .orElseThrow();
        Recoveries ofTwo = new Recoveries(two);
        SimNode successor = two.nodes().getLast();
        assertThat(successor.process().view().isCurrent()).isFalse();
        assertThat(ofTwo.mustBeConfirmed(successor.id())).isFalse();
        assertThat(ofTwo.mustBeConfirmed(two.nodes().getFirst().id())).isTrue();

        advanceUntil(two.timeline(), () -> successor.process().topology().target() == null);
        assertThat(successor.process().view().isCurrent()).isTrue();
        assertThat(ofTwo.mustBeConfirmed(successor.id())).isTrue();
    }

    private static SimCluster replaceOneOfTwoUntilAnyHasSettled(int seed) {
        Scenario scenario = Scenario.named("a dead node of two replicas is replaced");
        SimCluster two = new SimCluster(scenario.withNodes(2, 2), seed, Tampering.NONE, new Trace(null));
        SimNode survivor = two.nodes().getFirst();
        SimNode dead = two.nodes().getLast();
        two.nodes().forEach(SimNode::start);
        two.timeline().runUntil(3 * Timeline.SECOND);
        two.pool().destroy(dead);
        SimNode successor = two.pool().addLike(dead.claim());
        successor.start();
        two.timeline().runUntil(13 * Timeline.SECOND);
        administer(survivor, Operator.replace(dead.id(), successor.id()));
        RingPlan plan =
                requireNonNull(administer(survivor, new ClusterCommand.Plan()).plan());
        survivor.process().administer(new ClusterCommand.Commit(plan.id()), any -> {});
        long next = plan.after().version();
        advanceUntil(two.timeline(), () -> two.rings().settled().version() == next);
        return two;
    }

    private ClusterCommandOutcome administer(ClusterCommand command) {
        return administer(starting, command);
    }

    private static ClusterCommandOutcome administer(SimNode asked, ClusterCommand command) {
        List<ClusterCommandOutcome> answers = new ArrayList<>();
        asked.process().administer(command, answers::add);
        advanceUntil(asked.cluster().timeline(), () -> !answers.isEmpty());
        return answers.getFirst();
    }

    private void advanceUntil(BooleanSupplier condition) {
        advanceUntil(cluster.timeline(), condition);
    }

    private static void advanceUntil(Timeline timeline, BooleanSupplier condition) {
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

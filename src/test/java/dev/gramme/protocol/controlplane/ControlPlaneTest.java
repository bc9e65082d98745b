package dev.gramme.protocol.controlplane;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.Liveness.State;
import dev.gramme.protocol.controlplane.ControlCluster.Process;
import dev.gramme.protocol.controlplane.admin.ClusterCommand;
import dev.gramme.protocol.controlplane.admin.ClusterSnapshot;
import dev.gramme.protocol.controlplane.admin.RingPlan;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.cluster.StagedChange;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ControlPlaneTest {
    private final ControlCluster cluster = new ControlCluster(5, 11);

    @Test
    void the_first_view_has_this_node_up_and_all_others_down() {
        Process first = cluster.start(1);
        List<ControlEffect> effects = first.handle(new ControlEvent.Tick());
        assertEquals(cluster.at(1).peers.keySet().size(), 4);
        assertTrue(effects.contains(new ControlEffect.PublishView(first.plane.view())));
        assertEquals(State.UP, first.sees("n1"));
        assertEquals(State.DOWN, first.sees("n2"));
    }

    @Test
    void nodes_that_start_find_each_other_within_two_periods() {
        cluster.startAll();
        cluster.run(500);
        assertAllSeeAllUp();
    }

    @Test
    void an_undisturbed_node_sends_few_messages() {
        cluster.startAll();
        cluster.run(2_000);
        for (int i = 0; i < 100; i++) {
            List<ControlEffect> effects = cluster.at(1).handle(new ControlEvent.Tick());
            assertTrue(effects.stream()
                            .filter(effect -> effect instanceof ControlEffect.Send send
                                    && !(send.message() instanceof Message.Clock))
                            .count()
                    <= 1);
            cluster.run(5);
        }
    }

    @Test
    void a_killed_node_is_soon_down_for_all_others_and_no_other_node_is() {
        cluster.startAll();
        cluster.run(2_000);
        cluster.kill(3);
        cluster.run(500);
        cluster.running().forEach(p -> assertEquals(State.SUSPECT, p.sees("n3"), "routed around at once"));
        cluster.run(2_000);
        for (Process process : cluster.running()) {
            assertEquals(State.DOWN, process.sees("n3"));
            assertEquals(State.UP, process.sees("n5"));
            assertTrue(process.effects.contains(new ControlEffect.Observed(MetricEvent.MEMBER_DOWN, 1)));
        }
        cluster.start(3);
        cluster.run(600);
        assertAllSeeAllUp();
    }

    @Test
    void a_silent_node_is_suspected_then_down_and_up_again_with_its_first_message() {
        cluster.startAll();
        cluster.run(2_000);
        cluster.isolate(2);
        cluster.run(900);
        for (int i = 3; i <= 5; i++) {
            assertEquals(State.SUSPECT, cluster.at(i).sees("n2"));
        }
        cluster.run(2_600);
        assertEquals(State.DOWN, cluster.at(1).sees("n2"));
        cluster.healLinks();
        cluster.run(1_000);
        assertAllSeeAllUp();
    }

    @Test
    void a_link_that_fails_one_way_is_noticed_by_its_two_ends_only() {
        cluster.startAll();
        cluster.run(2_000);
        cluster.cut(1, 2);
        cluster.run(1_500);
        for (int i = 0; i < 20; i++) {
            cluster.run(100);
            assertEquals(State.SUSPECT, cluster.at(2).sees("n1"), "n1 does not answer n2");
            assertEquals(State.SUSPECT, cluster.at(1).sees("n2"), "what n1 sends to n2 is lost");
            for (int other = 3; other <= 5; other++) {
                assertEquals(State.UP, cluster.at(other).sees("n1"), "n1 is up for the others");
                assertEquals(State.UP, cluster.at(other).sees("n2"));
            }
        }
        cluster.healLinks();
        cluster.run(600);
        assertAllSeeAllUp();
    }

    @Test
    void a_paused_node_does_not_take_the_others_for_silent() {
        cluster.startAll();
        cluster.run(2_000);
        Process paused = cluster.at(2);
        paused.paused = true;
        cluster.run(4_000);
        assertEquals(State.DOWN, cluster.at(1).sees("n2"));
        paused.effects.clear();
        paused.paused = false;
        cluster.run(600);
        assertAllSeeAllUp();
        assertFalse(paused.effects.contains(new ControlEffect.Observed(MetricEvent.MEMBER_DOWN, 1)));
    }

    @Test
    void a_draining_node_gets_no_requests_until_it_is_ready_again() {
        cluster.startAll();
        cluster.run(2_000);
        cluster.at(4).handle(new ControlEvent.SelfChanged(false, true));
        cluster.run(30);
        assertEquals(State.DOWN, cluster.at(1).sees("n4"));
        assertFalse(cluster.at(1).snapshot("n4").ready());
        cluster.at(4).handle(new ControlEvent.SelfChanged(true, true));
        cluster.run(30);
        assertAllSeeAllUp();
    }

    @Test
    void a_node_with_a_full_disk_is_read_from_and_not_written_to() {
        cluster.startAll();
        cluster.run(2_000);
        cluster.at(4).handle(new ControlEvent.SelfChanged(true, false));
        cluster.run(30);
        for (Process process : cluster.running()) {
            Liveness liveness = process.plane.view().liveness().get(ControlCluster.node(4));
            assertEquals(new Liveness(State.UP, false), liveness);
        }
    }

    @Test
    void a_node_uses_the_ring_change_that_its_full_disk_refused_as_soon_as_it_has_room() {
        cluster.startAll();
        cluster.run(2_000);
        Process full = cluster.at(4);
        full.isDiskFull = true;
        full.handle(new ControlEvent.SelfChanged(true, false));
        ClusterCommand stage = new ClusterCommand.Stage(StagedChange.Kind.WEIGHT, ControlCluster.node(3), 50, null);
        cluster.at(1).handle(new ControlEvent.Administer(1, stage));
        cluster.at(1).handle(new ControlEvent.Administer(2, new ClusterCommand.Plan()));
        RingPlan plan = cluster.at(1).answer().plan();
        cluster.at(1).handle(new ControlEvent.Administer(3, new ClusterCommand.Commit(plan.id())));
        cluster.run(500);
        assertNull(full.plane.view().topology().target());

        full.isDiskFull = false;
        full.handle(new ControlEvent.SelfChanged(true, true));
        cluster.run(30);
        assertEquals(plan.after(), full.plane.view().topology().latest());
    }

    @Test
    void the_snapshot_shows_what_members_published() {
        cluster.startAll();
        cluster.run(2_000);
        ClusterSnapshot.MemberState second = cluster.at(1).snapshot("n2");
        assertEquals("http-of-n2", second.http());
        assertEquals("127.0.0.1:7002", second.bridge());
        assertTrue(second.lastHeardMillis() >= 0 && second.lastHeardMillis() < 1_500);
        assertEquals(0, cluster.at(1).snapshot("n1").lastHeardMillis());
        int owned = cluster.at(1).snapshot().members().stream()
                .mapToInt(ClusterSnapshot.MemberState::partitions)
                .sum();
        assertEquals(32 * 3, owned);
    }

    private void assertAllSeeAllUp() {
        for (Process process : cluster.running()) {
            process.plane
                    .view()
                    .liveness()
                    .forEach((id, l) -> assertEquals(Liveness.UP, l, process.id + " sees " + id));
        }
    }

    @Test
    @Tag("slow")
    void a_node_that_was_cut_off_does_not_make_healthy_members_down_when_it_is_back() {
        cluster.startAll();
        cluster.run(2_000);
        cluster.isolate(5);
        cluster.run(60_000);
        for (int other = 1; other < 5; other++) {
            assertEquals(State.DOWN, cluster.at(5).sees("n" + other));
        }
        cluster.healLinks();
        for (int step = 0; step < 200; step++) {
            cluster.run(10);
            for (int here = 1; here < 5; here++) {
                for (int there = 1; there < 5; there++) {
                    assertEquals(State.UP, cluster.at(here).sees("n" + there), "n" + here + " sees n" + there);
                }
            }
        }
        cluster.run(5_000);
        assertAllSeeAllUp();
    }
}

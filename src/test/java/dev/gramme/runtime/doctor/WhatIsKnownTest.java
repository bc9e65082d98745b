package dev.gramme.runtime.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.api.backup.LastBackup;
import dev.gramme.api.cluster.Diagnosis.Finding;
import dev.gramme.api.cluster.EvictedMember;
import dev.gramme.model.ring.RemovalAdvice;
import dev.gramme.runtime.metrics.DiskSpeed;
import dev.gramme.runtime.vitals.Absence;
import dev.gramme.runtime.vitals.Vitals;
import dev.gramme.runtime.vitals.Vitals.PeerView;
import dev.gramme.transport.DamagedFrames;
import dev.gramme.transport.PeerStatus;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Evidence that is missing or newer limits what the doctor states and advises. */
class WhatIsKnownTest {
    private static final PeerView CONNECTED = new PeerView(0.2, 0, 0, 0, null, 0, 0, 20, 0);
    private static final PeerView SLOW = new PeerView(300, 1, 0, 0, null, 0, 0, 20, 0);
    private static final String REMOVE_N2 = RemovalAdvice.sentence(List.of("n2"));

    private final ExaminedCluster cluster = new ExaminedCluster();

    private List<String> titles() {
        return cluster.findings().stream().map(Finding::title).toList();
    }

    private String text() {
        return cluster.findings().toString();
    }

    private void silenceForLong() {
        cluster.silence();
        cluster.lastHeardMillis = 600_000;
    }

    @Test
    void one_of_only_two_members_advises_removing_the_other() {
        silenceForLong();
        cluster.settledMembers = List.of("n1", "n2");
        assertThat(text()).contains(REMOVE_N2);
    }

    @Test
    void a_node_with_another_ring_is_not_taken_to_wait_for_its_join() {
        cluster.inRing = false;
        assertThat(text()).contains("commit the plan");
        cluster.problem = "its ring differs from this node's ring of the same version 1";
        assertThat(text()).contains("ring differs").doesNotContain("commit");
    }

    @Test
    void a_node_that_is_not_accepted_is_not_advised_to_make_do_with_its_own_ring() {
        cluster.replicas = 5;
        cluster.problems.add(Rule.NOT_ACCEPTED.problem("it has no quorum"));
        assertThat(text()).contains("gramme cluster replicas 3");
        cluster.problemsOfOthers.addAll(cluster.problems);
        assertThat(text()).doesNotContain("gramme cluster replicas");
    }

    @Test
    void a_silent_member_may_be_cut_off() {
        silenceForLong();
        assertThat(titles()).containsExactly("n2 is down or cut off");
        assertThat(text()).contains(REMOVE_N2).doesNotContain("Cause:");
    }

    @Test
    void a_minority_calls_nobody_down_and_advises_no_change_of_the_ring() {
        cluster.isolate();
        cluster.lastHeardMillis = 600_000;
        cluster.isChanging = true;
        assertThat(titles()).containsExactly("n1 can't reach n2, n3", "The ring change can't finish without n2");
        assertThat(text()).doesNotContain("gramme cluster");
    }

    @ParameterizedTest
    @ValueSource(strings = {"prepared", "locked"})
    void the_nodes_that_join_a_single_one_advise_its_removal_if_it_is_gone(String phase) {
        silenceForLong();
        cluster.isChanging = true;
        cluster.settledMembers = List.of("n2");
        cluster.phase = phase;
        assertThat(text()).contains(REMOVE_N2).doesNotContain("cluster cancel");
    }

    @Test
    void a_member_that_any_node_reaches_is_neither_down_nor_to_be_removed_whoever_advises_it() {
        silenceForLong();
        cluster.isChanging = true;
        cluster.eviction = new EvictedMember("n2", "due", "n2 is due", "n2 is down: start it. " + REMOVE_N2);
        assertThat(cluster.findings())
                .filteredOn(finding -> finding.advice().contains(REMOVE_N2))
                .hasSize(3);

        cluster.links.put("n3>n2", CONNECTED);
        assertThat(text()).contains("It answers the pings of n3").doesNotContain("member-down", "remove");
    }

    @Test
    void no_removal_is_advised_while_a_running_member_has_not_said_whom_it_reaches() {
        silenceForLong();
        Evidence evidence = cluster.evidence();
        evidence.facts().remove("n3");
        assertThat(Rule.diagnose(evidence).findings().toString())
                .contains("n2 is down or cut off")
                .doesNotContain("remove");
    }

    @Test
    void a_node_with_another_key_need_not_be_the_member() {
        cluster.silence();
        cluster.absence = new Absence("", PeerStatus.WRONG_KEY, true);
        assertThat(titles()).containsExactly("n1 and the node at the address of n2 refuse each other");
        assertThat(text()).contains("another cluster has taken its address", "If it is n2: Give both");
    }

    @Test
    void a_silent_member_may_have_crashed_although_its_port_is_not_closed() {
        cluster.silence();
        assertThat(text()).contains("crashed", "another program");
    }

    @Test
    void damage_is_not_blamed_on_the_members_that_notice_it() {
        Evidence evidence = cluster.evidence();
        cluster.damagedFrames.put("n3", new DamagedFrames.Count(3, 5));
        assertThat(cluster.findings()).map(Finding::nodes).containsExactly(List.of("n2", "n3"));

        NodeFacts receiver = cluster.evidence().facts().get("n2");
        evidence.facts().putAll(Map.of("n1", receiver, "n2", receiver));
        assertThat(Rule.diagnose(evidence).findings()).map(Finding::nodes).containsExactly(List.of("n3"));
    }

    @Test
    void restarts_of_a_member_without_a_report_may_be_planned() {
        cluster.silence();
        cluster.standing = "leaving-for-restart";
        cluster.secondsSinceRestarts = List.of(200L, 100L, 50L);
        assertThat(text()).contains("restart-loop", "on purpose");
    }

    @Test
    void an_old_error_or_stop_does_not_explain_a_member_that_runs_again() {
        silenceForLong();
        cluster.lastHeardMillis = 60_000;
        cluster.standing = "leaving-for-restart";
        cluster.absence = new Absence("the disk failed", "", false);
        cluster.reports = true;
        assertThat(text()).contains("n2 is not responding").doesNotContain("disk failed", "is down", "announced");
    }

    @Test
    void lost_packets_are_not_blamed_on_the_members_that_could_report() {
        cluster.reports = false;
        cluster.machineOfOthers = new Vitals.Machine(0, 0, 0.05);
        cluster.links.put("n1>n2", SLOW);
        assertThat(cluster.findings().getFirst().nodes()).isEmpty();
        assertThat(titles()).first().isEqualTo("TCP packets are being lost");
        assertThat(text()).contains("Possible cause: They are lost on the way to n2.");
    }

    @Test
    void bad_links_blame_no_member_unless_another_link_is_known_to_be_good() {
        cluster.links.put("n1>n2", SLOW);
        cluster.links.put("n1>n3", SLOW);
        Evidence all = cluster.evidence();
        assertThat(Rule.diagnose(all).findings()).map(Finding::rule).contains("member-degraded");
        all.facts().keySet().retainAll(List.of("n1"));
        assertThat(Rule.diagnose(all).findings()).map(Finding::rule).containsOnly("bad-link", "no-report");
    }

    @Test
    void of_two_clocks_neither_is_called_wrong() {
        cluster.livenessOfN3 = "down";
        cluster.clockAheadMillis = 7_000;
        assertThat(titles()).contains("The clocks of n1, n2 differ by 7 s");
    }

    @Test
    void slow_fsyncs_of_a_paused_process_prove_no_slow_disk() {
        cluster.disk = new DiskSpeed(200, 0);
        cluster.pausedShare = 0.6;
        assertThat(text()).contains("the disk is fine").doesNotContain("The disk of n2 is slow");
    }

    @Test
    void a_slow_member_may_only_be_stopped_while_all_others_serve() {
        cluster.disk = new DiskSpeed(200, 0);
        assertThat(text()).contains("you can stop it");
        cluster.livenessOfN3 = "down";
        assertThat(text()).contains("slow-disk").doesNotContain("you can stop it");
    }

    @Test
    void a_slow_member_may_not_be_stopped_while_another_rebuilds_or_is_about_to_stop() {
        cluster.disk = new DiskSpeed(200, 0);
        cluster.standingOfN3 = "leaving-for-restart";
        assertThat(text()).contains("slow-disk").doesNotContain("you can stop it");

        cluster.standingOfN3 = "serving";
        cluster.partitionsLacking = 1;
        assertThat(text()).contains("slow-disk").doesNotContain("you can stop it");
    }

    @Test
    void a_locked_change_is_not_to_be_cancelled() {
        cluster.isChanging = true;
        cluster.freePercent = 8;
        assertThat(text()).contains("gramme cluster cancel");
        cluster.phase = "locked";
        assertThat(text()).doesNotContain("gramme cluster cancel");
    }

    @Test
    void a_crash_is_shown_for_half_an_hour_and_planned_restarts_are_no_loop() {
        cluster.secondsSinceRestarts = List.of(1_700L, 1_600L, 1_500L);
        cluster.uptimeSeconds = 1_500;
        assertThat(titles()).isEmpty();

        cluster.secondsSinceRestarts = List.of(1_500L);
        cluster.followsCrash = true;
        assertThat(titles()).containsExactly("n2 restarted without a clean shutdown");
        cluster.uptimeSeconds = 1_800;
        assertThat(titles()).isEmpty();
    }

    @Test
    void a_crash_loop_is_shown_while_the_member_is_down() {
        cluster.silence();
        cluster.secondsSinceRestarts = List.of(900L, 600L, 301L);
        assertThat(cluster.findings()).map(Finding::rule).containsExactly("member-down", "restart-loop");
    }

    @Test
    void a_failed_backup_is_forgotten_after_a_complete_one_or_when_the_next_is_overdue() {
        cluster.failedBackup = new LastBackup(600, 900);
        cluster.lastBackup = new LastBackup(700, 900);
        assertThat(titles()).containsExactly("The last backup failed or was incomplete");
        cluster.lastBackup = new LastBackup(500, 900);
        assertThat(titles()).isEmpty();
        cluster.lastBackup = null;
        cluster.failedBackup = new LastBackup(901, 900);
        assertThat(titles()).isEmpty();
    }
}

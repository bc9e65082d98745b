package dev.gramme.protocol.controlplane.version;

import static dev.gramme.model.ring.ClusterVersion.HELD;
import static dev.gramme.model.ring.ClusterVersion.RISING;
import static dev.gramme.model.ring.ClusterVersion.V0_9;
import static dev.gramme.model.ring.ClusterVersion.V1_0;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.ClusterIdentity;
import dev.gramme.model.ring.ClusterVersion;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.protocol.controlplane.ControlCluster;
import dev.gramme.protocol.controlplane.ControlCluster.Process;
import dev.gramme.protocol.controlplane.ControlCluster.Setup;
import dev.gramme.protocol.controlplane.ControlEffect;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.controlplane.admin.ClusterCommand;
import dev.gramme.protocol.controlplane.transition.PersistedTopology;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.cluster.MemberDescriptor;
import dev.gramme.protocol.message.cluster.RingSnapshot;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterVersionTest {
    private static final int TRIAL_MILLIS = 20_000;
    private static final VersionSettings PREVIOUS =
            new VersionSettings(MemberDescriptor.PREVIOUS_FORMAT, V0_9, Duration.ofDays(1));
    private static final VersionSettings NEW =
            new VersionSettings(VersionSettings.THIS_RELEASE.wireFormat(), V1_0, Duration.ofMillis(TRIAL_MILLIS));

    private final ControlCluster cluster = new ControlCluster(3, 7);

    @Test
    void a_new_cluster_starts_with_the_newest_version_and_never_talks_of_it() {
        cluster.startAll();
        cluster.run(5_000);

        assertThat(versions()).containsOnly(V1_0);
        assertThat(cluster.running().stream().flatMap(process -> process.effects.stream()))
                .noneMatch(effect ->
                        effect instanceof ControlEffect.Send send && send.message() instanceof Message.VersionReport);
    }

    /** The first member makes the ring, and the others report theirs before they have saved its version. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void a_new_cluster_keeps_the_newest_version_while_its_members_save_the_first_ring(long seed) {
        ControlCluster fresh = new ControlCluster(3, seed);
        for (int member = 1; member <= 3; member++) {
            fresh.start(member, Setup.USUAL.in(RingMember.UNKNOWN_ZONE, "a"));
        }
        fresh.run(5_000);

        assertThat(fresh.running())
                .extracting(process -> process.plane.view().version())
                .containsOnly(V1_0);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void a_founder_that_starts_late_does_not_lower_the_version_of_a_new_cluster(long seed) {
        ControlCluster fresh = new ControlCluster(3, seed);
        for (int member = 1; member <= 3; member++) {
            fresh.start(member);
            fresh.run(2_000);
        }
        fresh.run(3_000);

        assertThat(fresh.running())
                .extracting(process -> process.plane.view().version())
                .containsOnly(V1_0);
    }

    @Test
    void the_version_rises_when_the_last_member_has_run_this_release_long_enough() {
        upgrade(1, 2);
        cluster.run(2 * TRIAL_MILLIS);
        assertThat(versions()).containsOnly(V0_9);
        assertThat(cluster.at(1).snapshot().version().obstacles()).containsExactly("n3 runs test");

        restart(3, NEW);
        cluster.run(TRIAL_MILLIS - 2_000);
        assertThat(versions()).containsOnly(V0_9);
        cluster.run(6_000);
        assertThat(versions()).containsOnly(V1_0);
    }

    @Test
    void a_member_that_is_down_keeps_the_version_from_rising() {
        upgrade(1, 2, 3);
        cluster.kill(3);
        cluster.run(2 * TRIAL_MILLIS);

        assertThat(versions()).containsOnly(V0_9);
        assertThat(request(2, RISING)).contains("n3 is not up");
    }

    @Test
    void a_member_that_was_killed_just_before_the_end_of_the_trial_can_still_go_back() {
        upgrade(2, 3);
        cluster.run(TRIAL_MILLIS);
        restart(1, NEW);
        cluster.run(TRIAL_MILLIS - 3_000);
        cluster.at(3).paused = true;
        cluster.run(3_000);

        restart(3, PREVIOUS);
        cluster.run(TRIAL_MILLIS);
        assertThat(versions()).containsOnly(V0_9);
    }

    @Test
    void a_hold_reaches_members_that_are_upgraded_later_and_lasts_until_the_version_is_raised() {
        upgrade(2);
        assertThat(request(2, HELD)).isEmpty();
        restart(1, NEW);
        restart(3, NEW);
        cluster.run(2 * TRIAL_MILLIS);
        assertThat(versions()).containsOnly(HELD);

        assertThat(request(3, RISING)).isEmpty();
        cluster.run(3_000);
        assertThat(versions()).containsOnly(V1_0);
        assertThat(request(1, HELD)).contains("has already risen");
    }

    @Test
    void a_hold_that_is_not_on_the_disk_is_not_confirmed() {
        upgrade(1);
        cluster.at(1).isDiskFull = true;

        assertThat(request(1, HELD)).contains("the disk is full");
    }

    @Test
    void the_new_forms_wait_until_every_member_has_saved_the_rise() {
        upgrade(1, 2, 3);
        cluster.at(3).isDiskFull = true;
        assertThat(request(2, RISING)).isEmpty();
        cluster.run(10_000);
        assertThat(versions()).containsExactly(RISING, RISING, V0_9);

        cluster.at(3).isDiskFull = false;
        cluster.run(4_000);
        assertThat(versions()).containsOnly(V1_0);
    }

    @Test
    void the_previous_release_cannot_join_once_the_version_has_risen() {
        cluster.startAll();
        cluster.run(2_000);
        cluster.release = PREVIOUS;
        Process old = cluster.start(4, Setup.UNLISTED);
        old.handle(new ControlEvent.SeedsResolved(List.of(ControlCluster.address(1))));
        cluster.run(8_000);

        assertThat(old.stops).singleElement().asString().contains("the cluster version is 1.0", "Start 1.0 or later");
    }

    @Test
    void a_member_with_an_empty_disk_takes_the_version_of_its_cluster() {
        upgrade(1, 2);
        cluster.kill(2);
        cluster.start(2);
        cluster.run(5_000);

        assertThat(versions()).containsOnly(V0_9);
    }

    @Test
    void founders_that_have_lost_their_disks_do_not_raise_the_version_of_their_cluster() {
        upgrade(1, 2, 3);
        cluster.at(3).paused = true;
        cluster.kill(1);
        cluster.kill(2);
        cluster.start(1);
        cluster.start(2);
        cluster.run(3_000);
        assertThat(versions()).containsExactly(V1_0, V1_0, V0_9);

        cluster.at(3).paused = false;
        cluster.run(8_000);
        assertThat(versions()).containsOnly(V0_9);
    }

    @Test
    void founders_that_have_lost_their_disks_find_back_to_a_member_of_the_previous_release() {
        upgrade(1, 2);
        cluster.at(3).paused = true;
        cluster.kill(1);
        cluster.kill(2);
        cluster.start(1);
        cluster.start(2);
        cluster.run(3_000);

        cluster.at(3).paused = false;
        cluster.run(8_000);
        assertThat(versions()).containsOnly(V0_9);
        assertThat(cluster.at(1).sees("n3")).isEqualTo(Liveness.State.UP);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void wiped_founders_that_have_stored_new_forms_stay_apart_from_a_cluster_whose_version_has_not_risen(
            boolean isUpgraded) {
        upgrade(isUpgraded ? new int[] {1, 2, 3} : new int[] {1, 2});
        cluster.at(3).paused = true;
        cluster.kill(1);
        cluster.kill(2);
        List<Process> wiped = List.of(cluster.start(1), cluster.start(2));
        cluster.run(3_000);
        wiped.forEach(founder -> founder.handle(new ControlEvent.StoredBytesChanged(100)));

        cluster.at(3).paused = false;
        cluster.run(8_000);

        assertThat(versions()).containsExactly(V1_0, V1_0, V0_9);
        assertThat(cluster.at(3).snapshot().rejectedPeers().problem().orElseThrow())
                .contains("can't read", "start it on an empty data directory with --seeds");
    }

    @Test
    void a_first_node_that_has_lost_its_disk_neither_joins_nor_stops_members_of_the_previous_release() {
        cluster.release = NEW;
        Process wiped = cluster.startAlone(1);
        cluster.run(1_000);
        Ring alone = wiped.plane.view().ring();
        Ring grown = Claim.change(
                alone,
                IntStream.rangeClosed(1, 3)
                        .mapToObj(member -> new RingMember(ControlCluster.node(member), "", 100))
                        .toList());

        cluster.release = PREVIOUS;
        for (int member : List.of(2, 3)) {
            SortedMap<NodeId, String> bridges = new TreeMap<>();
            List.of(1, 5 - member)
                    .forEach(other -> bridges.put(ControlCluster.node(other), ControlCluster.address(other)));
            PersistedTopology kept = new PersistedTopology(
                    new RingSnapshot(grown, null, List.of()),
                    null,
                    new BitSet(),
                    bridges,
                    alone.lineageIfFirst(),
                    false,
                    ClusterIdentity.NONE.withId(7));
            cluster.startAt(member, ControlCluster.address(member), Setup.UNLISTED, kept);
        }
        cluster.run(8_000);

        assertThat(cluster.running()).hasSize(3);
        assertThat(wiped.plane.view().ring()).isEqualTo(alone);
        assertThat(wiped.snapshot().rejectedPeers().problem().orElseThrow()).contains("--seeds");
    }

    @Test
    void a_node_that_started_alone_can_join_a_cluster_of_the_previous_release() {
        upgrade();
        cluster.release = NEW;
        Process lonely = cluster.startAlone(4);
        cluster.run(1_000);
        assertThat(lonely.plane.view().version()).isEqualTo(V1_0);

        lonely.handle(new ControlEvent.Administer(9, new ClusterCommand.Join(List.of(ControlCluster.address(1)))));
        cluster.run(3_000);
        assertThat(Objects.requireNonNull(lonely.answer()).refusal()).isEmpty();
        assertThat(lonely.plane.view().ring().members()).hasSize(3);
        assertThat(lonely.plane.view().version()).isEqualTo(V0_9);
    }

    /** Starts a cluster of the previous release, and restarts these members with this one. */
    private void upgrade(int... members) {
        cluster.release = PREVIOUS;
        cluster.startAll();
        cluster.run(3_000);
        for (int member : members) {
            restart(member, NEW);
        }
    }

    private void restart(int member, VersionSettings release) {
        cluster.release = release;
        cluster.restart(member);
        cluster.run(1_500);
    }

    /** Returns the refusal; empty if the request was carried out. */
    private String request(int member, ClusterVersion wanted) {
        Process process = cluster.at(member);
        process.effects.clear();
        process.handle(new ControlEvent.Administer(9, new ClusterCommand.SetVersion(wanted)));
        cluster.run(100);
        return Objects.requireNonNull(process.answer()).refusal();
    }

    private List<ClusterVersion> versions() {
        return List.of(1, 2, 3).stream()
                .map(member -> cluster.at(member).plane.view().version())
                .toList();
    }
}

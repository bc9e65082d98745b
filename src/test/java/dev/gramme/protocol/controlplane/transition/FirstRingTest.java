package dev.gramme.protocol.controlplane.transition;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.protocol.controlplane.ControlCluster;
import dev.gramme.protocol.controlplane.ControlCluster.Process;
import dev.gramme.protocol.controlplane.ControlCluster.Setup;
import dev.gramme.protocol.controlplane.ControlEffect;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The list of members names no zones, and each node knows only its own. */
class FirstRingTest {
    private static final long LONG_ENOUGH_MILLIS = 4_000;

    private final ControlCluster cluster = new ControlCluster(3, 5);

    @Test
    void nodes_of_different_zones_agree_on_one_first_ring_with_all_zones() {
        start(1, 2, 3);
        Ring ring = ringAt(1);
        assertThat(ring.members().values())
                .extracting(RingMember::zone)
                .containsExactly("zone-of-n1", "zone-of-n2", "zone-of-n3");
        assertAllGoBy(ring);
    }

    @Test
    void no_ring_is_made_before_every_member_has_reported_its_zone() {
        start(1, 2);
        assertThat(ringAt(1).version()).isZero();
        start(3);
        assertThat(ringAt(1).version()).isEqualTo(1);
        assertAllGoBy(ringAt(1));
    }

    @Test
    void members_restarted_while_they_wait_for_others_continue_to_wait() {
        start(1, 2);
        for (int i = 1; i <= 2; i++) {
            PersistedTopology kept = keptBy(cluster.at(i));
            cluster.kill(i);
            cluster.startAt(i, ControlCluster.address(i), ofItsOwnZone(i), kept);
        }
        start(3);
        assertThat(ringAt(1).version()).isEqualTo(1);
        assertAllGoBy(ringAt(1));
    }

    @Test
    void the_first_listed_member_adopts_the_ring_of_the_others_after_it_lost_its_disk() {
        start(1, 2, 3);
        Ring ring = ringAt(2);
        cluster.kill(1);
        cluster.run(LONG_ENOUGH_MILLIS);
        start(1);
        assertAllGoBy(ring);
    }

    @Test
    void the_status_names_members_whose_zones_are_missing() {
        start(1, 2);
        assertThat(cluster.at(1).snapshot().ring().waitingFor()).anyMatch(line -> line.endsWith("of [n3]"));
        start(3);
        assertThat(cluster.at(1).snapshot().ring().waitingFor()).isEmpty();
    }

    /** The released version assumes its own zone for all members, and makes the ring at once. */
    @Test
    void a_new_cluster_of_one_zone_gets_the_same_ring_as_from_the_released_version() {
        cluster.start(2, Setup.USUAL.in("a", "a"));
        cluster.start(1, Setup.USUAL.in(RingMember.UNKNOWN_ZONE, "a"));
        cluster.start(3, Setup.USUAL.in(RingMember.UNKNOWN_ZONE, "a"));
        cluster.run(LONG_ENOUGH_MILLIS);
        assertThat(ringAt(2).version()).isEqualTo(1);
        assertAllGoBy(ringAt(2));
    }

    @Test
    void a_ring_made_by_members_with_the_released_version_is_adopted() {
        cluster.start(2, Setup.USUAL.in("a", "a"));
        cluster.start(3, Setup.USUAL.in("a", "a"));
        cluster.run(LONG_ENOUGH_MILLIS);
        start(1);
        assertThat(ringAt(2).version()).isEqualTo(1);
        assertAllGoBy(ringAt(2));
    }

    private void start(int... members) {
        for (int member : members) {
            cluster.start(member, ofItsOwnZone(member));
        }
        cluster.run(LONG_ENOUGH_MILLIS);
    }

    private static Setup ofItsOwnZone(int member) {
        return Setup.USUAL.in(RingMember.UNKNOWN_ZONE, "zone-of-n" + member);
    }

    private Ring ringAt(int member) {
        return cluster.at(member).plane.view().topology().settled();
    }

    private void assertAllGoBy(Ring ring) {
        assertThat(cluster.running())
                .hasSize(3)
                .allSatisfy(process ->
                        assertThat(process.plane.view().topology().settled()).isEqualTo(ring));
    }

    private static @Nullable PersistedTopology keptBy(Process process) {
        return process.effects.stream()
                .filter(ControlEffect.PersistTopology.class::isInstance)
                .map(effect -> ((ControlEffect.PersistTopology) effect).topology())
                .reduce((first, last) -> last)
                .orElse(null);
    }
}

package dev.gramme.runtime.vitals;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.controlplane.ControlCluster;
import dev.gramme.runtime.vitals.Absences.Sighting;
import dev.gramme.transport.HostAndPort;
import dev.gramme.transport.PeerStatus;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class AbsencesTest {
    private static final Sighting UP = new Sighting(link(true, false), 1, true, "");
    private static final Sighting DEAD = new Sighting(link(false, false), 1, false, "");
    private static final Sighting REFUSING = new Sighting(link(false, false), 1, false, "wrong key");
    private static final NodeId N2 = new NodeId("n2");

    private final Absences absences = new Absences();

    private static PeerStatus link(boolean isConnected, boolean sendsWrongKey) {
        return new PeerStatus(new HostAndPort("127.0.0.1", 1), isConnected, 0, "", 0, 0, 0, 0, "", sendsWrongKey);
    }

    /** Samples n2, n3 and so on like this. */
    private void see(int seconds, Sighting... peers) {
        SortedMap<NodeId, Sighting> members = new TreeMap<>();
        for (Sighting peer : peers) {
            members.put(new NodeId("n" + (members.size() + 2)), peer);
        }
        for (int i = 0; i < seconds; i++) {
            absences.sample(members, Map.of());
        }
    }

    @Test
    void an_error_is_kept_until_a_new_process_is_admitted() {
        see(10, UP);
        absences.stopped(N2, 1, "the disk failed");
        see(1, UP);
        see(10_000, DEAD);
        assertThat(absences.latest()).containsEntry("n2", new Absence("the disk failed", "", false));

        see(1, new Sighting(DEAD.link(), 2, false, ""));
        assertThat(absences.latest()).isEmpty();
    }

    @Test
    void an_error_is_kept_even_if_it_arrives_before_the_first_sample() {
        absences.stopped(N2, 1, "the disk failed");
        see(10, DEAD);
        assertThat(absences.latest()).containsEntry("n2", new Absence("the disk failed", "", false));
    }

    @Test
    void the_error_of_a_second_process_is_not_held_against_the_member() {
        see(10, UP);
        absences.stopped(N2, 1, "the directory is in use");
        see(10, UP);
        see(1, DEAD);
        assertThat(absences.latest()).isEmpty();
    }

    @Test
    void a_refusal_outlasts_the_refused_process() {
        see(1, REFUSING);
        assertThat(absences.latest()).containsEntry("n2", new Absence("", "wrong key", true));
        see(100, DEAD);
        assertThat(absences.latest()).containsEntry("n2", new Absence("", "wrong key", false));
    }

    @Test
    void a_foreign_volume_is_a_refusal() {
        absences.sample(new TreeMap<>(Map.of(N2, DEAD)), Map.of(N2, "another cluster"));
        assertThat(absences.latest()).containsEntry("n2", new Absence("", "another cluster", true));
    }

    @Test
    void unauthenticated_batches_explain_an_absence() {
        see(1, new Sighting(link(true, true), 1, false, ""));
        assertThat(absences.latest()).containsEntry("n2", new Absence("", PeerStatus.WRONG_KEY, true));
    }

    @Test
    void a_failed_seal_proves_another_key_only_once_no_batch_passes() {
        PeerStatus mixed = new PeerStatus(new HostAndPort("127.0.0.1", 1), true, 0, "", 0, 0, 5, 0, "", true);
        see(1, new Sighting(mixed, 1, false, ""));
        assertThat(absences.latest()).containsEntry("n2", new Absence("", Absences.SOME_SEALS_FAIL, true));
        see(10, new Sighting(mixed, 1, false, ""));
        assertThat(absences.latest()).containsEntry("n2", new Absence("", PeerStatus.WRONG_KEY, true));
    }

    @Test
    void a_stranger_neither_revives_a_stopped_member_nor_replaces_its_error() {
        see(10, UP);
        absences.stopped(N2, 1, "the disk failed");
        see(5, new Sighting(link(false, true), 1, false, ""));
        assertThat(absences.latest()).containsEntry("n2", new Absence("the disk failed", "", false));
    }

    @Test
    void an_error_becomes_one_short_line() {
        assertThat(Absences.printable("a\nb" + "c".repeat(9_000)))
                .startsWith("a b")
                .hasSize(600);
    }

    @Test
    void another_cluster_name_is_a_refusal() {
        ControlCluster cluster = new ControlCluster(3, 3);
        cluster.startAll();
        cluster.run(2_000);
        cluster.kill(2);
        cluster.run(10_000);
        cluster.start(2, new ControlCluster.Setup("other", 32, 3, 100, true));
        cluster.run(1_000);
        assertThat(List.of(cluster.at(1).snapshot("n2"), cluster.at(3).snapshot("n2")))
                .allMatch(member -> Sighting.of(member, UP.link(), 0).refusal().contains("cluster name"));
    }
}

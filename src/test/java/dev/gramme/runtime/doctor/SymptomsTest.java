package dev.gramme.runtime.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.api.cluster.Diagnosis.Finding;
import dev.gramme.runtime.vitals.Vitals;
import dev.gramme.runtime.vitals.Vitals.PeerView;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SymptomsTest {
    private static final PeerView SLOW = new PeerView(300, 1, 0, 0, null, 0);
    private static final String ALL = "n1>n2 n2>n1 n1>n3 n3>n1 n2>n3 n3>n2";
    private static final String TO_N2 = "n1>n2 n3>n2";

    private final ExaminedCluster cluster = new ExaminedCluster();

    private void set(String links, PeerView view) {
        Stream.of(links.split(" ")).forEach(link -> cluster.links.put(link, view));
    }

    private List<String> titles() {
        return cluster.findings().stream().map(Finding::title).toList();
    }

    @Test
    void a_member_whose_links_are_all_slow_is_named_even_without_its_report() {
        set(TO_N2, SLOW);
        cluster.reports = false;
        assertThat(titles())
                .containsExactly(
                        "n2 is degraded: its links with 2 nodes are slow or broken", "n2 could not be checked fully");
    }

    @Test
    void no_member_is_blamed_for_a_slow_network() {
        set(ALL, SLOW);
        assertThat(cluster.findings()).map(Finding::rule).containsOnly("bad-link");
    }

    @Test
    void the_links_to_a_dead_member_are_no_finding() {
        set(TO_N2, new PeerView(0, 1, 0, 60, "refused", 0));
        cluster.liveness = "down";
        assertThat(titles()).containsExactly("n2 is down");
    }

    @Test
    void a_busy_host_that_delays_all_members_alike_is_no_finding() {
        set(ALL, new PeerView(40, 0.4, 0.9, 0, null, 0));
        cluster.pausedShare = 0.4;
        cluster.pausedShareOfOthers = 0.2;
        assertThat(titles()).isEmpty();
    }

    @Test
    void a_member_that_requests_avoid_is_named_although_no_client_suffers() {
        set(TO_N2, new PeerView(0.2, 0, 0.9, 0, null, 0));
        assertThat(titles()).singleElement().asString().contains("n2", "avoided it 90%");
    }

    @Test
    void errors_and_restarts_of_a_member_are_one_finding() {
        set(TO_N2, new PeerView(0.2, 0, 0, 0, null, 3));
        cluster.errors = 7;
        assertThat(cluster.findings()).singleElement().asString().contains("7 mishaps", "restarted 3 times");
    }

    @Test
    void a_known_cause_explains_a_symptom() {
        set("n1>n3", SLOW);
        cluster.stalls.add(new Vitals.Stall("Knitting", 50, ""));
        assertThat(cluster.findings().getLast().advice()).contains("Possible cause: The link from n1 to n3");
    }
}

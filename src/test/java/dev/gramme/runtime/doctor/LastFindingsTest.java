package dev.gramme.runtime.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.api.Json;
import dev.gramme.model.ring.NodeId;
import dev.gramme.runtime.beans.ClusterReports;
import io.smallrye.mutiny.Uni;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class LastFindingsTest {
    private final Map<NodeId, Function<String, ? extends Record>> running = new TreeMap<>();
    private final ExaminedCluster cluster = new ExaminedCluster();

    private LastFindings start(String node) {
        LastFindings findings = new LastFindings(new ClusterReports() {
            @Override
            public <T extends Record> void provideFor(Topic<T> topic, Function<String, T> own) {
                running.put(new NodeId(node), own);
            }

            @Override
            public <T extends Record> Uni<SortedMap<NodeId, Optional<T>>> ask(
                    Topic<T> topic, String argument, Predicate<NodeId> isAsked) {
                SortedMap<NodeId, Optional<T>> answers = new TreeMap<>();
                running.keySet().stream()
                        .filter(isAsked)
                        .forEach(id -> answers.put(
                                id,
                                Optional.of(Json.fromFields(
                                        Json.fields(running.get(id).apply(argument)), topic.type()))));
                return Uni.createFrom().item(answers);
            }
        });
        findings.share();
        return findings;
    }

    private String diagnosisAt(LastFindings node) {
        return node.diagnose(cluster.evidence()).await().indefinitely().toString();
    }

    @Test
    void a_member_that_is_down_keeps_the_findings_of_the_latest_diagnosis_at_any_node() {
        LastFindings third = start("n3");
        cluster.freePercent = 8;
        diagnosisAt(third);
        cluster.freePercent = 50;
        cluster.problems.add(Rule.CERTIFICATE_EXPIRING.problem("it expired"));
        diagnosisAt(third);
        cluster.silence();
        assertThat(diagnosisAt(start("n1")))
                .contains("n2 is down", "It expired")
                .doesNotContain("% full");
    }

    @Test
    void a_finding_remains_while_its_node_runs_without_reporting_and_ends_with_the_next_report() {
        cluster.resource = "threads";
        cluster.usedResource = 100;
        diagnosisAt(start("n3"));
        LastFindings first = start("n1");
        cluster.reports = false;
        assertThat(diagnosisAt(first)).containsOnlyOnce("title=n2 is running out of threads");
        cluster.liveness = "down";
        assertThat(diagnosisAt(first))
                .contains("n2 is not responding", "title=n2 is running out of threads", "last report of n2");

        cluster.liveness = "up";
        cluster.reports = true;
        cluster.usedResource = 50;
        assertThat(diagnosisAt(first)).doesNotContain("threads");
        cluster.reports = false;
        assertThat(diagnosisAt(first)).doesNotContain("threads");
    }

    @Test
    void the_examining_node_leaves_copies_if_it_is_sick_itself() {
        LastFindings third = start("n3");
        cluster.areOthersWritable = false;
        cluster.freePercent = 8;
        diagnosisAt(start("n1"));
        running.remove(new NodeId("n1"));
        cluster.silence();
        assertThat(diagnosisAt(third)).contains("n2 is 92% full");
    }
}

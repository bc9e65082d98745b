package dev.gramme.runtime.follow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.NodeId;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The pod gramme-2 does not see gramme-0 during a rollout from the template "old" to "new". */
class StuckPodsTest {
    private static final String WRONG_IMAGE =
            "{'containerStatuses': [{'state': {'waiting': {'reason': 'ImagePullBackOff'}}}]}";

    private final FakeApiServer api = new FakeApiServer();

    @BeforeEach
    void roll_out() {
        statefulSet("{'type': 'RollingUpdate', 'rollingUpdate': {'partition': 0}}", 2);
        pod("gramme-2", "new", "", "{}");
        pod("gramme-0", "old", "", WRONG_IMAGE);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                WRONG_IMAGE,
                "{'initContainerStatuses': [{}, {'state': {'waiting': {'reason': 'CrashLoopBackOff'}}}]}",
                "{'containerStatuses': [{'restartCount': 2, 'state': {'terminated': {'exitCode': 2}}}]}",
                "{'conditions': [{'type': 'PodScheduled', 'reason': 'Unschedulable'}]}"
            })
    void an_outdated_pod_that_cannot_start_is_deleted_but_never_its_successor(String status) throws Exception {
        pod("gramme-0", "old", "", status);

        assertThat(deletions())
                .containsExactly(
                        "DELETE gramme-0 {\"preconditions\":{\"uid\":\"of-gramme-0\",\"resourceVersion\":\"7\"}}");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'containerStatuses': [{'restartCount': 5, 'state': {'running': {}}}]}",
                "{'containerStatuses': [{'state': {'waiting': {'reason': 'ContainerCreating'}}}]}",
                "{'containerStatuses': [{'restartCount': 0, 'state': {'terminated': {'exitCode': 137}}}]}"
            })
    void a_pod_that_runs_or_will_run_again_is_left_to_the_rollout(String status) throws Exception {
        pod("gramme-0", "old", "", status);

        assertThat(deletions()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"gramme, logs, 0", "renamed, logs, 0", "logs, gramme, 1"})
    void a_pod_with_a_sidecar_is_deleted_only_if_its_node_is_not_running(String running, String failing, int deleted)
            throws Exception {
        pod("gramme-0", "old", "", """
                {'containerStatuses': [{'name': '%s', 'state': {'waiting': {'reason': 'CrashLoopBackOff'}}},
                                       {'name': '%s', 'state': {'running': {}}}]}
                """.formatted(failing, running));

        assertThat(deletions()).hasSize(deleted);
    }

    @Test
    void a_pod_of_the_latest_template_is_not_deleted() throws Exception {
        pod("gramme-0", "new", "", WRONG_IMAGE);

        assertThat(deletions()).isEmpty();
    }

    @Test
    void a_terminating_pod_is_not_deleted_again() throws Exception {
        pod("gramme-0", "old", ", 'deletionTimestamp': '2027-01-01T00:00:00Z'", WRONG_IMAGE);

        assertThat(deletions()).isEmpty();
    }

    @Test
    void nothing_is_deleted_until_the_latest_template_has_started_a_pod() throws Exception {
        pod("gramme-2", "old", "", "{}");

        assertThat(deletions()).isEmpty();
    }

    @Test
    void nothing_is_deleted_while_the_controller_has_not_seen_the_latest_template() throws Exception {
        statefulSet("{'type': 'RollingUpdate'}", 1);

        assertThat(deletions()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"{'type': 'OnDelete'}", "{'type': 'RollingUpdate', 'rollingUpdate': {'partition': 2}}"})
    void nothing_is_deleted_if_the_operator_steers_the_rollout(String strategy) throws Exception {
        statefulSet(strategy, 2);

        assertThat(deletions()).isEmpty();
    }

    private List<String> deletions() throws InterruptedException {
        new StuckPods(api, new NodeId("gramme-2")).replace(List.of(new NodeId("gramme-0")));
        return api.requests.stream()
                .filter(request -> request.startsWith("DELETE"))
                .toList();
    }

    private void statefulSet(String strategy, int observedGeneration) {
        api.answer("gramme", 200, """
                {'metadata': {'generation': 2}, 'spec': {'updateStrategy': %s},
                 'status': {'observedGeneration': %d, 'replicas': 3, 'updatedReplicas': 1, 'updateRevision': 'new'}}
                """.formatted(strategy, observedGeneration));
    }

    private void pod(String name, String revision, String metadata, String status) {
        api.answer(name, 200, """
                {'metadata': {'uid': 'of-%s', 'resourceVersion': '7',
                 'labels': {'controller-revision-hash': '%s'}%s}, 'status': %s}
                """.formatted(name, revision, metadata, status));
    }
}

package dev.gramme.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.it.harness.Values;
import dev.gramme.testing.FreePorts;
import dev.gramme.testing.KubernetesTools;
import dev.gramme.testing.Prerequisites;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The life of a release under client load, driven only by Helm and Kubernetes. */
@Tag("native-in-ci")
class HelmChartIT {
    private static final String STATEFUL_SET =
            "/apis/apps/v1/namespaces/" + ApiServer.NAMESPACE + "/statefulsets/gramme";

    /** Holds the logs of all pods and servers. */
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private final List<AutoCloseable> running = new ArrayList<>();
    private final long beganNanos = System.nanoTime();
    private KubernetesTools tools;
    private ApiServer api;
    private PodClient client;
    private Kubelet kubelet;

    @BeforeEach
    void start_the_control_plane() throws Exception {
        tools = new KubernetesTools(directory, "helm", "kubectl", "etcd", "kube-apiserver", "kube-controller-manager");
        Prerequisites.require(PodLauncher.isPermitted(), "needs Linux and root, to create mount namespaces");
        api = closedLater(new ApiServer(directory, tools));
        api.start();
    }

    @AfterEach
    void stop_everything() throws Exception {
        for (AutoCloseable each : running.reversed()) {
            each.close();
        }
    }

    @Test
    void a_release_is_scaled_rolled_and_drained_without_losing_a_write() throws Exception {
        install();
        addRotatedKeys();
        List<Map<String, String>> secrets = secrets();
        await(
                "a strong bucket",
                () -> client.succeeds(
                        kubelet.address("gramme-0"), "PUT", "/v1/buckets/stock", "{\"consistency\": \"strong\"}"));
        ServiceLoad strong = closedLater(new ServiceLoad("stock", kubelet, client));
        ServiceLoad plain = closedLater(new ServiceLoad("carts", kubelet, client));

        upgrade("pods=5");
        applyPlainManifestsOverReleasedOnes();
        awaitPods(5);
        upgrade("pods=3");
        awaitPods(3);
        assertThat(get("gramme-0", "/v1/audit").body()).contains("join gramme-4", "leave gramme-4");
        assertThat(strong.successRate())
                .as("strong writes while scaling, without retries")
                .isGreaterThan(0.8);
        enlargeVolumes();
        rollOutWhileOnePodIsDown(strong);
        drainWithEmptyVolumes();

        assertThat(plain.acknowledged()).isPositive();
        strong.verify();
        plain.verify();
        assertThat(secrets()).isEqualTo(secrets);
        tools.run("helm test gramme");
        assertThat(tools.run("kubectl get cronjob gramme-backup -o yaml")).contains("/etc/gramme/tls/client.key");
        renderAsArgoDoes();
        addNameToCertificate();
        refuseHarmfulUpgrades();
        tools.run("helm uninstall gramme");
        await("all pods to stop", () -> kubelet.podCount() == 0);
        assertThat(api.secret("gramme-keys")).isEqualTo(secrets.getFirst());
        assertThat(api.secret("gramme-tls")).containsKey("tls.key");
    }

    private void install() throws Exception {
        List<Integer> ports = FreePorts.next(2);
        tools.run("kubectl create priorityclass stores --value 1000");
        String notes = tools.run("helm install gramme " + KubernetesTools.CHART
                // The API server validates the CronJob. No job is run.
                + " --set backup.to=s3://backups/shop,backup.encryptionKeySecret=key,backup.schedule=@yearly"
                + " --values src/test/resources/kubernetes/common-values.yaml"
                + " --set backup.caSecret=store,backup.httpsProxy=http://proxy.test:3128"
                + " --set cluster.partitions=8,ports.http=" + ports.get(0) + ",ports.bridge=" + ports.get(1));
        assertThat(notes).contains("https://gramme.shop.svc:" + ports.get(0));
        client = new PodClient(api, directory, ports.get(0));
        kubelet = closedLater(new Kubelet(api, new PodLauncher(directory, api), client));
        awaitPods(3);
        assertThat(get("gramme-0", "/v1/cluster/status").body()).contains("zone-a", "zone-b", "zone-c");
        JsonNode pod = api.must("GET", ApiServer.CORE + "/pods/gramme-0", "");
        assertThat(pod.at("/metadata/labels/team").asText()).isEqualTo("shop");
        assertThat(pod.at("/spec/priority").asInt()).isEqualTo(1_000);
        assertThat(pod.at("/spec/containers/0/livenessProbe/terminationGracePeriodSeconds")
                        .asInt())
                .isEqualTo(30);
        assertThat(tools.run("kubectl get service,networkpolicy,statefulset gramme -o yaml"))
                .contains("type: NodePort", "cidr: 10.2.0.0/16", "name: scratch");
    }

    /** The API server refuses changes of most fields of a StatefulSet. No kubelet serves this namespace. */
    private void applyPlainManifestsOverReleasedOnes() throws Exception {
        tools.run("kubectl -n default apply --validate=false -f src/test/resources/kubernetes/statefulset-0.4.yaml");
        tools.run("kubectl -n default apply -k deploy/kubernetes-distinct-hosts");
    }

    private void rollOutWhileOnePodIsDown(ServiceLoad strong) throws Exception {
        kubelet.crash("gramme-0");
        await("gramme-0 to crash", () -> kubelet.endpoints().size() == 2);
        upgrade("keys.clusterKeys={cluster.key,next.key},keys.clientKey=client.key");
        String waiting = "gramme-0, another owner of its partitions, is down";
        await(
                "gramme-2 to wait",
                () -> get("gramme-2", "/v1/cluster/status").body().contains(waiting));

        int before = strong.acknowledged();
        await("writes that need gramme-2", () -> strong.acknowledged() >= before + 30);
        HttpResponse<String> status = get("gramme-2", "/v1/cluster/status");
        assertThat(status.body()).contains(waiting);
        assertThat(status.headers().firstValue("Connection"))
                .as("clients move to other pods")
                .contains("close");

        kubelet.mend("gramme-0");
        awaitPods(3);
    }

    /** Evicts each pod as soon as the disruption budget allows it. */
    private void drainWithEmptyVolumes() {
        kubelet.loseVolumes();
        List<String> before = kubelet.endpoints();
        for (String pod : List.of("gramme-0", "gramme-1", "gramme-2")) {
            String eviction = """
                    {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "%s"}}
                    """.formatted(pod);
            await(
                    "the eviction of " + pod,
                    () -> api.send("POST", ApiServer.CORE + "/pods/" + pod + "/eviction", eviction)
                                    .statusCode()
                            == 201);
        }
        await("the last pod to go", () -> kubelet.endpoints().stream().noneMatch(before::contains));
        awaitPods(3);
    }

    private void addRotatedKeys() throws Exception {
        HttpResponse<String> rotated = client.send(kubelet.address("gramme-0"), "POST", "/v1/keys/first/rotate", "{}");
        String secret = Values.json(rotated.body()).path("secret").asText();
        assertThat(secret).as(rotated.body()).isNotEmpty();
        tools.run("kubectl patch secret gramme-keys -p "
                + "{\"stringData\":{\"client.key\":\"%s\",\"next.key\":\"%s\"}}".formatted(secret, "k".repeat(32)));
    }

    /** No storage driver runs here, so the claims themselves can't grow. */
    private void enlargeVolumes() throws Exception {
        List<String> before = kubelet.endpoints();
        tools.run("kubectl delete statefulset gramme --cascade=orphan");
        upgrade("storage.size=20Gi");
        awaitPods(3);
        assertThat(kubelet.endpoints()).as("the same pods").hasSameElementsAs(before);
    }

    private void renderAsArgoDoes() throws Exception {
        String render = "helm template gramme " + KubernetesTools.CHART;
        assertThatThrownBy(() -> tools.run(render)).hasMessageContaining("set keys.existingSecret");
        String withSecrets = render + " --set keys.existingSecret=gramme-keys,tls.existingSecret=gramme-tls";
        assertThat(tools.run(withSecrets)).isEqualTo(tools.run(withSecrets)).doesNotContain("kind: Secret");
    }

    private void addNameToCertificate() throws Exception {
        Map<String, String> before = api.secret("gramme-tls");
        upgrade("tls.extraNames={kv.example.net}");
        assertThat(api.secret("gramme-tls"))
                .containsEntry("ca.crt", before.get("ca.crt"))
                .doesNotContainEntry("tls.crt", before.get("tls.crt"));
    }

    private void refuseHarmfulUpgrades() throws Exception {
        assertThatThrownBy(() -> upgrade("pods=2")).hasMessageContaining("less than cluster.replicas");
        tools.run("kubectl delete secret gramme-ca");
        assertThatThrownBy(() -> upgrade("pods=3")).hasMessageContaining("is not from the CA");
    }

    private void upgrade(String values) throws Exception {
        tools.run("helm upgrade gramme " + KubernetesTools.CHART + " --reuse-values --set " + values);
    }

    private List<Map<String, String>> secrets() throws Exception {
        return List.of(api.secret("gramme-keys"), api.secret("gramme-tls"), api.secret("gramme-ca"));
    }

    /** Waits until exactly this many pods exist, all up to date and ready, and own the partitions. */
    private void awaitPods(int count) {
        await(count + " pods", () -> {
            JsonNode set = api.must("GET", STATEFUL_SET, "");
            return set.at("/status/observedGeneration").equals(set.at("/metadata/generation"))
                    && Stream.of("replicas", "readyReplicas", "updatedReplicas")
                            .allMatch(field -> set.path("status").path(field).asInt() == count)
                    && kubelet.endpoints().size() == count
                    && owners().size() == count;
        });
    }

    private Set<String> owners() throws Exception {
        Set<String> owners = new TreeSet<>();
        for (JsonNode partition :
                Values.json(get("gramme-0", "/v1/cluster/ring").body()).path("owners")) {
            partition.forEach(owner -> owners.add(owner.asText()));
        }
        return owners;
    }

    private HttpResponse<String> get(String pod, String path) throws Exception {
        return client.send(kubelet.address(pod), "GET", path, "");
    }

    private void await(String what, Callable<Boolean> condition) {
        Awaitility.await(what + "; the logs are in " + directory)
                .atMost(ApiServer.PATIENCE)
                .pollInterval(Duration.ofMillis(250))
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> {
                    kubelet.checkHealth();
                    return condition.call();
                });
        System.out.println(Duration.ofNanos(System.nanoTime() - beganNanos).toSeconds() + " s: waited for " + what);
    }

    private <T extends AutoCloseable> T closedLater(T resource) {
        running.add(resource);
        return resource;
    }
}

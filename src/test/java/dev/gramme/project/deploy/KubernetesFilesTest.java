package dev.gramme.project.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.project.deploy.Deployment.Node;
import dev.gramme.runtime.settings.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;

/** Checks that the Kubernetes manifests agree with each other. */
class KubernetesFilesTest {

    private final int http = Settings.HTTP.defaultValue().port();
    private final int bridge = Settings.BRIDGE.defaultValue().port();

    @Test
    void the_services_and_the_network_policy_name_the_ports_of_the_pods() throws IOException {
        Node container = Deployment.container(Deployment.manifest("statefulset.yaml"));
        assertEquals(
                http,
                number(container
                        .at("ports")
                        .with("name", "http")
                        .at("containerPort")
                        .text()));
        assertEquals(
                bridge,
                number(container
                        .at("ports")
                        .with("name", "bridge")
                        .at("containerPort")
                        .text()));
        assertService("service.yaml", "http", http, "https");
        assertEquals(
                1,
                Deployment.manifest("service.yaml").at("spec", "ports").items().size());
        assertService("service-nodes.yaml", "http", http, "https");
        assertService("service-nodes.yaml", "bridge", bridge, "tcp");

        List<Node> rules =
                Deployment.manifest("networkpolicy.yaml").at("spec", "ingress").items();
        assertEquals(
                http,
                number(rules.get(0).at("ports").items().getFirst().at("port").text()));
        assertFalse(rules.get(0).has("from"));
        assertEquals(
                bridge,
                number(rules.get(1).at("ports").items().getFirst().at("port").text()));
        assertTrue(rules.get(1).has("from"), "the bridge is for nodes alone");
    }

    @Test
    void pods_find_each_other_before_they_are_ready() throws IOException {
        Node service = Deployment.manifest("service-nodes.yaml");
        Node set = Deployment.manifest("statefulset.yaml");
        assertEquals("None", service.at("spec", "clusterIP").text());
        assertEquals("true", service.at("spec", "publishNotReadyAddresses").text());
        assertEquals(service.at("metadata", "name"), set.at("spec", "serviceName"));
        Deployment.pods()
                .forEach((pod, environment) -> assertEquals(
                        pod + "." + service.at("metadata", "name").text() + ":" + bridge,
                        environment.get("GRAMME_ADVERTISE")));
    }

    @Test
    void every_selector_matches_the_pods() throws IOException {
        Node labels = Deployment.manifest("statefulset.yaml").at("spec", "template", "metadata", "labels");
        assertEquals(labels, Deployment.manifest("statefulset.yaml").at("spec", "selector", "matchLabels"));
        assertEquals(labels, Deployment.manifest("service.yaml").at("spec", "selector"));
        assertEquals(labels, Deployment.manifest("service-nodes.yaml").at("spec", "selector"));
        assertEquals(labels, Deployment.manifest("networkpolicy.yaml").at("spec", "podSelector", "matchLabels"));
        assertEquals(labels, Deployment.manifest("poddisruptionbudget.yaml").at("spec", "selector", "matchLabels"));
    }

    @Test
    void kustomize_applies_every_manifest() throws IOException {
        Set<String> listed = new TreeSet<>(
                Deployment.manifest("kustomization.yaml").at("resources").texts());
        Set<String> present = new TreeSet<>();
        try (var files = Files.list(Deployment.KUBERNETES)) {
            files.map(file -> file.getFileName().toString()).forEach(present::add);
        }
        present.remove("kustomization.yaml");
        assertEquals(present, listed);
    }

    @Test
    void nodes_prefer_separate_hosts_and_an_overlay_requires_them() throws IOException {
        Node pod = Deployment.manifest("statefulset.yaml").at("spec", "template");
        Node preferred = pod.at(
                        "spec", "affinity", "podAntiAffinity", "preferredDuringSchedulingIgnoredDuringExecution")
                .items()
                .getFirst()
                .at("podAffinityTerm");
        assertEquals("kubernetes.io/hostname", preferred.at("topologyKey").text());
        assertEquals(pod.at("metadata", "labels"), preferred.at("labelSelector", "matchLabels"));

        Node overlay = Deployment.yaml(Path.of("deploy/kubernetes-distinct-hosts/kustomization.yaml"));
        assertEquals(List.of("../kubernetes"), overlay.at("resources").texts());
        Node patch = overlay.at("patches").items().getFirst();
        assertEquals(Deployment.manifest("statefulset.yaml").at("metadata", "name"), patch.at("target", "name"));
        Node change =
                new Node(new Yaml().load(patch.at("patch").text())).items().getFirst();
        assertEquals(
                "/spec/template/spec/affinity/podAntiAffinity",
                change.at("path").text());
        assertEquals(
                List.of(preferred),
                change.at("value", "requiredDuringSchedulingIgnoredDuringExecution")
                        .items());
    }

    @Test
    void no_second_pod_is_evicted_while_one_rebuilds_even_if_it_is_unready() throws IOException {
        assertEquals(
                "IfHealthyBudget",
                Deployment.manifest("poddisruptionbudget.yaml")
                        .at("spec", "unhealthyPodEvictionPolicy")
                        .text());
    }

    @Test
    void each_node_gets_its_zone_from_its_host_and_the_members_from_its_stateful_set() throws IOException {
        Deployment.pods().forEach((pod, environment) -> {
            assertEquals("zone-of-" + pod, environment.get("GRAMME_ZONE"));
            assertEquals("statefulset/gramme", environment.get("GRAMME_FOLLOW"));
        });
    }

    /** OpenSSL accepts a wildcard only if two labels follow it. */
    @Test
    void the_certificate_of_the_manual_has_the_names_of_the_namespace() throws IOException {
        Matcher hosts =
                Pattern.compile("--hosts '(.*?)'").matcher(Files.readString(Path.of("docs/operate/kubernetes.md")));
        assertTrue(hosts.find());
        assertThat(hosts.group(1).split("[+]"))
                .contains(
                        "gramme",
                        "gramme.default.svc",
                        "gramme.default.svc.cluster.local",
                        "*.gramme-nodes",
                        "*.gramme-nodes.default.svc");
    }

    private static void assertService(String file, String name, int port, String protocol) throws IOException {
        Node ports = Deployment.manifest(file).at("spec", "ports");
        assertEquals(protocol, ports.with("name", name).at("appProtocol").text());
        assertEquals(port, number(ports.with("name", name).at("port").text()));
        assertEquals(name, ports.with("name", name).at("targetPort").text());
    }

    private static int number(String text) {
        return Integer.parseInt(text);
    }
}

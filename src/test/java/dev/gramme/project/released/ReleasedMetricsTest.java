package dev.gramme.project.released;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.http.AuditLog;
import dev.gramme.http.RequestRunner;
import dev.gramme.runtime.InProcessNode;
import dev.gramme.runtime.log.QueuedLogs;
import dev.gramme.runtime.settings.NodeConfig;
import io.micrometer.prometheus.PrometheusConfig;
import io.micrometer.prometheus.PrometheusMeterRegistry;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Dashboards and alerts name metrics and their labels. */
class ReleasedMetricsTest {
    /** These need a request to DynamoDB's API, {@code --follow} or TLS. */
    private static final Set<String> NOT_ON_THIS_NODE = Set.of(
            "gramme_dynamodb_request_seconds",
            "gramme_dynamodb_request_endings_total",
            "gramme_follow_blocked",
            "gramme_follow_size",
            "gramme_tls_certificate_seconds");

    @TempDir
    private Path directory;

    @Test
    @SuppressWarnings("deprecation") // Quarkus uses this registry.
    void a_node_still_has_every_metric_of_the_previous_release_and_of_the_manual() throws IOException {
        Map<String, String> settings = Map.of(
                "node-id",
                "n1",
                "replicas",
                "1",
                "partitions",
                "8",
                "zone-round-trip",
                "10ms",
                "data",
                directory.toString(),
                "bridge",
                freeAddress());
        NodeConfig config = new NodeConfig(setting -> NodeConfig.Given.of(settings.get(setting.name()), "test"));
        PrometheusMeterRegistry meters = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        AuditLog auditLog = new AuditLog();
        auditLog.bindTo(meters);
        new QueuedLogs().bindTo(meters);
        new RequestRunner(meters, auditLog);
        Vertx vertx = Vertx.vertx();
        try (InProcessNode node = new InProcessNode(config, freeAddress(), vertx, meters)) {
            node.awaitReady();
            Awaitility.await().until(() -> meters.scrape().contains("gramme_zone_lag_seconds"));
            Set<String> released = PublishedNames.releasedMetrics(Release.previous());
            // These need an HTTP server, which this node lacks. PackagedIT covers them.
            released.removeIf(name -> name.matches("gramme_(dynamodb_request_|client_connections).*"));
            assertThat(PublishedNames.ofMetrics(meters.scrape()))
                    .as("with all metrics of the previous release")
                    .containsAll(released);
            String page = meters.scrape();
            assertThat(metricsOfManual())
                    .filteredOn(name -> !NOT_ON_THIS_NODE.contains(name))
                    .isNotEmpty()
                    .filteredOn(name -> !page.contains("# HELP " + name + " "))
                    .as("metrics that only the manual has")
                    .isEmpty();
        } finally {
            vertx.close().toCompletionStage().toCompletableFuture().join();
        }
    }

    private static Set<String> metricsOfManual() throws IOException {
        Pattern metric = Pattern.compile("`(gramme_\\w+)`");
        Set<String> names = new TreeSet<>();
        try (Stream<Path> files = Files.walk(Path.of("docs"))) {
            for (Path page :
                    files.filter(file -> file.toString().endsWith(".md")).toList()) {
                metric.matcher(Files.readString(page)).results().forEach(name -> names.add(name.group(1)));
            }
        }
        return names;
    }

    private static String freeAddress() throws IOException {
        try (ServerSocket socket = new ServerSocket(0)) {
            return "127.0.0.1:" + socket.getLocalPort();
        }
    }
}

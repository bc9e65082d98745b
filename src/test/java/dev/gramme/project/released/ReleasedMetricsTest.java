package dev.gramme.project.released;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.http.AuditLog;
import dev.gramme.http.RequestRunner;
import dev.gramme.runtime.InProcessNode;
import dev.gramme.runtime.settings.NodeConfig;
import io.micrometer.prometheus.PrometheusConfig;
import io.micrometer.prometheus.PrometheusMeterRegistry;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Dashboards and alerts name metrics and their labels. */
class ReleasedMetricsTest {
    @TempDir
    private Path directory;

    @Test
    @SuppressWarnings("deprecation") // Quarkus uses this registry.
    void a_node_still_has_every_metric_of_each_release() throws IOException {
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
        new RequestRunner(meters, auditLog);
        Vertx vertx = Vertx.vertx();
        try (InProcessNode node = new InProcessNode(config, freeAddress(), vertx, meters)) {
            node.awaitReady();
            Awaitility.await().until(() -> meters.scrape().contains("gramme_zone_lag_seconds"));
            for (Release release : Release.values()) {
                Set<String> released = PublishedNames.ofMetrics(release.text("metrics.txt"));
                // These appear with the first request to DynamoDB's API. PackagedIT covers them.
                released.removeIf(name -> name.startsWith("gramme_dynamodb_request_"));
                assertThat(PublishedNames.ofMetrics(meters.scrape()))
                        .as("with all metrics of the %s release", release)
                        .containsAll(released);
            }
        } finally {
            vertx.close().toCompletionStage().toCompletableFuture().join();
        }
    }

    private static String freeAddress() throws IOException {
        try (ServerSocket socket = new ServerSocket(0)) {
            return "127.0.0.1:" + socket.getLocalPort();
        }
    }
}

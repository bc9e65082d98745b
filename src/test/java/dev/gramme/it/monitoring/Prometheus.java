package dev.gramme.it.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.Values;
import dev.gramme.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** A Prometheus on loopback. It scrapes nodes as the chart's pod monitor does: by IP address, with TLS and a key. */
final class Prometheus implements AutoCloseable {
    static final Path ALERTS = Path.of("deploy/helm/gramme/files/alerts.yaml");
    static final Path DASHBOARD = Path.of("deploy/helm/gramme/files/dashboard.json");

    private final String address = "127.0.0.1:" + FreePorts.next();
    private final HttpClient client = HttpClient.newHttpClient();
    private final Process process;

    Prometheus(Path directory, TestCluster cluster, Path authority, Path key) throws IOException {
        String targets =
                cluster.nodes().stream().map(node -> "'" + node.http() + "'").collect(Collectors.joining(", "));
        Path config = Files.writeString(
                directory.resolve("prometheus.yaml"), """
                global: {scrape_interval: 3s}
                rule_files: [%s]
                scrape_configs:
                  - job_name: gramme
                    metrics_path: /q/metrics
                    scheme: https
                    tls_config: {ca_file: %s, server_name: gramme}
                    authorization: {credentials_file: %s}
                    static_configs: [{targets: [%s]}]
                """.formatted(ALERTS.toAbsolutePath(), authority, key, targets));
        process = new ProcessBuilder(
                        "prometheus",
                        "--config.file=" + config,
                        "--storage.tsdb.path=" + directory.resolve("prometheus"),
                        "--web.listen-address=" + address)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("prometheus.log").toFile())
                .start();
    }

    /** Returns the current values of a query's series, without those that are no number. */
    List<Double> query(String expression) throws IOException, InterruptedException {
        URI uri = URI.create(
                "http://" + address + "/api/v1/query?query=" + URLEncoder.encode(expression, StandardCharsets.UTF_8));
        HttpResponse<String> response =
                client.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode())
                .as("%s: %s", expression, response.body())
                .isEqualTo(200);
        return Values.json(response.body()).findValues("value").stream()
                .map(sample -> sample.get(1).asDouble(Double.NaN))
                .filter(Double::isFinite)
                .toList();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
        client.close();
    }
}

package dev.gramme.it.development;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.it.harness.Members;
import dev.gramme.it.harness.TestCluster;
import dev.gramme.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/** A browser logs in at two instances of the Spring application, while nodes are killed and frozen. */
final class SpringUnderFaults implements AutoCloseable {
    private static final Duration SOON = Duration.ofMinutes(3);
    private static final Pattern CSRF = Pattern.compile("name=\"_csrf\"[^>]* value=\"([^\"]+)");

    private final Path directory;
    private final List<Integer> ports = List.of(FreePorts.next(), FreePorts.next());
    private final List<Process> instances = new ArrayList<>();
    private final List<String> visited = new ArrayList<>();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private String cookie = "none=yet";

    SpringUnderFaults(Path directory) {
        this.directory = directory;
    }

    @Override
    public void close() {
        http.shutdownNow();
        instances.forEach(Workspace::kill);
    }

    void run(Path jar) throws Exception {
        Path log = Files.createFile(directory.resolve("spring.log"));
        try (TestCluster cluster = TestCluster.start(directory, 3, "--partitions", "8")) {
            Members.awaitComplete(cluster);
            start(jar, cluster, log);
            submit("/login", "username=user&password=tea&");
            visitAtOnce();
            assertThat(cluster.node(1).get("/v1/kv/visits/user").body()).contains("page_url", "2026-02-02T10:00:00Z");
            assertThat(get(0, "/offer/tea").join().body())
                    .contains("code")
                    .isEqualTo(get(1, "/offer/tea").join().body());

            cluster.node(1).kill9();
            visitAtOnce();
            cluster.node(1).start().awaitReady();
            Members.awaitAllUp(cluster);
            cluster.node(2).pause();
            visitAtOnce();

            String loggedIn = cookie;
            submit("/logout", "");
            cluster.node(2).resume();
            Members.awaitAllUp(cluster);
            cookie = loggedIn;
            assertThat(get(0, "/visit/late").join().statusCode()).isIn(302, 401);
        } catch (Exception | AssertionError e) {
            throw new AssertionError("the instances' log:\n" + Files.readString(log), e);
        }
    }

    private void start(Path jar, TestCluster cluster, Path log) throws IOException {
        for (int port : ports) {
            instances.add(Workspace.java(
                            jar,
                            "-Dserver.address=127.0.0.1",
                            "-Dserver.port=" + port,
                            "-Dspring.security.user.password=tea",
                            "-Dmanagement.endpoint.health.show-components=always",
                            "-Dgramme.urls=" + cluster.urls(),
                            "-Dgramme.buckets.visits={\"conflictPolicy\": \"last-write-wins\"}")
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                    .start());
        }
        Awaitility.await("both instances are up")
                .atMost(SOON)
                .failFast(() -> !instances.stream().allMatch(Process::isAlive))
                .ignoreExceptions()
                .until(() -> IntStream.of(0, 1)
                        .allMatch(instance -> get(instance, "/actuator/health")
                                .join()
                                .body()
                                .contains("\"gramme\":{\"status\":\"UP\"")));
    }

    /** Gets a form from one instance, and posts it to the other. */
    private void submit(String path, String fields) throws Exception {
        HttpResponse<String> form = keepCookie(get(0, path).join());
        String token =
                CSRF.matcher(form.body()).results().findFirst().orElseThrow().group(1);
        HttpRequest post = request(1, path)
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(HttpRequest.BodyPublishers.ofString(fields + "_csrf=" + token))
                .build();
        assertThat(keepCookie(http.send(post, HttpResponse.BodyHandlers.ofString()))
                        .statusCode())
                .isIn(204, 302);
    }

    private HttpResponse<String> keepCookie(HttpResponse<String> response) {
        response.headers().firstValue("Set-Cookie").ifPresent(header -> cookie = header.split(";", 2)[0]);
        return response;
    }

    /** Each request adds an attribute to the session. */
    private void visitAtOnce() {
        List<CompletableFuture<HttpResponse<String>>> requests = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            visited.add(UUID.randomUUID().toString());
            requests.add(get(i % 2, "/visit/" + visited.getLast()));
        }
        requests.forEach(request -> assertThat(request.join().body()).startsWith("user["));
        assertThat(get(1, "/visit/home").join().body()).contains(visited);
    }

    private CompletableFuture<HttpResponse<String>> get(int instance, String path) {
        return http.sendAsync(request(instance, path).build(), HttpResponse.BodyHandlers.ofString());
    }

    private HttpRequest.Builder request(int instance, String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + ports.get(instance) + path))
                .header("Cookie", cookie)
                .timeout(SOON);
    }
}

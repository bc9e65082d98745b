package dev.gramme.it.development;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.it.harness.Shell;
import dev.gramme.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;

/** Two gunicorn workers with clients/python/tests/programs/django_site.py, and a browser. */
final class DjangoSite implements AutoCloseable {
    private final String address = "127.0.0.1:" + FreePorts.next(1).getFirst();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Process gunicorn;
    private String cookie = "none=1";
    private int visits;

    DjangoSite(ProcessBuilder python) throws IOException {
        python.command()
                .addAll(List.of(
                        "-m",
                        "gunicorn",
                        "--preload",
                        "--workers=2",
                        "--timeout=0",
                        "--bind=" + address,
                        "django_site"));
        gunicorn = python.redirectError(ProcessBuilder.Redirect.INHERIT).start();
    }

    void logIn() throws IOException, InterruptedException {
        Awaitility.await("gunicorn has its workers")
                .atMost(Duration.ofMinutes(2))
                .failFast(() -> !gunicorn.isAlive())
                .until(() -> gunicorn.children().count() == 2);
        HttpResponse<String> response = get("/login/ann");
        assertThat(response.statusCode()).isEqualTo(204);
        cookie = response.headers().firstValue("Set-Cookie").orElseThrow().replaceFirst(";.*", "");
    }

    /** Each worker must know the login, and count on in the session and the cache. The other is stopped meanwhile. */
    void visitBothWorkers() throws IOException, InterruptedException {
        List<String> workers =
                gunicorn.children().map(child -> Long.toString(child.pid())).toList();
        assertThat(workers).hasSize(2);
        for (String worker : workers) {
            Shell.run("kill", "-STOP", worker);
            for (int i = 0; i < 5; i++) {
                assertThat(get("/visit").body()).isEqualTo("ann %1$d %1$d", ++visits);
            }
            Shell.run("kill", "-CONT", worker);
        }
    }

    HttpResponse<String> get(String path) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + address + path))
                .header("Cookie", cookie)
                .timeout(Duration.ofMinutes(1))
                .build();
        return http.send(request, HttpResponse.BodyHandlers.ofString());
    }

    @Override
    public void close() {
        Workspace.kill(gunicorn);
        http.shutdownNow();
    }
}

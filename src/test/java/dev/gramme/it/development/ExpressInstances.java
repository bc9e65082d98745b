package dev.gramme.it.development;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.testing.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;

/** Two processes of examples/express, and browsers that alternate between them. */
final class ExpressInstances implements AutoCloseable {
    private final List<Integer> ports = FreePorts.next(2);
    private final List<Process> processes = new ArrayList<>();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    final class Browser {
        private final String user;
        private String cookie = "none=1";
        private int requests;
        private int visits;

        private Browser(String user) {
            this.user = user;
        }

        HttpResponse<String> send(String method, String path) throws IOException, InterruptedException {
            URI uri = URI.create("http://127.0.0.1:" + ports.get(requests++ % ports.size()) + path);
            HttpRequest request = HttpRequest.newBuilder(uri)
                    .method(method, HttpRequest.BodyPublishers.noBody())
                    .header("Cookie", cookie)
                    .timeout(Duration.ofMinutes(1))
                    .build();
            HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
            response.headers().firstValue("Set-Cookie").ifPresent(set -> cookie = set.replaceFirst(";.*", ""));
            return response;
        }

        /** Each instance must know the login, and all earlier visits. */
        void visitBoth() throws IOException, InterruptedException {
            for (int i = 0; i < ports.size(); i++) {
                assertThat(send("POST", "/visit").body()).isEqualTo("{\"user\":\"%s\",\"visits\":%d}", user, ++visits);
            }
        }
    }

    void start(ProcessBuilder server) throws IOException {
        for (int port : ports) {
            server.environment().putAll(Map.of("PORT", Integer.toString(port), "SESSION_SECRET", "a test"));
            Process process =
                    server.redirectError(ProcessBuilder.Redirect.INHERIT).start();
            processes.add(process);
            Awaitility.await("Express listens")
                    .atMost(Duration.ofMinutes(1))
                    .failFast(() -> !process.isAlive())
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .untilAsserted(() -> new Socket(InetAddress.getLoopbackAddress(), port).close());
        }
    }

    Browser logIn(String user) throws IOException, InterruptedException {
        Browser browser = new Browser(user);
        HttpResponse<String> response = browser.send("POST", "/login/" + user);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(204);
        return browser;
    }

    @Override
    public void close() {
        processes.forEach(Workspace::kill);
        http.shutdownNow();
    }
}

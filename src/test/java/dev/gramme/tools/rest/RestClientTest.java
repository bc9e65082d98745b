package dev.gramme.tools.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.gramme.api.cluster.Members;
import dev.gramme.cli.ConnectionFlags;
import dev.gramme.cli.FakeNode;
import dev.gramme.cli.FakeNode.Reply;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

class RestClientTest {
    /** A JVM that exits waits for these threads. */
    @Test
    void a_program_that_ends_its_connections_has_no_threads_left_that_wait_for_answers() throws IOException {
        Set<Thread> before = selectors();
        try (FakeNode node = new FakeNode().answering(Reply.json("{\"members\":[]}"))) {
            RestClient client = new ConnectionFlags().newClient().to(node.url());
            client.get("/v1/cluster/members", Members.class);
            assertThat(newSelectors(before)).hasSize(1);
            RestClient.endAll();
            Awaitility.await()
                    .pollInterval(Duration.ofMillis(5))
                    .until(() -> newSelectors(before).isEmpty());
        }
    }

    @Test
    void a_request_fails_if_the_node_falls_silent_in_the_middle_of_its_response() throws IOException {
        HttpServer node = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        node.createContext("/page", exchange -> {
            exchange.sendResponseHeaders(200, 2);
            exchange.getResponseBody().write(1);
            exchange.getResponseBody().flush();
        });
        node.start();
        try {
            RestClient client = new ConnectionFlags()
                    .newClient()
                    .to("http://127.0.0.1:" + node.getAddress().getPort());
            assertThat(client.send("/other", RestClient.DEFAULT_TIMEOUT, request -> request)
                            .statusCode())
                    .isEqualTo(404);

            assertThat(CompletableFuture.runAsync(
                            () -> client.send("/page", Duration.ofMillis(500), request -> request)))
                    .failsWithin(Duration.ofSeconds(30))
                    .withThrowableThat()
                    .withCauseInstanceOf(RestClient.RequestFailedException.class);
        } finally {
            node.stop(0);
        }
    }

    private static Set<Thread> newSelectors(Set<Thread> before) {
        Set<Thread> selectors = selectors();
        selectors.removeAll(before);
        return selectors;
    }

    private static Set<Thread> selectors() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().matches("HttpClient-[0-9]+-SelectorManager"))
                .collect(Collectors.toSet());
    }
}

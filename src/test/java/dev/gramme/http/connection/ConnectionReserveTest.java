package dev.gramme.http.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gramme.http.FilteredServer;
import dev.gramme.testing.Outcomes;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.Test;

class ConnectionReserveTest {
    private static HttpClient client() {
        return HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    }

    private static int status(HttpClient client, FilteredServer server, String path) throws Exception {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(server.url() + path)).build();
        return client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
    }

    @Test
    void probes_find_a_connection_when_clients_use_all_others() throws Exception {
        ConnectionReserve reserve = new ConnectionReserve(1, Outcomes.unread());
        try (HttpClient first = client();
                HttpClient second = client();
                FilteredServer server = new FilteredServer(reserve::registerFilter)) {
            assertEquals(200, status(first, server, "/v1/cluster/members"));
            assertEquals(503, status(second, server, "/v1/cluster/members"));
            assertEquals(200, status(second, server, "/q/health/live"));
            assertEquals(200, status(first, server, "/v1/cluster/members"));
        }
    }

    @Test
    void clients_are_served_if_the_operator_allows_few_connections() throws Exception {
        ConnectionReserve reserve = new ConnectionReserve(ConnectionReserve.RESERVED, Outcomes.unread());
        try (HttpClient client = client();
                FilteredServer server = new FilteredServer(reserve::registerFilter)) {
            assertEquals(200, status(client, server, "/v1/cluster/members"));
        }
    }

    @Test
    void a_refused_client_that_sends_a_large_value_can_read_the_answer() throws Exception {
        ConnectionReserve reserve = new ConnectionReserve(1, Outcomes.unread());
        try (HttpClient first = client();
                HttpClient second = client();
                FilteredServer server = new FilteredServer(reserve::registerFilter)) {
            assertEquals(200, status(first, server, "/v1/cluster/members"));
            HttpRequest put = HttpRequest.newBuilder(URI.create(server.url() + "/v1/kv/b/k"))
                    .PUT(HttpRequest.BodyPublishers.ofByteArray(new byte[8 << 20]))
                    .build();
            HttpResponse<Void> refused = second.send(put, HttpResponse.BodyHandlers.discarding());
            assertEquals(503, refused.statusCode());
            assertEquals("close", refused.headers().firstValue("Connection").orElse(""));
        }
    }
}

package dev.gramme.cli.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import dev.gramme.cli.ConnectionFlags;
import dev.gramme.tools.rest.RestClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class NumberedKeysTest {
    private final SortedSet<String> operations = new ConcurrentSkipListSet<>();
    private final AtomicInteger batches = new AtomicInteger();
    private HttpServer server;

    /** Refuses the last operation of the first batch. */
    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/v1/batch", exchange -> {
            JsonNode batch = RestClient.parse(exchange.getRequestBody().readAllBytes());
            StringBuilder answers = new StringBuilder("[");
            boolean refuses = batches.getAndIncrement() == 0;
            for (int i = 0; i < batch.size(); i++) {
                JsonNode operation = batch.get(i);
                boolean refused = refuses && i == batch.size() - 1;
                answers.append(i == 0 ? "" : ",").append(refused ? "{\"status\":503}" : "{\"status\":204}");
                if (!refused) {
                    operations.add(operation.path("op").asText() + " "
                            + operation.path("key").asText() + " "
                            + operation.path("text").asText().length());
                }
            }
            byte[] body = answers.append(']').toString().getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private NumberedKeys keys() {
        String url = "http://127.0.0.1:" + server.getAddress().getPort();
        return new NumberedKeys(new ConnectionFlags().newClient().to(url), 10, done -> {});
    }

    @Test
    void every_key_is_put_and_a_refused_one_is_put_again() throws InterruptedException {
        keys().put(1_201);
        SortedSet<String> expected = new TreeSet<>();
        for (int number = 0; number < 1_201; number++) {
            expected.add("put key-" + number + " 10");
        }
        assertThat(operations).isEqualTo(expected);
        assertThat(batches).hasValue(4);
    }

    @Test
    void each_second_key_is_deleted() throws InterruptedException {
        keys().deleteHalf(5);
        assertThat(operations).containsExactly("delete key-0 0", "delete key-2 0", "delete key-4 0");
    }
}

package dev.gramme.tools.rest;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.cli.ConnectionFlags;
import dev.gramme.cli.FakeNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A request that waited for its own timeout would never end here. */
@Timeout(120)
class SilentNodesTest {
    private static final Duration NEVER = Duration.ofDays(1);
    private static final UnaryOperator<HttpRequest.Builder> POST =
            request -> request.POST(HttpRequest.BodyPublishers.noBody());

    /** The kernel accepts the connections of a frozen process. */
    private final ServerSocket frozen = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());

    private final FakeNode healthy = new FakeNode();
    private final RestClient client =
            new ConnectionFlags().newClient().to("http://127.0.0.1:" + frozen.getLocalPort(), healthy.url());

    SilentNodesTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        client.disconnect();
        frozen.close();
        healthy.close();
    }

    @Test
    void a_read_leaves_a_frozen_node_and_later_writes_avoid_it() {
        assertThat(client.send("/page", NEVER, get -> get).statusCode()).isEqualTo(204);
        for (int turn = 0; turn < 4; turn++) {
            assertThat(client.send("/write", turn, NEVER, POST).maybeDoneBefore())
                    .isFalse();
        }
    }

    @Test
    void a_write_leaves_a_frozen_node_only_if_its_caller_agrees() {
        AtomicInteger asked = new AtomicInteger();
        RestClient.Answer answer = client.send("/write", 0, NEVER, POST, () -> asked.incrementAndGet() == 2);

        assertThat(asked).hasValue(2);
        assertThat(answer.maybeDoneBefore()).isTrue();
        assertThat(healthy.uris()).containsExactly("POST /write");
    }
}

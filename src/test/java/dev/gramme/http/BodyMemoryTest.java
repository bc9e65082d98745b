package dev.gramme.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.version.Bytes;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.ext.web.Router;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A server with 1 MiB for requests, which reads each body, and answers as many bytes as the query says. */
class BodyMemoryTest {
    private static final int LIMIT = 1 << 20;

    private final BodyMemory memory = new BodyMemory(LIMIT);
    private final Vertx vertx = Vertx.vertx();
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private HttpServer server;

    @BeforeEach
    void start() {
        RequestRunner runner = new RequestRunner(new SimpleMeterRegistry(), new AuditLog(), memory);
        Router router = Router.router(vertx);
        router.route()
                .handler(http -> runner.run(
                                MeasuredOperation.GET,
                                http,
                                () -> RequestBody.read(http, 4 * LIMIT, 60_000, ProblemKind.BODY_TOO_LARGE)
                                        .map(body -> Reply.of(200, Reply.Ending.OK)
                                                .body(
                                                        "text/plain",
                                                        new byte
                                                                [Integer.parseInt(http.request()
                                                                        .query())])))
                        .subscribe()
                        .with(reply -> reply.writeTo(http.response())));
        server = vertx.createHttpServer()
                .requestHandler(router)
                .listen(0, "127.0.0.1")
                .toCompletionStage()
                .toCompletableFuture()
                .join();
    }

    @AfterEach
    void stop() {
        client.close();
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }

    private int status(String method, int answerBytes, HttpRequest.BodyPublisher body) throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + server.actualPort() + "/?" + answerBytes);
        return client.send(
                        HttpRequest.newBuilder(uri).method(method, body).build(),
                        HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    private int putInChunks(int bytes) throws Exception {
        return status(
                "PUT",
                0,
                HttpRequest.BodyPublishers.fromPublisher(HttpRequest.BodyPublishers.ofByteArray(new byte[bytes])));
    }

    private int get(int answerBytes) throws Exception {
        return status("GET", answerBytes, HttpRequest.BodyPublishers.noBody());
    }

    @Test
    void one_request_may_need_more_than_the_limit_and_leaves_room_for_smaller_ones() {
        BodyMemory.Share giant = memory.new Share();

        assertThat(giant.take(10L * LIMIT)).isTrue();
        assertThat(memory.new Share().take(LIMIT / 2)).isFalse();
        assertThat(memory.new Share().take(LIMIT / 4)).isTrue();
        assertThat(memory.new Share().take(BodyMemory.SMALL_BYTES)).isTrue();
        giant.close();
        assertThat(memory.new Share().take(LIMIT / 2)).isTrue();
    }

    @Test
    void a_request_that_has_ended_takes_nothing_more() {
        BodyMemory.Share ended = memory.new Share();
        ended.close();

        assertThat(ended.take(LIMIT)).isFalse();
        assertThat(memory.new Share().take(LIMIT)).isTrue();
    }

    @Test
    void a_body_without_a_length_counts_as_it_arrives() throws Exception {
        BodyMemory.Share other = memory.new Share();
        other.require(LIMIT / 2);

        assertThat(putInChunks(LIMIT / 4)).isEqualTo(200);
        assertThat(putInChunks(LIMIT)).isEqualTo(503);
        other.close();
        Awaitility.await().until(() -> putInChunks(LIMIT) == 200);
    }

    @Test
    void an_answer_counts_until_its_client_has_read_it_or_is_gone() throws Exception {
        try (Socket slow = new Socket()) {
            slow.setReceiveBufferSize(4_096);
            slow.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), server.actualPort()));
            slow.getOutputStream()
                    .write(Bytes.utf8("GET /?40000000 HTTP/1.1\r\nHost: x\r\n\r\n")
                            .array());
            Awaitility.await().until(memory::isFlooded);

            assertThat(get(LIMIT)).isEqualTo(503);
            assertThat(get(100)).isEqualTo(200);
        }
        Awaitility.await().until(() -> get(LIMIT) == 200);
    }
}

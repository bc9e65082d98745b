package dev.gramme.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.http.problem.ProblemKind;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.Reservation;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.version.Bytes;
import dev.gramme.testing.Outcomes;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.ext.web.Router;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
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
        RequestRunner runner = new RequestRunner(new SimpleMeterRegistry(), new AuditLog(), memory, Outcomes.unread());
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
        BodyMemory.Share giant = memory.open();

        assertThat(giant.take(10L * LIMIT)).isTrue();
        assertThat(memory.open().take(LIMIT / 2)).isFalse();
        assertThat(memory.open().take(LIMIT / 4)).isTrue();
        assertThat(memory.open().take(BodyMemory.SMALL_BYTES)).isTrue();
        giant.release();
        assertThat(memory.open().take(LIMIT / 2)).isTrue();
    }

    @Test
    void a_request_that_has_ended_takes_nothing_more() {
        BodyMemory.Share ended = memory.open();
        ended.release();

        assertThat(ended.take(LIMIT)).isFalse();
        assertThat(memory.open().take(LIMIT)).isTrue();
    }

    @Test
    void a_body_without_a_length_counts_as_it_arrives() throws Exception {
        BodyMemory.Share other = memory.open();
        other.require(LIMIT / 2);

        assertThat(putInChunks(LIMIT / 4)).isEqualTo(200);
        assertThat(putInChunks(LIMIT)).isEqualTo(503);
        other.release();
        Awaitility.await().until(() -> putInChunks(LIMIT) == 200);
    }

    @Test
    void one_of_the_requests_that_have_filled_the_memory_can_finish() {
        List<BodyMemory.Share> four = Stream.generate(memory::open).limit(4).toList();
        four.forEach(share -> share.require(LIMIT / 4));

        assertThat(memory.open().take(LIMIT / 4)).isFalse();
        assertThat(four.stream().map(share -> share.take(LIMIT / 4))).containsExactly(true, false, false, false);
    }

    @Test
    void the_budgets_are_separate_but_only_one_request_of_all_exceeds_its_share() {
        BodyMemory.Share reader = memory.open();
        reader.forReads().require(10L * LIMIT);

        assertThat(memory.open().forStream().take(10L * LIMIT)).isFalse();
        assertThat(memory.open().forStream().take(LIMIT / 8)).isTrue();
        assertThat(memory.open().take(LIMIT / 2)).isTrue();
        reader.release();
        assertThat(memory.open().forStream().take(10L * LIMIT)).isTrue();
    }

    @Test
    void a_part_is_full_until_some_of_it_is_released_and_nothing_is_given_back_twice() {
        BodyMemory.Share share = memory.open();
        share.require(LIMIT / 2);
        Reservation window = share.part(100);
        Reservation first = window.part();
        Reservation second = window.part();

        assertThat(first.take(LIMIT / 4)).isTrue();
        assertThat(second.take(1)).isFalse();
        first.release();
        assertThat(second.take(LIMIT / 4)).isTrue();
        window.release();
        second.release();
        assertThat(memory.open().take(LIMIT / 2)).isTrue();
        assertThat(memory.open().take(LIMIT / 8)).isFalse();
    }

    @Test
    @Tag("slow")
    void stalled_readers_hold_up_no_writer_and_other_readers_only_until_they_are_disconnected() throws Exception {
        try (Socket one = new Socket();
                Socket other = new Socket()) {
            stall(one);
            stall(other);

            assertThat(putInChunks(LIMIT / 2)).isEqualTo(200);
            assertThat(get(100)).isEqualTo(200);
            MemoryPool readers = memory.open().forReads().poolOfAnswer();
            Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> !readers.isCrowded());
            assertThat(get(LIMIT)).isEqualTo(200);
            assertThat(one.getInputStream().transferTo(OutputStream.nullOutputStream()))
                    .isLessThan(40_000_000);
        }
    }

    @Test
    void unsent_answers_beyond_the_budget_refuse_only_large_reads() throws Exception {
        memory.open().forReads().poolOfAnswer().addUnsent(LIMIT + 1);

        assertThat(get(LIMIT)).isEqualTo(503);
        assertThat(get(100)).isEqualTo(200);
        assertThat(putInChunks(LIMIT)).isEqualTo(200);
    }

    /** Reads the first byte of a large answer. */
    private void stall(Socket client) throws IOException {
        client.setReceiveBufferSize(65_536);
        client.setSoTimeout(60_000);
        client.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), server.actualPort()));
        client.getOutputStream()
                .write(Bytes.utf8("GET /?40000000 HTTP/1.1\r\nHost: x\r\n\r\n").array());
        assertThat(client.getInputStream().read()).isEqualTo('H');
    }

    @Test
    void a_window_that_has_found_no_room_refuses_further_reads_before_they_begin() {
        memory.open().require(LIMIT / 4 * 3);
        BodyMemory.Share request = memory.open();
        Reservation window = request.part(LIMIT);
        assertThat(window.part().take(LIMIT / 3)).isFalse();
        assertThat(window.part().take(0)).isFalse();
        assertThat(request.part().take(100)).isTrue();
    }

    @Test
    void a_lack_of_memory_is_told_from_other_overloads_whatever_its_text() {
        assertThat(List.of(BodyMemory.exhausted(), Refusal.of(Failure.NO_MEMORY, "any")))
                .allMatch(BodyMemory::isExhausted);
        String same = GetOutcome.NO_MEMORY.detail();
        assertThat(List.of(
                        ProblemReply.of(Failure.OVERLOADED, same).toException(), Refusal.of(Failure.OVERLOADED, same)))
                .noneMatch(BodyMemory::isExhausted);
    }
}

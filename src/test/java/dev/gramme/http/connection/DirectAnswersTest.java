package dev.gramme.http.connection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.http.FilteredServer;
import dev.gramme.http.RawHttp;
import dev.gramme.http.Reply;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.smallrye.mutiny.Uni;
import io.vertx.core.net.impl.ConnectionBase;
import io.vertx.ext.web.RoutingContext;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The server answers {@code /WAY/STATUS/BYTES}, either directly or through Netty's encoder. */
class DirectAnswersTest {
    private final DirectAnswers answers = new DirectAnswers();
    private final AtomicInteger buffers = new AtomicInteger();
    private final CompletableFuture<Boolean> begun = new CompletableFuture<>();
    private final CompletableFuture<Boolean> cancelled = new CompletableFuture<>();
    private final FilteredServer server = new FilteredServer(filters -> filters.register(this::answer, 0));

    @AfterEach
    void close() {
        server.close();
    }

    private void answer(RoutingContext http) {
        countBuffers(((ConnectionBase) http.request().connection()).channel().pipeline());
        String[] path = http.request().path().split("/", -1);
        Reply reply = Reply.of(Integer.parseInt(path[2]), Reply.Ending.OK).header("Gramme-Meta-name", "Zoë");
        int bytes = Integer.parseInt(path[3]);
        if (bytes > 0) {
            reply.body("text/plain", new byte[bytes]);
        }
        switch (path[1]) {
            case "direct" -> answers.send(Uni.createFrom().item(reply), http);
            case "never" -> {
                answers.send(
                        Uni.createFrom().<Reply>nothing().onCancellation().invoke(() -> cancelled.complete(true)),
                        http);
                begun.complete(true);
            }
            default -> reply.writeTo(http.response());
        }
    }

    private void countBuffers(ChannelPipeline pipeline) {
        if (pipeline.get("counter") == null) {
            pipeline.addFirst("counter", new ChannelOutboundHandlerAdapter() {
                @Override
                public void write(ChannelHandlerContext context, Object message, ChannelPromise promise)
                        throws Exception {
                    buffers.incrementAndGet();
                    super.write(context, message, promise);
                }
            });
        }
    }

    @ParameterizedTest
    @CsvSource({"200,0", "200,1024", "200,16384", "200,16385", "204,0", "304,0", "404,100"})
    void an_answer_has_the_bytes_that_netty_would_send(int status, int bytes) throws IOException {
        try (RawHttp http = new RawHttp(server.url())) {
            RawHttp.Answer direct = http.send("GET", "/direct/" + status + '/' + bytes, "");
            RawHttp.Answer encoded = http.send("GET", "/encoded/" + status + '/' + bytes, "");

            assertThat(withoutDate(direct)).isEqualTo(withoutDate(encoded));
            assertThat(direct.body()).hasSize(bytes).isEqualTo(encoded.body());
        }
    }

    private static String withoutDate(RawHttp.Answer answer) {
        return answer.head().replace(answer.header("Date"), "");
    }

    @Test
    void a_small_value_leaves_in_one_buffer() throws IOException {
        RawHttp.ask(server.url(), "GET", "/direct/200/8000");

        assertThat(buffers).hasValue(1);
    }

    @Test
    void a_head_between_direct_answers_has_no_body() throws IOException {
        try (RawHttp http = new RawHttp(server.url())) {
            http.send("GET", "/direct/200/5", "");
            http.send("HEAD", "/encoded/200/5", "");

            assertThat(http.send("GET", "/direct/200/5", "").head()).startsWith("HTTP/1.1 200");
        }
    }

    @Test
    void a_closed_connection_cancels_the_request_that_followed_an_answered_one() throws Exception {
        try (RawHttp http = new RawHttp(server.url())) {
            http.write("GET /direct/200/5 HTTP/1.1\r\nHost: a\r\n\r\nGET /never/200/5 HTTP/1.1\r\nHost: a\r\n\r\n");
            http.read();
            begun.get(20, TimeUnit.SECONDS);
            assertThat(cancelled).isNotDone();
        }

        assertThat(cancelled.get(20, TimeUnit.SECONDS)).isTrue();
    }
}

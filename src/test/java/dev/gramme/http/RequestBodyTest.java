package dev.gramme.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.http.problem.ProblemKind;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RequestBodyTest {
    private static void read(RoutingContext http) {
        new BodyMemory(1 << 20).open(http);
        Uni.createFrom()
                .deferred(() -> RequestBody.read(http, 100, 50, ProblemKind.BODY_TOO_LARGE))
                .subscribe()
                .with(body -> http.next(), failure -> ProblemReply.send(failure, http));
    }

    @Test
    void a_client_that_falls_silent_in_its_body_gets_a_408() throws IOException {
        try (FilteredServer server = new FilteredServer(filters -> filters.register(RequestBodyTest::read, 0));
                RawHttp http = new RawHttp(server.url())) {
            http.write("POST /v1/batch HTTP/1.1\r\nHost: x\r\nContent-Length: 10\r\n\r\nshort");

            assertThat(http.read().isProblem("body-timeout")).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"Content-Length: 16777217\r\n\r\n", "Transfer-Encoding: chunked\r\n\r\n200\r\n"})
    void a_refusal_announces_that_the_connection_may_be_closed(String announcement) throws IOException {
        try (FilteredServer server = new FilteredServer(filters -> filters.register(RequestBodyTest::read, 0));
                RawHttp http = new RawHttp(server.url())) {
            http.write("POST /v1/batch HTTP/1.1\r\nHost: x\r\n" + announcement + "x".repeat(0x200));

            assertThat(http.read().header("Connection")).isEqualTo("close");
        }
    }

    @Test
    void a_connection_stays_open_after_the_refusal_of_a_short_body() throws IOException {
        try (FilteredServer server = new FilteredServer(filters -> filters.register(RequestBodyTest::read, 0));
                RawHttp http = new RawHttp(server.url())) {
            assertThat(http.send("POST", "/v1/batch", "x".repeat(200)).head()).doesNotContain("close");
            assertThat(http.send("POST", "/v1/batch", "x".repeat(200)).status()).isEqualTo(413);
        }
    }
}

package dev.gramme.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.http.problem.ProblemKind;
import io.vertx.ext.web.RoutingContext;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class RequestBodyTest {
    private static void read(RoutingContext http) {
        new BodyMemory(1 << 20).open(http);
        RequestBody.read(http, 100, 50, ProblemKind.BODY_TOO_LARGE)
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
}

package dev.gramme.http.rest.kv;

import dev.gramme.http.MeasuredOperation;
import dev.gramme.http.Reply;
import dev.gramme.http.RequestRunner;
import dev.gramme.http.problem.ProblemKind;
import dev.gramme.http.rest.ContentHeaders;
import dev.gramme.http.rest.ContextHeader;
import dev.gramme.http.rest.RequestOptionsParser;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Answers with bytes from memory, as a baseline for benchmarks. The request takes the same way through the framework as
 * a get and has the same headers, so the difference between the two is the cost of the store.
 */
@Path("/v1/echo")
@Produces(MediaType.WILDCARD)
public class EchoResource {
    static final int MAX_BYTES = 1024 * 1024;
    private static final int DEFAULT_BYTES = 1024;

    private final RequestRunner requestRunner;

    /** The body of the last answer. A benchmark asks for one size only, so it can be used again. */
    private volatile byte[] lastBody = filled(DEFAULT_BYTES);

    public EchoResource(RequestRunner requestRunner) {
        this.requestRunner = requestRunner;
    }

    @GET
    public Uni<Reply> echo(@Context RoutingContext http) {
        return requestRunner.run(
                MeasuredOperation.ECHO,
                http,
                () -> Uni.createFrom().item(size(http.request().query())).map(this::reply));
    }

    private static int size(@Nullable String query) {
        if (query == null) {
            return DEFAULT_BYTES;
        }
        if (!query.startsWith("bytes=")) {
            throw ProblemKind.BAD_PARAMETER.exception("the only parameter is bytes");
        }
        return RequestOptionsParser.number("bytes", query.substring("bytes=".length()), 0, MAX_BYTES);
    }

    private Reply reply(int bytes) {
        byte[] body = lastBody;
        if (body.length != bytes) {
            body = filled(bytes);
            lastBody = body;
        }
        return Reply.of(200, Reply.Ending.OK)
                .body(ContentHeaders.DEFAULT_TYPE, body)
                .header(ContextHeader.NAME, "AREAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA")
                .header(KvReplies.ETAG, "\"0000000000000000-1\"")
                .header("Last-Modified", "Thu, 01 Jan 1970 00:00:00 GMT")
                .header("Cache-Control", "no-cache")
                .header("Vary", "Accept");
    }

    private static byte[] filled(int bytes) {
        byte[] body = new byte[bytes];
        Arrays.fill(body, (byte) 'e');
        return body;
    }
}

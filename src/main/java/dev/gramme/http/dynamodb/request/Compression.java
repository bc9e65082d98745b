package dev.gramme.http.dynamodb.request;

import dev.gramme.http.Reply;
import dev.gramme.http.RequestBody;
import io.smallrye.mutiny.Uni;
import io.vertx.core.http.HttpHeaders;
import io.vertx.ext.web.RoutingContext;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.GZIPOutputStream;

/**
 * Builds the reply to a successful call, compressed with gzip or deflate if it is large and the client accepts that.
 */
public final class Compression {
    private static final int LEAST_BYTES = 4_096;
    private static final Pattern ACCEPTED = Pattern.compile("(gzip|deflate)(;q=(?!0\\.?0*$)[0-9.]+)?");

    private Compression() {}

    public static Uni<Reply> reply(byte[] body, RoutingContext http) {
        String accepted = body.length < LEAST_BYTES ? null : http.request().getHeader(HttpHeaders.ACCEPT_ENCODING);
        List<String> encodings = accepted == null
                ? List.of()
                : Stream.of(accepted.toLowerCase(Locale.ROOT).replace(" ", "").split(","))
                        .map(ACCEPTED::matcher)
                        .filter(Matcher::matches)
                        .map(match -> match.group(1))
                        .toList();
        if (encodings.isEmpty()) {
            return Uni.createFrom().item(Replies.ok(body));
        }
        boolean isGzip = encodings.contains("gzip");
        return RequestBody.convert(
                () -> Replies.ok(compress(body, isGzip)).header("Content-Encoding", isGzip ? "gzip" : "deflate"),
                body.length,
                http);
    }

    private static byte[] compress(byte[] body, boolean isGzip) {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (OutputStream out = isGzip ? new GZIPOutputStream(compressed) : new DeflaterOutputStream(compressed)) {
            out.write(body);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return compressed.toByteArray();
    }
}

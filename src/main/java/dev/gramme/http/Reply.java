package dev.gramme.http;

import dev.gramme.api.Json;
import io.netty.buffer.Unpooled;
import io.netty.util.AsciiString;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.Response;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP answer: a status, headers, and perhaps a body. It is not thread-safe: one thread builds it and writes it
 * once.
 */
public final class Reply {
    /** How a request ended. The names are values of the label {@code ending} of the request metrics. */
    public enum Ending {
        OK,
        NOT_FOUND,
        SIBLINGS,
        REJECTED,
        FAILED,
        INDETERMINATE
    }

    private final int status;
    private final Ending ending;
    private final List<String> headers = new ArrayList<>(16);
    private byte @Nullable [] body;
    private @Nullable BodyMemory memory;
    private @Nullable Runnable continuation;

    private Reply(int status, Ending ending) {
        this.status = status;
        this.ending = ending;
    }

    public static Reply of(int status, Ending ending) {
        return new Reply(status, ending);
    }

    /**
     * Answers JSON about the node or the cluster. Caches must ask again each time, because it changes at any moment.
     */
    public static Reply json(int status, Record answer) {
        return of(status, Ending.OK)
                .body("application/json", Json.write(answer))
                .header(HttpHeaders.CACHE_CONTROL, "no-cache");
    }

    public Reply header(String name, String value) {
        headers.add(name);
        headers.add(value);
        return this;
    }

    /** @param bytes the body; not copied */
    public Reply body(String contentType, byte[] bytes) {
        this.body = bytes;
        return header(HttpHeaders.CONTENT_TYPE, contentType);
    }

    public Ending ending() {
        return ending;
    }

    public int status() {
        return status;
    }

    /** The bytes of the body. */
    public int size() {
        return body == null ? 0 : body.length;
    }

    /** Calls {@code action} with the name and the value of each header. */
    public void forEachHeader(BiConsumer<String, String> action) {
        for (int i = 0; i < headers.size(); i += 2) {
            action.accept(headers.get(i), headers.get(i + 1));
        }
    }

    /** Returns the body itself, not a copy; null if there is none. */
    public byte @Nullable [] body() {
        return body;
    }

    /** Lets the body count from when it is written until the connection has taken all of it, or is closed. */
    void countIn(BodyMemory counting) {
        memory = counting;
    }

    /** Makes the body a part of a longer one. {@code next} runs when the connection has taken it. */
    public Reply continuedBy(Runnable next) {
        continuation = next;
        return this;
    }

    public void writeTo(HttpServerResponse response) {
        writeHeadTo(response);
        if (continuation != null) {
            response.setChunked(true).headers().remove(HttpHeaders.CONTENT_LENGTH);
        }
        appendTo(response);
    }

    /** Writes the body of an answer whose head is written. */
    public void appendTo(HttpServerResponse response) {
        Runnable next = continuation;
        Future<Void> sent = body == null
                ? response.end()
                : next == null
                        ? response.end(Buffer.buffer(Unpooled.wrappedBuffer(body)))
                        : response.write(Buffer.buffer(body)).onSuccess(taken -> next.run());
        BodyMemory counting = memory;
        if (counting != null) {
            int size = size();
            counting.addUnsent(size);
            sent.onComplete(ended -> counting.addUnsent(-size));
        }
    }

    private void writeHeadTo(HttpServerResponse response) {
        response.setStatusCode(status);
        MultiMap head = response.headers();
        forEachHeader((name, value) -> head.add(latin1(name), latin1(value)));
        if (body != null) {
            // Vert.x computes the length from the body, and the answer to a HEAD has none.
            head.set(latin1(HttpHeaders.CONTENT_LENGTH), Integer.toString(body.length));
        }
        HttpDate.setDate(head);
    }

    /** The server hashes and copies such text in bulk, but a string character by character. */
    private static AsciiString latin1(String text) {
        return new AsciiString(text.getBytes(StandardCharsets.ISO_8859_1), false);
    }

    /**
     * Replaces the head that the framework made for the answer to a {@code HEAD} request, just before it is sent. The
     * framework would parse the content type, and a value's content type may be anything.
     */
    void replaceHeadOf(HttpServerResponse response) {
        response.headers().remove(HttpHeaders.CONTENT_TYPE);
        writeHeadTo(response);
    }

    /**
     * The same answer as the framework's response type. Only its exception mappers need it, so it always holds a
     * problem.
     */
    public Response toResponse() {
        Response.ResponseBuilder builder = Response.status(status);
        forEachHeader(builder::header);
        return builder.header(HttpHeaders.DATE, HttpDate.now().toString())
                .entity(body)
                .build();
    }
}

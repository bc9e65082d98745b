package dev.gramme.http;

import dev.gramme.http.problem.ProblemKind;
import dev.gramme.runtime.failures.Explained;
import io.netty.buffer.Unpooled;
import io.netty.util.AsciiString;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Handler;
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

    /** The header of an answer that rests on a read which no owner of the key has confirmed. */
    public static final String UNCONFIRMED = "Gramme-Unconfirmed";

    private static final AsciiString CONTENT_TYPE = AsciiString.cached(HttpHeaders.CONTENT_TYPE);
    private static final AsciiString CONTENT_LENGTH = latin1(HttpHeaders.CONTENT_LENGTH);
    private static final AsciiString POLICY = latin1("Content-Security-Policy");
    private static final AsciiString SANDBOX = latin1("sandbox");
    private static final AsciiString TYPE_OPTIONS = latin1("X-Content-Type-Options");
    private static final AsciiString NO_SNIFFING = latin1("nosniff");

    private final int status;
    private final Ending ending;
    private final @Nullable Explained failure;
    /** Names and values, alternating. */
    private final List<CharSequence> headers = new ArrayList<>(12);

    private @Nullable Chunks body;
    /** Sends a large body, and counts its memory until the client has taken it; null for a small body. */
    private @Nullable UnsentAnswer unsent;

    /** Null unless the response stays open after this body: see {@link #continuedBy}. */
    private @Nullable Runnable continuation;

    private boolean isOverloaded;

    private Reply(int status, Ending ending, @Nullable Explained failure) {
        this.status = status;
        this.ending = ending;
        this.failure = failure;
        this.isOverloaded = failure != null && failure.type().title().equals(ProblemKind.OVERLOADED.title());
    }

    public static Reply of(int status, Ending ending) {
        return new Reply(status, ending, null);
    }

    /** @param failure null if the error is an expected answer */
    public static Reply of(int status, Ending ending, @Nullable Explained failure) {
        return new Reply(status, ending, failure);
    }

    /** Null for a success or an expected answer, such as 404. */
    public @Nullable Explained failure() {
        return failure;
    }

    /** Whether the whole request was refused because of an overload. */
    public boolean isOverloaded() {
        return isOverloaded;
    }

    /** A batch has status 200 even if all of its operations were refused, so it says here that they were. */
    public Reply overloadedIf(boolean areAllRefused) {
        isOverloaded = areAllRefused;
        return this;
    }

    /**
     * Answers JSON about the node or the cluster. Caches must ask again each time, because it changes at any moment.
     */
    public static Reply json(int status, Record answer) {
        return of(status, Ending.OK)
                .body("application/json", new Chunks().addJson(answer))
                .header(HttpHeaders.CACHE_CONTROL, "no-cache");
    }

    /**
     * Adds a header. Like the other setters, it changes this reply and returns it. An {@link AsciiString} is sent as it
     * is, so the constant parts of frequent answers should have that type.
     */
    public Reply header(CharSequence name, CharSequence value) {
        headers.add(name);
        headers.add(value);
        return this;
    }

    /** Adds the header {@link #UNCONFIRMED} if the read was not confirmed. */
    public Reply markUnless(boolean isConfirmed) {
        return isConfirmed ? this : header(UNCONFIRMED, "true");
    }

    /** @param bytes the body; not copied */
    public Reply body(String contentType, byte[] bytes) {
        return body(contentType, Chunks.of(bytes));
    }

    public Reply body(String contentType, Chunks chunks) {
        this.body = chunks;
        return header(CONTENT_TYPE, contentType);
    }

    public Ending ending() {
        return ending;
    }

    public int status() {
        return status;
    }

    /** The bytes of the body. */
    public int size() {
        return body == null ? 0 : body.size();
    }

    /** Calls {@code action} with the name and the value of each header. */
    public void forEachHeader(BiConsumer<String, String> action) {
        for (int i = 0; i < headers.size(); i += 2) {
            action.accept(headers.get(i).toString(), headers.get(i + 1).toString());
        }
    }

    /** Returns the body, which nobody may change; null if there is none. */
    public byte @Nullable [] body() {
        return body == null ? null : body.joined();
    }

    /** Returns the body without copying it. */
    public Chunks chunks() {
        return body == null ? new Chunks() : body;
    }

    /** Whether an {@link UnsentAnswer} has taken over the memory of the request. */
    boolean holdsMemory() {
        return unsent != null;
    }

    void sendAs(UnsentAnswer large) {
        unsent = large;
    }

    /**
     * Keeps the response open after this body, as for server-sent events. {@code next} runs when the connection has
     * taken the body, and may add more with another reply's {@link #appendTo}.
     */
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

    /** Writes the body to a response whose head is written. Afterwards this reply no longer has a body. */
    public void appendTo(HttpServerResponse response) {
        Runnable next = continuation;
        if (next != null) {
            send(response).onSuccess(taken -> next.run());
        } else {
            end(response);
        }
        // The connection has its own copy, and the framework keeps this reply until the response has ended.
        body = null;
    }

    /** Sends the body of a response that stays open. Without a body, the response ends. */
    private Future<Void> send(HttpServerResponse response) {
        if (body == null) {
            return response.end();
        }
        return unsent != null ? unsent.send(body, response, /* isLast= */ false) : response.write(buffer(body));
    }

    private void end(HttpServerResponse response) {
        // Without a handler, the server creates no promises to report the end of the write.
        Handler<AsyncResult<Void>> nobody = null;
        if (body == null) {
            response.end(nobody);
        } else if (unsent == null) {
            response.end(buffer(body), nobody);
        } else {
            unsent.send(body, response, /* isLast= */ true);
        }
    }

    private static Buffer buffer(Chunks body) {
        return Buffer.buffer(Unpooled.wrappedBuffer(body.joined()));
    }

    private void writeHeadTo(HttpServerResponse response) {
        response.setStatusCode(status);
        MultiMap head = response.headers();
        for (int i = 0; i < headers.size(); i += 2) {
            head.add(latin1(headers.get(i)), latin1(headers.get(i + 1)));
        }
        if (body != null) {
            // Vert.x computes the length from the body, and the answer to a HEAD has none.
            head.set(CONTENT_LENGTH, Integer.toString(body.size()));
        }
        if (body != null || status == 304) {
            // A stored page must not run in the console's origin. A 304 also protects a copy that a browser has cached.
            head.add(POLICY, SANDBOX).add(TYPE_OPTIONS, NO_SNIFFING);
        }
        HttpDate.setDate(head);
    }

    /** The server hashes and copies such text in bulk, but a string character by character. */
    private static AsciiString latin1(CharSequence text) {
        return text instanceof AsciiString encoded
                ? encoded
                : new AsciiString(text.toString().getBytes(StandardCharsets.ISO_8859_1), false);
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
                .entity(body())
                .build();
    }
}

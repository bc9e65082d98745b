package dev.gramme.http;

import dev.gramme.http.problem.Problem;
import dev.gramme.http.problem.ProblemException;
import dev.gramme.http.problem.ProblemKind;
import dev.gramme.model.version.Bytes;
import io.netty.buffer.UnpooledHeapByteBuf;
import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.subscription.UniEmitter;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.buffer.impl.BufferImpl;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.ext.web.RoutingContext;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;

/**
 * Reads a request's body within limits of size and time.
 *
 * <p>A body that is too large gets its answer at once. The server then reads and discards up to
 * {@link #MAX_DISCARDED_BYTES} more, so that the client can read the answer: closing a connection with unread bytes
 * resets it, and the answer is lost. Beyond that limit the server closes the connection, and the answer says so
 * if that may happen.
 */
public final class RequestBody {
    static final long MAX_DISCARDED_BYTES = 16L * 1024 * 1024;

    /** An event loop reads or writes so many bytes by itself. More would hold up the requests of others. */
    private static final int QUICK_BYTES = 256 << 10;

    /** Chunks that are smaller on average are joined early, because their objects take memory too. */
    private static final int MIN_HELD_CHUNK_BYTES = 2 << 10;

    private final Vertx vertx;
    private final HttpServerRequest request;
    private final BodyMemory.Share memory;
    private final int maxBytes;
    private final int maxMillis;
    private final ProblemKind tooLarge;
    private final UniEmitter<? super Bytes> emitter;
    /** Chunks that are not copied yet. Most bodies are copied at most once, at their end. */
    private final List<Buffer> held = new ArrayList<>(1);

    /** Begins with the {@link #joinedBytes} that precede the held chunks. */
    private byte[] joined = Bytes.EMPTY.array();

    private int joinedBytes;

    private int size;
    /** Negative until the body has kept the node waiting. */
    private long timer = -1;
    /** Whether the emitter has its result. Later events are ignored. */
    private boolean done;

    private RequestBody(
            RoutingContext http, int maxBytes, int maxMillis, ProblemKind tooLarge, UniEmitter<? super Bytes> emitter) {
        this.vertx = http.vertx();
        this.request = http.request();
        this.memory = BodyMemory.of(http);
        this.maxBytes = maxBytes;
        this.maxMillis = maxMillis;
        this.tooLarge = tooLarge;
        this.emitter = emitter;
    }

    /**
     * Reads the body. Call this once, on the request's event loop, before any byte of the body was handled.
     *
     * @param maxMillis the time for the whole body
     * @param tooLarge the problem for a body of more than {@code maxBytes}
     */
    public static Uni<Bytes> read(RoutingContext http, int maxBytes, int maxMillis, ProblemKind tooLarge) {
        long announced = announcedBytes(http.request());
        if (announced > maxBytes) {
            discard(http.request());
            String length = http.request().getHeader(HttpHeaders.CONTENT_LENGTH);
            throw tooLarge.exception("the body has " + length + " bytes; at most " + maxBytes + " are allowed");
        }
        return Uni.createFrom()
                .emitter(emitter -> new RequestBody(
                                http, announced > 0 ? (int) announced : maxBytes, maxMillis, tooLarge, emitter)
                        .start());
    }

    /** Returns 0 if the headers do not say how long the body is. */
    static long announcedBytes(HttpServerRequest request) {
        String length = request.getHeader(HttpHeaders.CONTENT_LENGTH);
        // The server accepts only digits here. A number that does not fit into a long is too large anyway.
        return length == null ? 0 : length.length() > 18 ? Long.MAX_VALUE : Long.parseLong(length.trim());
    }

    /** Reads a body that must be empty. The other conditions are those of {@link #read}. */
    public static Uni<Bytes> readEmpty(RoutingContext http, int maxMillis, Supplier<Problem> otherwise) {
        try {
            return read(http, 0, maxMillis, ProblemKind.BODY_TOO_LARGE)
                    .onFailure(e -> e instanceof ProblemException refused
                            && refused.problem().kind() == ProblemKind.BODY_TOO_LARGE)
                    .transform(e -> otherwise.get().toException());
        } catch (ProblemException announced) {
            throw otherwise.get().toException();
        }
    }

    /** Parses a body or writes an answer of this many bytes: on a worker thread if they are too many. */
    public static <T> Uni<T> convert(Supplier<T> conversion, long bytes, RoutingContext http) {
        return bytes <= QUICK_BYTES
                ? Uni.createFrom().item(conversion)
                : Uni.createFrom()
                        .completionStage(() -> http.vertx()
                                .executeBlocking(conversion::get, /* ordered= */ false)
                                .toCompletionStage());
    }

    /** Whether the headers announce a body. */
    public static boolean isSent(HttpServerRequest request) {
        String length = request.getHeader(HttpHeaders.CONTENT_LENGTH);
        return length == null ? request.headers().contains(HttpHeaders.TRANSFER_ENCODING) : !length.equals("0");
    }

    private void start() {
        if ("100-continue".equalsIgnoreCase(request.getHeader(HttpHeaders.EXPECT))) {
            request.response().writeContinue();
        }
        request.exceptionHandler(this::interrupted);
        request.endHandler(ended -> complete());
        request.handler(this::chunk);
        request.resume();
        // Most bodies have arrived with their headers, and need no timer.
        vertx.runOnContext(later -> {
            if (!done) {
                timer = vertx.setTimer(Math.max(1, maxMillis), id -> timeOut());
            }
        });
    }

    private void timeOut() {
        if (!done) {
            fail(ProblemKind.BODY_TIMEOUT, "the body timed out after " + size + " bytes");
        }
    }

    private void finish() {
        done = true;
        // The request keeps this handler for as long as its answer is unsent.
        held.clear();
        joined = Bytes.EMPTY.array();
        if (timer >= 0) {
            vertx.cancelTimer(timer);
        }
    }

    private void chunk(Buffer chunk) {
        if (done) {
            return;
        }
        if (size + (long) chunk.length() > maxBytes) {
            fail(tooLarge, "the body has more than " + maxBytes + " bytes, which is the limit");
        } else if (!memory.takeBody((long) size + chunk.length())) {
            fail(BodyMemory.exhausted());
        } else {
            held.add(chunk);
            size += chunk.length();
            if (held.size() > 1 && !mayHoldChunks()) {
                join(size <= joined.length ? joined.length : (int) Math.min(maxBytes, 2L * size));
            }
        }
    }

    /** With HTTP/2 or a chunked body, a chunk may keep a buffer alive that has mostly other bytes. */
    private boolean mayHoldChunks() {
        return held.size() - 2 <= (size - joinedBytes) / MIN_HELD_CHUNK_BYTES
                && request.version() != HttpVersion.HTTP_2
                && !request.headers().contains(HttpHeaders.TRANSFER_ENCODING);
    }

    private void join(int capacity) {
        joined = capacity == joined.length ? joined : Arrays.copyOf(joined, capacity);
        for (Buffer chunk : held) {
            chunk.getBytes(joined, joinedBytes);
            joinedBytes += chunk.length();
        }
        held.clear();
    }

    private void complete() {
        if (!done) {
            Bytes body = Bytes.of(wholeBody());
            finish();
            emitter.complete(body);
        }
    }

    /** The server has copied each chunk to an array that it never uses again, so an only chunk needs no other copy. */
    private byte[] wholeBody() {
        if (joinedBytes == 0
                && held.size() == 1
                && held.getFirst() instanceof BufferImpl only
                && only.byteBuf() instanceof UnpooledHeapByteBuf bytes
                && bytes.array().length == size) {
            return bytes.array();
        }
        join(size);
        return joined;
    }

    private void interrupted(Throwable cause) {
        if (!done) {
            finish();
            String detail = "the body ended early, after " + size + " bytes: " + cause.getMessage();
            emitter.fail(ProblemKind.BAD_BODY.exception(detail));
        }
    }

    private void fail(ProblemKind kind, String detail) {
        fail(kind.exception(detail));
    }

    private void fail(ProblemException refusal) {
        finish();
        discard(request);
        emitter.fail(refusal);
    }

    /** Reads and discards the rest of a body, up to {@link #MAX_DISCARDED_BYTES}. Call this before the answer. */
    public static void discard(HttpServerRequest request) {
        // A client that doesn't expect the connection to be closed would lose its next request. HTTP/2 says so itself.
        if (request.version() != HttpVersion.HTTP_2 && mayBeTooLongToDiscard(request)) {
            request.response().putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
        }
        long[] discarded = {0};
        request.handler(chunk -> {
            discarded[0] += chunk.length();
            if (discarded[0] > MAX_DISCARDED_BYTES) {
                request.connection().close();
            }
        });
        // The request has its answer already, so a broken connection is of no interest.
        request.exceptionHandler(ignored -> discarded[0] = 0);
        request.resume();
    }

    private static boolean mayBeTooLongToDiscard(HttpServerRequest request) {
        return announcedBytes(request) > MAX_DISCARDED_BYTES
                || request.headers().contains(HttpHeaders.TRANSFER_ENCODING);
    }
}

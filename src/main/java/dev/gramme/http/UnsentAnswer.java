package dev.gramme.http;

import io.netty.buffer.ByteBuf;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.net.impl.ConnectionBase;
import io.vertx.ext.web.RoutingContext;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Sends a large answer, and counts it until the connection has taken all of it or is closed. If the client stops
 * reading while memory is short, its connection is closed, so that it can't lock out other readers.
 *
 * <p>{@link RequestRunner} attaches one to each {@link Reply} above {@link BodyMemory#SMALL_BYTES}.
 *
 * <p>The memory is counted in two stages. Until the answer is handed to the connection, the request keeps what it has
 * reserved. From then on, the answer counts as unsent in the {@link MemoryPool}.
 */
final class UnsentAnswer {
    /** Each slice that the connection takes shows that the client still reads. */
    private static final int SLICE_BYTES = 128 << 10;

    private static final int CHECK_MILLIS = 1_000;

    /** Checks are counted instead of time, so that a pause of this node is not blamed on the client. */
    private static final int MAX_STALLED_CHECKS = 5;

    private final BodyMemory.Share request;
    private final MemoryPool pool;
    private final ConnectionBase connection;
    private final ScheduledFuture<?> abandonment;
    private final AtomicInteger stalledChecks = new AtomicInteger();

    /**
     * Takes over the request's memory until the connection has copied the answer. The framework writes the answer in a
     * later task of the event loop. If the memory were released now, the tasks in between could reserve it again while
     * the answer still occupies it.
     */
    UnsentAnswer(BodyMemory.Share request, RoutingContext http) {
        this.request = request;
        this.pool = request.poolOfAnswer();
        this.connection = (ConnectionBase) http.request().connection();
        // If the client has left, send() is never called, so a timer releases the memory instead.
        this.abandonment =
                connection.channel().eventLoop().schedule(request::release, CHECK_MILLIS, TimeUnit.MILLISECONDS);
        if (http.request().method() == HttpMethod.HEAD) {
            http.addHeadersEndHandler(ended -> request.release());
        }
    }

    /** @param isLast whether the response ends with this body */
    Future<Void> send(Chunks body, HttpServerResponse response, boolean isLast) {
        ByteBuf left = body.wrapped();
        while (left.readableBytes() > SLICE_BYTES) {
            response.write(Buffer.buffer(left.readSlice(SLICE_BYTES))).onSuccess(taken -> stalledChecks.set(0));
        }
        abandonment.cancel(false);
        request.release();
        Buffer rest = Buffer.buffer(left.slice());
        Future<Void> sent = isLast ? response.end(rest) : response.write(rest);
        if (!sent.isComplete()) {
            countUntil(sent, Math.min(body.size(), pool.maxShareBytes()));
        }
        return sent;
    }

    private void countUntil(Future<Void> sent, long sizeBytes) {
        pool.addUnsent(sizeBytes);
        ScheduledFuture<?> checks = connection
                .channel()
                .eventLoop()
                .scheduleWithFixedDelay(this::check, CHECK_MILLIS, CHECK_MILLIS, TimeUnit.MILLISECONDS);
        sent.onComplete(ended -> {
            checks.cancel(false);
            pool.addUnsent(-sizeBytes);
        });
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The failure of the pending writes reports the end.
    private void check() {
        if (stalledChecks.incrementAndGet() >= MAX_STALLED_CHECKS && pool.isCrowded()) {
            // An orderly close would wait for the unsent bytes.
            connection.channelHandlerContext().close();
        }
    }
}

package dev.gramme.http.connection;

import dev.gramme.http.Reply;
import dev.gramme.model.encoding.ByteWriter;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.AsciiString;
import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.subscription.Cancellable;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.RoutingContext;
import java.util.Iterator;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The part of {@link DirectAnswers} for one HTTP/1 connection, which serves one request at a time. It cancels that
 * request when the connection closes, and sends a small, successful answer as one buffer. Netty's encoder would fill a
 * pooled buffer with several calls for each header, take a second one for the body, and combine two promises.
 *
 * <p>Vert.x still validates and completes the headers. Only the connection's event loop uses this handler.
 */
final class Http1Answers extends ChannelDuplexHandler {
    static final int MAX_BODY_BYTES = 16 << 10;

    private static final AsciiString OK = AsciiString.of("HTTP/1.1 200 OK\r\n");
    private static final AsciiString NO_CONTENT = AsciiString.of("HTTP/1.1 204 No Content\r\n");
    private static final ThreadLocal<ByteWriter> HEADS = ThreadLocal.withInitial(() -> new ByteWriter(512));

    private final ByteWriter head = HEADS.get();

    /** A buffer that is written here goes to the handlers after Netty's encoder, such as that of TLS. */
    private final ChannelHandlerContext encoder;

    /** Null between requests. */
    private @Nullable Cancellable running;

    /** Identifies the answer that may pass the encoder by. Any other may be that to a HEAD, whose body is dropped. */
    private @Nullable MultiMap expectedHeaders;

    Http1Answers(ChannelHandlerContext encoder) {
        this.encoder = encoder;
    }

    void send(Uni<Reply> answer, RoutingContext http) {
        HttpServerResponse response = http.response();
        Cancellable subscription = answer.subscribe()
                .with(
                        reply -> {
                            running = null;
                            expectedHeaders = response.headers();
                            reply.writeTo(response);
                        },
                        failure -> {
                            running = null;
                            http.fail(failure);
                        });
        // An answer that was ready at once may have begun the next pipelined request.
        if (!response.ended()) {
            running = subscription;
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        Cancellable abandoned = running;
        running = null;
        try {
            if (abandoned != null) {
                abandoned.cancel();
            }
        } finally {
            context.fireChannelInactive();
        }
    }

    @Override
    @SuppressWarnings({"FutureReturnValueIgnored", "ReferenceEquality"}) // The promise reports the result.
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (message instanceof FullHttpResponse response && response.headers() == expectedHeaders) {
            expectedHeaders = null;
            if (isPlain(response)) {
                try {
                    encoder.write(encode(response), promise);
                } finally {
                    response.release();
                }
                return;
            }
        }
        context.write(message, promise);
    }

    private static boolean isPlain(FullHttpResponse response) {
        int status = response.status().code();
        int bodyBytes = response.content().readableBytes();
        return (status == 200 ? bodyBytes <= MAX_BODY_BYTES : status == 204 && bodyBytes == 0)
                && response.protocolVersion().equals(HttpVersion.HTTP_1_1)
                && !response.headers().contains(HttpHeaderNames.TRANSFER_ENCODING);
    }

    private ByteBuf encode(FullHttpResponse response) {
        HttpHeaders headers = response.headers();
        head.clear();
        if (response.status().code() == HttpResponseStatus.OK.code()) {
            append(OK);
        } else {
            append(NO_CONTENT);
            // RFC 9110, section 8.6.
            headers.remove(HttpHeaderNames.CONTENT_LENGTH);
        }
        for (Iterator<Map.Entry<CharSequence, CharSequence>> all = headers.iteratorCharSequence(); all.hasNext(); ) {
            Map.Entry<CharSequence, CharSequence> header = all.next();
            append(header.getKey()).u8(':').u8(' ');
            append(header.getValue()).u8('\r').u8('\n');
        }
        head.u8('\r').u8('\n');
        ByteBuf body = response.content();
        return encoder.alloc()
                .ioBuffer(head.size() + body.readableBytes())
                .writeBytes(head.array(), 0, head.size())
                .writeBytes(body, body.readerIndex(), body.readableBytes());
    }

    private ByteWriter append(CharSequence text) {
        AsciiString bytes = AsciiString.of(text);
        return head.raw(bytes.array(), bytes.arrayOffset(), bytes.length());
    }
}

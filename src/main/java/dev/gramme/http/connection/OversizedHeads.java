package dev.gramme.http.connection;

import dev.gramme.http.OperationOutcomes;
import dev.gramme.http.ProblemReply;
import dev.gramme.http.Reply;
import dev.gramme.http.problem.Problem;
import dev.gramme.http.problem.ProblemKind;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponseEncoder;
import jakarta.inject.Provider;

/**
 * Adds a problem to the empty 414 or 431 with which Vert.x refuses an HTTP/1 request whose URL or headers are too long.
 * Such a request reaches no route, and Quarkus has no hook for it.
 */
final class OversizedHeads extends ChannelOutboundHandlerAdapter {
    /** The name of the handler with which Vert.x completes the pipeline of any protocol. */
    private static final String LAST_HANDLER = "handler";

    private final Provider<OperationOutcomes> outcomes;

    OversizedHeads(Provider<OperationOutcomes> outcomes) {
        this.outcomes = outcomes;
    }

    /** Waits at the front of a new connection until its protocol is known. A head this long takes several reads. */
    final class Installer extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) {
            ChannelPipeline pipeline = context.pipeline();
            ChannelHandlerContext encoder = pipeline.context(HttpResponseEncoder.class);
            if (encoder != null) {
                pipeline.addAfter(encoder.name(), null, OversizedHeads.this);
            }
            if (encoder != null || pipeline.get(LAST_HANDLER) != null) {
                pipeline.remove(this);
            }
            context.fireChannelRead(bytes);
        }
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (message instanceof FullHttpResponse response
                && (response.status().code() == 414 || response.status().code() == 431)
                && !response.headers().contains(HttpHeaderNames.CONTENT_TYPE)) {
            context.write(explained(response), promise);
            response.release();
        } else {
            context.write(message, promise);
        }
    }

    private FullHttpResponse explained(FullHttpResponse empty) {
        Problem problem = empty.status().code() == 414
                ? Problem.of(ProblemKind.URL_TOO_LONG, "the request line has more than 16 KiB")
                : Problem.of(ProblemKind.HEADERS_TOO_LARGE, "the headers have more than 32 KiB together");
        outcomes.get().unreadable(problem);
        Reply reply = ProblemReply.of(problem.withOutcome(Problem.FAILED), "/");
        FullHttpResponse response = new DefaultFullHttpResponse(
                empty.protocolVersion(),
                empty.status(),
                Unpooled.wrappedBuffer(reply.chunks().joined()));
        reply.forEachHeader((name, value) -> response.headers().add(name, value));
        response.headers()
                .setInt(HttpHeaderNames.CONTENT_LENGTH, reply.size())
                .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        return response;
    }
}

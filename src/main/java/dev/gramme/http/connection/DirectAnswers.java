package dev.gramme.http.connection;

import dev.gramme.http.Reply;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.netty.util.Attribute;
import io.netty.util.AttributeKey;
import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.subscription.Cancellable;
import io.vertx.core.net.impl.ConnectionBase;
import io.vertx.ext.web.RoutingContext;
import java.util.function.BiConsumer;

/**
 * Sends the answers of resources that were called without the framework. A closed connection cancels its requests, as
 * in the framework: an answer would begin the next pipelined request.
 */
public final class DirectAnswers {
    private final AttributeKey<BiConsumer<Uni<Reply>, RoutingContext>> senders = AttributeKey.valueOf("gramme.sender");

    /** @param answer to any method but {@code HEAD}. It must complete on the request's event loop */
    public void send(Uni<Reply> answer, RoutingContext http) {
        Channel channel = ((ConnectionBase) http.request().connection()).channel();
        Attribute<BiConsumer<Uni<Reply>, RoutingContext>> sender = channel.attr(senders);
        if (sender.get() == null) {
            sender.set(prepare(channel.pipeline()));
        }
        sender.get().accept(answer, http);
    }

    private static BiConsumer<Uni<Reply>, RoutingContext> prepare(ChannelPipeline pipeline) {
        // Lets the event loop encode all answers that are ready before it makes the system calls that send them.
        pipeline.addFirst(
                new FlushConsolidationHandler(FlushConsolidationHandler.DEFAULT_EXPLICIT_FLUSH_AFTER_FLUSHES, true));
        ChannelHandlerContext encoder = pipeline.context(HttpResponseEncoder.class);
        if (encoder == null) {
            return DirectAnswers::sendOnStream;
        }
        Http1Answers answers = new Http1Answers(encoder);
        pipeline.addAfter(encoder.name(), null, answers);
        return answers::send;
    }

    /** In HTTP/2, a client can also reset a single request. */
    private static void sendOnStream(Uni<Reply> answer, RoutingContext http) {
        Cancellable running = answer.subscribe().with(reply -> reply.writeTo(http.response()), http::fail);
        if (!http.response().ended()) {
            http.addEndHandler(closed -> running.cancel());
        }
    }
}

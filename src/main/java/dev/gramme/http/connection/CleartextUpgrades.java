package dev.gramme.http.connection;

import dev.gramme.http.OperationOutcomes;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ServerChannel;
import io.netty.channel.SingleThreadEventLoop;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.util.concurrent.EventExecutor;
import io.quarkus.vertx.http.HttpServerOptionsCustomizer;
import io.quarkus.vertx.http.HttpServerStart;
import io.quarkus.vertx.http.HttpsServerStart;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.impl.Http1xOrH2CHandler;
import io.vertx.core.impl.VertxInternal;
import jakarta.enterprise.event.ObservesAsync;
import jakarta.inject.Provider;
import jakarta.inject.Singleton;

/**
 * Works around two faults in Vert.x's upgrade from HTTP/1.1 to HTTP/2 without TLS ({@code Upgrade: h2c}). Vert.x
 * accepts an upgrade before it has read the request's body, whereupon clients stop sending it, and it keeps only one of
 * several headers with the same name. A server may ignore any upgrade (RFC 9110, section 7.8), so such requests are
 * answered in HTTP/1.1.
 *
 * <p>Vert.x has no hook before the upgrade. So this class installs a chain of Netty handlers: {@link NewConnections} on
 * each listening channel gives each connection a {@link FirstBytes}, which waits for Vert.x's upgrade handler and puts
 * a {@link FirstRequest} before it. That one removes the {@code Upgrade} header from a request that would suffer. New
 * connections, also those with TLS, get {@link OversizedHeads} in the same way.
 */
@Singleton
public class CleartextUpgrades implements HttpServerOptionsCustomizer {
    /** The name of Vert.x's handler for upgrades. */
    private static final String UPGRADER = "h2c";

    private final Provider<OperationOutcomes> outcomes;

    CleartextUpgrades(Provider<OperationOutcomes> outcomes) {
        this.outcomes = outcomes;
    }

    /** In HTTP/2 the path counts as a header, so the limit for headers must leave room for it. */
    @Override
    public void customizeHttpServer(HttpServerOptions options) {
        options.getInitialSettings()
                .setMaxHeaderListSize((long) options.getMaxHeaderSize() + options.getMaxInitialLineLength());
    }

    void watchConnections(@ObservesAsync HttpServerStart started, Vertx vertx) {
        watchListeners(vertx);
    }

    void watchTlsConnections(@ObservesAsync HttpsServerStart started, Vertx vertx) {
        watchListeners(vertx);
    }

    private void watchListeners(Vertx vertx) {
        for (EventExecutor acceptor : ((VertxInternal) vertx).getAcceptorEventLoopGroup()) {
            acceptor.execute(() -> ((SingleThreadEventLoop) acceptor)
                    .registeredChannelsIterator()
                    .forEachRemaining(channel -> {
                        if (channel instanceof ServerChannel
                                && channel.pipeline().get(NewConnections.class) == null) {
                            channel.pipeline().addFirst(new NewConnections());
                        }
                    }));
        }
    }

    private final class NewConnections extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object connection) {
            ((Channel) connection).pipeline().addFirst(new OversizedHeads(outcomes).new Installer(), new FirstBytes());
            context.fireChannelRead(connection);
        }
    }

    /**
     * Vert.x builds a connection's pipeline when the first bytes have told it the protocol. They are passed on singly,
     * so that the pipeline can be extended before a whole request has run through it.
     */
    private static final class FirstBytes extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ChannelPipeline pipeline = context.pipeline();
            ByteBuf bytes = (ByteBuf) message;
            while (pipeline.get(Http1xOrH2CHandler.class) != null) {
                if (!bytes.isReadable()) {
                    bytes.release();
                    return;
                }
                context.fireChannelRead(bytes.readBytes(1));
            }
            if (pipeline.get(UPGRADER) != null) {
                pipeline.addBefore(UPGRADER, null, new FirstRequest());
            }
            pipeline.remove(this);
            context.fireChannelRead(bytes);
        }
    }

    /** Only the first request of a connection can upgrade it. */
    private static final class FirstRequest extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (message instanceof HttpRequest request
                    && request.headers().contains(HttpHeaderNames.UPGRADE, "h2c", true)
                    && !survivesUpgrade(request)) {
                request.headers().remove(HttpHeaderNames.UPGRADE);
            }
            context.pipeline().remove(this);
            context.fireChannelRead(message);
        }

        private static boolean survivesUpgrade(HttpRequest request) {
            HttpHeaders headers = request.headers();
            return request.decoderResult().isSuccess()
                    && headers.get(HttpHeaderNames.CONTENT_LENGTH, "0").equals("0")
                    && !headers.contains(HttpHeaderNames.TRANSFER_ENCODING)
                    && !headers.contains(HttpHeaderNames.EXPECT)
                    && headers.names().size() == headers.entries().size();
        }
    }
}

package dev.gramme.transport;

import dev.gramme.tls.NodeTls;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.impl.NetSocketInternal;
import io.vertx.core.net.impl.SslHandshakeCompletionHandler;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jboss.logging.Logger;

/**
 * Secures connections between nodes with TLS. Each one uses the certificates that are current when it opens. When a CA
 * is no longer trusted, the connections that depend on it are closed.
 *
 * <p>Signatures and checks run on {@code workers}: a node may get a thousand connections at once, and the event loops
 * carry the traffic between nodes.
 */
final class TlsConnections {
    private static final Logger LOG = Logger.getLogger(TlsConnections.class);
    /** Long, because nodes that start together on few cores need seconds for their first handshakes. */
    private static final int HANDSHAKE_TIMEOUT_MILLIS = 10_000;

    private final Supplier<NodeTls> certificates;
    private final Executor workers;
    /** When each open connection was secured. */
    private final Map<Channel, Instant> open = new ConcurrentHashMap<>();

    private NodeTls checkedAgainst;

    TlsConnections(Supplier<NodeTls> certificates, Executor workers) {
        this.certificates = certificates;
        this.workers = workers;
        this.checkedAgainst = certificates.get();
    }

    /** Begins TLS on a connection that this node has opened. */
    Future<NetSocket> connect(NetSocket socket) {
        ChannelPipeline pipeline = pipeline(socket);
        Promise<Void> secured = Promise.promise();
        pipeline.addFirst(handler(/* client= */ true), handshake(pipeline.channel(), secured));
        return secured.future().map(socket);
    }

    /**
     * Waits for the first bytes on a connection that this node has accepted.
     *
     * @return completes with true after TLS has begun, or with false if the other side does not use it, in both cases
     *     before the socket gets any data
     */
    Future<Boolean> accept(NetSocket socket) {
        Promise<Boolean> accepted = Promise.promise();
        pipeline(socket).addFirst(new Detector(accepted));
        return accepted.future();
    }

    /**
     * Tells from the first bytes whether the other side begins TLS, and then removes itself. The bridge's own frames
     * begin with their length, whose first byte is 0 or 1.
     */
    private final class Detector extends ByteToMessageDecoder {
        private static final int RECORD_HEADER_BYTES = 5;

        private final Promise<Boolean> accepted;

        Detector(Promise<Boolean> accepted) {
            this.accepted = accepted;
        }

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
            if (in.readableBytes() < RECORD_HEADER_BYTES) {
                return;
            }
            if (SslHandler.isEncrypted(in, false)) {
                Promise<Void> secured = Promise.promise();
                secured.future().map(true).onComplete(accepted);
                context.pipeline().addAfter(context.name(), null, handshake(context.channel(), secured));
                context.pipeline().addAfter(context.name(), null, handler(/* client= */ false));
            } else {
                accepted.complete(false);
            }
            context.pipeline().remove(this);
        }
    }

    private static ChannelPipeline pipeline(NetSocket socket) {
        return ((NetSocketInternal) socket).channelHandlerContext().pipeline();
    }

    private SslHandler handler(boolean client) {
        SslHandler handler = new SslHandler(certificates.get().engine(client), workers);
        handler.setHandshakeTimeoutMillis(HANDSHAKE_TIMEOUT_MILLIS);
        return handler;
    }

    private SslHandshakeCompletionHandler handshake(Channel channel, Promise<Void> secured) {
        ChannelPromise done = channel.newPromise();
        done.addListener(handshake -> {
            if (handshake.isSuccess()) {
                open.put(channel, Instant.now());
                channel.closeFuture().addListener(closed -> open.remove(channel));
                secured.complete();
            } else {
                secured.fail(handshake.cause());
            }
        });
        return new SslHandshakeCompletionHandler(done);
    }

    /** Closes the connections whose certificates are not trusted any more. Any thread. */
    void certificatesChanged() {
        workers.execute(this::closeUntrusted);
    }

    private synchronized void closeUntrusted() {
        NodeTls now = certificates.get();
        boolean trustsAll = now.trustsAllOf(checkedAgainst);
        checkedAgainst = now;
        if (trustsAll) {
            return;
        }
        open.forEach((channel, since) -> {
            try {
                now.check(peerCertificates(channel), since);
            } catch (CertificateException | SSLPeerUnverifiedException e) {
                LOG.infof("closing the connection with %s: %s", channel.remoteAddress(), e.getMessage());
                channel.close();
            }
        });
    }

    private static List<X509Certificate> peerCertificates(Channel channel) throws SSLPeerUnverifiedException {
        SslHandler handler = channel.pipeline().get(SslHandler.class);
        if (handler == null) {
            throw new SSLPeerUnverifiedException("it is closing");
        }
        return Arrays.stream(handler.engine().getSession().getPeerCertificates())
                .map(X509Certificate.class::cast)
                .toList();
    }
}

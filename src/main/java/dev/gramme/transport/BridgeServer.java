package dev.gramme.transport;

import dev.gramme.model.encoding.MalformedException;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.codec.MessageCodec;
import dev.gramme.protocol.message.Message;
import dev.gramme.runtime.rate.TokenBucket;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.impl.VertxInternal;
import io.vertx.core.impl.VertxWrapper;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.NetSocket;
import io.vertx.ext.bridge.BridgeEventType;
import io.vertx.ext.bridge.BridgeOptions;
import io.vertx.ext.bridge.PermittedOptions;
import io.vertx.ext.eventbus.bridge.tcp.BridgeEvent;
import io.vertx.ext.eventbus.bridge.tcp.TcpEventBusBridge;
import java.nio.ByteBuffer;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * This node's bridge, which reads frames of JSON from a socket and puts them on the local bus. Gramme permits one
 * event-bus address, and the body of each frame is a {@link Batch} sealed with the cluster key.
 *
 * <p>A frame first passes the limits of {@link InboundConnection}, and then the parser of the bridge. The bridge's
 * hook, {@link #frame}, authenticates and decodes the batch, because there its connection can still be cut. Finally the
 * batch goes over the local event bus to the receiver. Everything runs on one event loop.
 */
final class BridgeServer {
    private static final Logger LOG = Logger.getLogger(BridgeServer.class);
    /**
     * Peers ping their connections regularly. A connection that is silent for this many times the peer's own limit
     * belongs to no peer any more.
     */
    private static final int SILENCE_FACTOR = 3;

    /** The most refused connections per second that are told a reason. Beyond that, they are cut without one. */
    private static final int MAX_REFUSAL_NOTICES_PER_SECOND = 100;

    private final TransportCounts counts;

    private final VertxInternal vertx;
    private final TransportSettings settings;
    private final @Nullable TlsConnections tls;
    private final BatchFormat format;
    private final Consumer<Batch> receiver;
    private final RefusalLog refusalLog = new RefusalLog(LOG, System::nanoTime);
    private final TokenBucket refusalNotices = new TokenBucket(MAX_REFUSAL_NOTICES_PER_SECOND, System.nanoTime());
    private final Map<NetSocket, InboundConnection> connections = new IdentityHashMap<>();
    private final TcpEventBusBridge bridge;
    private final NetServer server;
    private @Nullable MessageConsumer<Batch> consumer;

    /**
     * Must be created on the event loop that runs the transport.
     *
     * @param tls null for plain TCP
     */
    BridgeServer(
            VertxInternal vertx,
            TransportSettings settings,
            @Nullable TlsConnections tls,
            TransportCounts counts,
            Consumer<Batch> receiver) {
        this.counts = counts;
        this.vertx = vertx;
        this.settings = settings;
        this.tls = tls;
        this.receiver = receiver;
        this.format = settings.format();
        BridgeOptions permitted =
                new BridgeOptions().addInboundPermitted(new PermittedOptions().setAddress(BridgeFrames.ADDRESS));
        NetServerOptions options = new NetServerOptions()
                .setIdleTimeoutUnit(TimeUnit.MILLISECONDS)
                .setReadIdleTimeout(SILENCE_FACTOR * settings.bounds().silentMillis());
        ServerCapture capture = new ServerCapture(vertx);
        this.bridge = TcpEventBusBridge.create(capture, permitted, options, this::frame);
        this.server = capture.server();
        Handler<NetSocket> bridgeHandler = server.connectHandler();
        server.connectHandler(socket -> accept(socket, bridgeHandler));
    }

    Future<Integer> listen() {
        try {
            vertx.eventBus().registerDefaultCodec(Batch.class, new LocalBatchCodec());
        } catch (IllegalStateException e) {
            return Future.failedFuture(
                    new IllegalStateException("this Vert.x instance carries a transport already", e));
        }
        consumer = vertx.eventBus().consumer(BridgeFrames.ADDRESS, message -> receiver.accept(message.body()));
        return bridge.listen(settings.listen().port(), settings.listen().host())
                .map(listening -> server.actualPort())
                .onFailure(failure -> leaveEventBus());
    }

    Future<Void> close() {
        leaveEventBus();
        return bridge.close();
    }

    /**
     * Sends a message back over every connection whose last sender was {@code to}, and so to all processes that claim
     * that id. This tells a node that it is refused, even if this node has no connection of its own to it. Event loop
     * only.
     *
     * @return whether there was such a connection
     */
    boolean answer(NodeId to, Message message) {
        Buffer frame = BridgeFrames.message(format.write(to, List.of(MessageCodec.encode(message))));
        boolean answered = false;
        for (InboundConnection connection : connections.values()) {
            answered |= connection.isFrom(to) && connection.answer(frame);
        }
        return answered;
    }

    private void leaveEventBus() {
        if (consumer != null) {
            consumer.unregister();
            consumer = null;
            vertx.eventBus().unregisterDefaultCodec(Batch.class);
        }
    }

    private void accept(NetSocket socket, Handler<NetSocket> bridgeHandler) {
        if (connections.size() >= settings.bounds().maxInboundConnections()) {
            counts.refusedConnections.increment();
            refusalLog.warn(
                    "refused a connection",
                    socket.remoteAddress(),
                    "there are " + connections.size() + " already, which is the limit");
            socket.close();
            return;
        }
        InboundConnection connection = new InboundConnection(
                socket, settings.bounds().maxFrameBytes(), counts.receivedPings::increment, why -> {
                    counts.refusedFrames.increment();
                    refusalLog.warn("cut the connection", socket.remoteAddress(), "it sent " + why);
                    return refusalNotices.tryTake(System.nanoTime());
                });
        connection.guard();
        connections.put(socket, connection);
        counts.inboundConnections.increment();
        socket.closeHandler(closed -> {
            connections.remove(socket);
            counts.inboundConnections.decrement();
            if (connection.isPlain()) {
                counts.plainConnections.decrement();
            }
        });
        if (tls == null) {
            servePlain(connection, socket, bridgeHandler);
        } else {
            secure(tls, connection, socket, bridgeHandler);
        }
    }

    private void servePlain(InboundConnection connection, NetSocket socket, Handler<NetSocket> bridgeHandler) {
        connection.setPlain();
        counts.plainConnections.increment();
        bridgeHandler.handle(socket);
    }

    private void secure(
            TlsConnections with, InboundConnection connection, NetSocket socket, Handler<NetSocket> bridgeHandler) {
        with.accept(socket)
                .onSuccess(secured -> {
                    if (secured) {
                        bridgeHandler.handle(socket);
                    } else if (settings.plainToo()) {
                        servePlain(connection, socket, bridgeHandler);
                    } else {
                        connection.refuse(
                                "a frame without TLS, and this node needs TLS: start the other one with --tls");
                    }
                })
                .onFailure(failure -> {
                    counts.refusedHandshakes.increment();
                    refusalLog.warn(
                            "refused a connection", socket.remoteAddress(), ConnectionFailure.describe(failure));
                });
    }

    /** The hook of the bridge, which gets every parsed frame before the bridge acts on it. */
    private void frame(BridgeEvent event) {
        InboundConnection connection = connections.get(event.socket());
        if (connection == null || connection.refused()) {
            return;
        }

        String fault = findFault(event, connection);
        if (fault == null) {
            event.complete(true);
        } else {
            connection.refuse(fault);
        }
    }

    /**
     * Checks a frame, and replaces its body by the batch that it contains. Returns what is wrong; null if
     * nothing is. The bridge itself denies frames for other addresses.
     */
    private @Nullable String findFault(BridgeEvent event, InboundConnection connection) {
        JsonObject frame = event.getRawMessage();
        if (frame.containsKey("headers") || frame.containsKey("replyAddress")) {
            return "a frame with headers or a reply address, which Gramme's nodes do not use";
        }
        if (!BridgeFrames.ADDRESS.equals(frame.getValue("address"))) {
            return null;
        }
        if (event.type() != BridgeEventType.SEND || !(frame.getValue("body") instanceof String text)) {
            return "a frame that sends no text to " + BridgeFrames.ADDRESS;
        }
        try {
            ByteBuffer decoded = connection.body();
            Batch batch = decoded == null ? format.read(text) : format.read(decoded);
            frame.put("body", batch);
            connection.setLastSender(batch.from());
            if (!batch.skipped().isEmpty()) {
                connection.sendNotice(
                        settings.self() + " skipped " + batch.skipped().size() + " of " + batch.messageCount()
                                + " messages in a frame, first "
                                + batch.skipped().getFirst().why());
            }
            return null;
        } catch (MalformedException e) {
            return e.getMessage();
        }
    }

    /**
     * Captures the server that the bridge creates but does not expose. This class needs its port and its connections.
     */
    private static final class ServerCapture extends VertxWrapper {
        private @Nullable NetServer server;

        ServerCapture(VertxInternal vertx) {
            super(vertx);
        }

        @Override
        public NetServer createNetServer(NetServerOptions options) {
            NetServer made = super.createNetServer(options);
            server = made;
            return made;
        }

        NetServer server() {
            if (server == null) {
                throw new IllegalStateException(
                        "the bridge made no server when it was created, as it does in Vert.x 4.5");
            }
            return server;
        }
    }
}

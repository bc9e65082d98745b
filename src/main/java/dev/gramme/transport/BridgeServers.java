package dev.gramme.transport;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.message.Message;
import dev.gramme.transport.frame.Batch;
import io.vertx.core.Future;
import io.vertx.core.eventbus.EventBus;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * This node's bridge: a {@link BridgeServer} on each loop of the transport. They share one port, and Vert.x gives them
 * the accepted connections in turn. Any thread.
 */
final class BridgeServers {
    private final List<TransportLoop> loops;
    private final EventBus eventBus;
    private final @Nullable TlsConnections tls;
    private final Consumer<Batch> receiver;
    private final Consumer<NodeId> onWrongKey;
    private final BiFunction<NodeId, Message.LinkProbe, Message.LinkProbeReply> probes;
    private final InboundLimits limits;
    private final List<BridgeServer> servers = new CopyOnWriteArrayList<>();

    /** @param tls null for plain TCP */
    BridgeServers(
            List<TransportLoop> loops,
            @Nullable TlsConnections tls,
            Consumer<Batch> receiver,
            Consumer<NodeId> onWrongKey,
            BiFunction<NodeId, Message.LinkProbe, Message.LinkProbeReply> probes) {
        this.loops = loops;
        this.eventBus = loops.getFirst().vertx().eventBus();
        this.tls = tls;
        this.receiver = receiver;
        this.onWrongKey = onWrongKey;
        this.probes = probes;
        this.limits = new InboundLimits(
                loops.getFirst().settings().bounds(), loops.getFirst().counts());
    }

    /** Starts all servers, and returns their port. */
    Future<Integer> listen() {
        try {
            eventBus.registerDefaultCodec(Batch.class, new Batch.LocalCodec());
        } catch (IllegalStateException e) {
            return Future.failedFuture(
                    new IllegalStateException("this Vert.x instance carries a transport already", e));
        }
        Future<Integer> port = Future.succeededFuture();
        for (TransportLoop loop : loops) {
            port = port.compose(previous -> loop.call(() -> listenOn(loop)));
        }
        return port.recover(failure -> close().transform(closed -> Future.failedFuture(failure)));
    }

    private Future<Integer> listenOn(TransportLoop loop) {
        BridgeServer server = new BridgeServer(loop, tls, limits, receiver, onWrongKey, probes);
        servers.add(server);
        return server.listen();
    }

    /** See {@link BridgeServer#answer}. */
    Future<Boolean> answer(NodeId to, Message message) {
        return onEach(server -> Future.succeededFuture(server.answer(to, message)))
                .map(answered -> answered.contains(true));
    }

    Future<Void> close() {
        return onEach(BridgeServer::close)
                .andThen(closed -> eventBus.unregisterDefaultCodec(Batch.class))
                .mapEmpty();
    }

    private <T> Future<List<T>> onEach(Function<BridgeServer, Future<T>> work) {
        List<Future<T>> results = servers.stream()
                .map(server -> server.loop().call(() -> work.apply(server)))
                .toList();
        return Future.join(results).map(all -> all.list());
    }
}

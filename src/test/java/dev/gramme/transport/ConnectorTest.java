package dev.gramme.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.gramme.transport.PeerTransport.NameService;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetSocket;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the lookup of names before a connection is opened. */
class ConnectorTest {
    private static final byte[] HERE = {127, 0, 0, 1};

    private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
    private final Context loop = vertx.getOrCreateContext();
    private final NetServer server =
            Node.join(vertx.createNetServer().connectHandler(socket -> {}).listen(0, "127.0.0.1"));
    private final CountDownLatch answered = new CountDownLatch(1);

    @AfterEach
    void close() {
        answered.countDown();
        Node.join(vertx.close());
    }

    @Test
    void a_slow_name_service_blocks_neither_the_event_loop_nor_other_connections() {
        Connector connector = connector(host -> {
            awaitAnswer();
            return List.of(InetAddress.getByAddress(host, HERE));
        });
        Future<NetSocket> byName = onLoop(() -> connector.connect(at("n2.example")));

        Node.join(onLoop(() -> connector.connect(at("127.0.0.1"))));
        assertFalse(byName.isComplete());

        answered.countDown();
        Node.join(byName);
    }

    @Test
    void a_connection_keeps_the_name_of_its_host() {
        Connector connector = connector(host -> List.of(InetAddress.getByAddress(host, HERE)));

        NetSocket socket = Node.join(onLoop(() -> connector.connect(at("n2.example"))));

        assertEquals("n2.example", socket.remoteAddress().hostName());
        assertEquals("127.0.0.1", socket.remoteAddress().hostAddress());
    }

    @Test
    void an_unknown_name_fails_with_the_message_of_the_name_service() {
        Connector connector = connector(host -> {
            throw new UnknownHostException(host + ": Name or service not known");
        });

        CompletionException failure = assertThrows(
                CompletionException.class, () -> Node.join(onLoop(() -> connector.connect(at("n2.example")))));

        assertEquals("n2.example: Name or service not known", failure.getCause().getMessage());
    }

    private Connector connector(NameService names) {
        return new Connector(vertx, vertx.createNetClient(), names, null, false);
    }

    private HostAndPort at(String host) {
        return new HostAndPort(host, server.actualPort());
    }

    private void awaitAnswer() {
        try {
            answered.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private <T> Future<T> onLoop(Supplier<Future<T>> work) {
        Promise<T> done = Promise.promise();
        loop.runOnContext(ignored -> work.get().onComplete(done));
        return done.future();
    }
}

package dev.gramme.transport;

import static org.awaitility.Awaitility.await;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.message.Message;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.awaitility.core.ConditionFactory;

/**
 * A transport with its own Vert.x instance, like one in its own process. It keeps the messages that it receives, and
 * those that it could not send.
 */
public final class Node implements AutoCloseable {
    public static final Bytes CLUSTER_KEY = Bytes.utf8("a secret that all nodes of the test share");
    static final TransportBounds QUICK =
            new TransportBounds(4 << 20, 256 << 10, 8 << 20, 1 << 20, 8, 3, 100, 64, 500, 50, 400, 5, 50);

    final NodeId id;
    final List<Message> received = new CopyOnWriteArrayList<>();
    final List<Message> undelivered = new CopyOnWriteArrayList<>();
    final Set<Thread> receivingThreads = ConcurrentHashMap.newKeySet();
    final PeerTransport transport;
    final Vertx vertx;

    private Node(TransportSettings settings, int eventLoops) {
        vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(eventLoops));
        id = settings.self();
        transport = join(PeerTransport.open(vertx, settings, this::receive, (to, message) -> undelivered.add(message)));
    }

    private void receive(NodeId from, Message message) {
        receivingThreads.add(Thread.currentThread());
        received.add(message);
    }

    static Node open(String name) {
        return open(name, 0, QUICK);
    }

    static Node open(String name, int port, TransportBounds bounds) {
        return open(bounded(settings(name, port), bounds));
    }

    static Node open(TransportSettings settings) {
        return open(settings, Integer.getInteger("transport.loops", 1));
    }

    static Node open(TransportSettings settings, int eventLoops) {
        return new Node(settings, eventLoops);
    }

    static TransportSettings settings(String name, int port) {
        return bounded(TransportSettings.of(new NodeId(name), new HostAndPort("127.0.0.1", port), CLUSTER_KEY), QUICK);
    }

    int port() {
        return transport.port();
    }

    void knows(Node other) {
        knows(other.id, other.port());
    }

    void knows(NodeId other, int port) {
        SortedMap<NodeId, HostAndPort> peers = new TreeMap<>();
        peers.put(other, new HostAndPort("127.0.0.1", port));
        transport.peers(peers);
    }

    /** Adds a peer and waits for the connection to it. */
    void reaches(Node other) {
        knows(other);
        soon().until(() -> to(other.id).connected());
    }

    PeerStatus to(NodeId other) {
        return transport.peers().get(other);
    }

    static Map<HostAndPort, String> contactErrors(PeerTransport transport) {
        return transport.contacts().values().stream()
                .filter(contact -> !contact.lastError().isEmpty())
                .collect(Collectors.toMap(PeerStatus::address, PeerStatus::lastError));
    }

    static ConditionFactory soon() {
        return await().atMost(Duration.ofSeconds(20)).pollInterval(Duration.ofMillis(2));
    }

    /** Stops this node's event loop for a moment, as a pause of its process would. */
    void pause(long millis) {
        CompletableFuture<Void> paused = new CompletableFuture<>();
        vertx.runOnContext(start -> {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis));
            paused.complete(null);
        });
        paused.join();
    }

    /** Returns a message that carries {@code value}. */
    public static Message carrying(long id, byte[] value) {
        Dot dot = new Dot(7, id + 1);
        Version version = new Version(dot, 1, Content.value(Bytes.of(value), "application/octet-stream"));
        return new Message.ReplicaPut(
                id,
                Key.of("bucket", "key"),
                new VersionSet(CausalContext.of(dot), List.of(version)),
                null,
                PurgeFence.NONE);
    }

    static <T> T join(Future<T> future) {
        return future.toCompletionStage()
                .toCompletableFuture()
                .orTimeout(20, TimeUnit.SECONDS)
                .join();
    }

    @Override
    public void close() {
        transport.close();
        join(vertx.close());
    }

    static TransportSettings bounded(TransportSettings plain, TransportBounds bounds) {
        return new TransportSettings(plain.self(), plain.listen(), plain.clusterKeys(), bounds, null, false);
    }
}

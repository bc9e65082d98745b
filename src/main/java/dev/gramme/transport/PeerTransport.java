package dev.gramme.transport;

import dev.gramme.model.ring.ClusterVersion;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.core.Effects;
import dev.gramme.protocol.message.Message;
import dev.gramme.transport.frame.Batch;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.EventExecutor;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.impl.VertxInternal;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import java.net.BindException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Sends messages to the other nodes and receives theirs. It runs this node's bridge, and keeps an outgoing connection
 * to the bridge of each <i>peer</i>, a node whose id and address it was given.
 *
 * <p>A message is delivered at most once. It may be lost with its connection without notice to the sender. Urgent and
 * small messages overtake others: see {@link dev.gramme.protocol.link}.
 */
public final class PeerTransport implements AutoCloseable {
    private static final Logger LOG = Logger.getLogger(PeerTransport.class);
    private static final long CLOSE_TIMEOUT_MILLIS = 5_000;

    /** With fewer event loops, one is no bottleneck, and makes larger batches with fewer changes of thread. */
    private static final int MIN_LOOPS_TO_SPREAD = 4;

    /**
     * Receives messages. {@code from} is this node itself if it has contacted its own address, or if another process
     * has the same id. Called on several Vert.x event loops at once: it must neither block nor throw.
     */
    public interface Receiver {
        void received(NodeId from, Message message);
    }

    /**
     * Gets messages that were certainly not sent: no connection, full queue, or too long. Called on the sender's thread
     * or an event loop; it must not block.
     */
    public interface Undelivered {
        void undeliverable(NodeId to, Message message);
    }

    /** Looks up the addresses of other nodes' hosts. Thread-safe. */
    public interface NameService {
        NameService SYSTEM = host -> List.of(InetAddress.getAllByName(host));

        /** Returns at least one address. It may block for seconds. */
        List<InetAddress> find(String host) throws UnknownHostException;
    }

    private final TransportSettings settings;
    private final MessageReceiver messageReceiver;
    private final TransportCounts counts = new TransportCounts();
    private final MessageEncoder encoder = new MessageEncoder();
    private final Undelivered undelivered;
    private final Connector connector;
    /** The first one also serves the {@link #unidentifiedPeers}. */
    private final List<TransportLoop> loops;

    private final BridgeServers servers;
    private final @Nullable TlsConnections tls;
    private final Peers peers;
    private final UnidentifiedPeers unidentifiedPeers;
    private final LinkProbes probes;
    private volatile Runnable onWrongKey = () -> {};
    private volatile int port;
    private @Nullable Future<Void> stopped;

    private PeerTransport(
            VertxInternal vertx,
            TransportSettings settings,
            NameService names,
            Receiver receiver,
            Undelivered undelivered) {
        this.settings = settings;
        this.messageReceiver = new MessageReceiver(receiver, counts);
        this.undelivered = undelivered;
        NetClient client = vertx.createNetClient(new NetClientOptions()
                .setConnectTimeout(settings.bounds().connectTimeoutMillis())
                .setReconnectAttempts(0));
        this.tls = settings.tls() == null
                ? null
                : new TlsConnections(
                        settings.tls(), vertx.getInternalWorkerPool().executor());
        this.connector = new Connector(vertx, client, names, tls, settings.plainToo());
        this.loops = createLoops(contextsOf(vertx));
        this.peers = new Peers(settings.self(), loops);
        this.unidentifiedPeers = new UnidentifiedPeers(loops.getFirst());
        this.probes = new LinkProbes(loops, peers);
        this.servers = new BridgeServers(loops, tls, this::received, this::wrongKeySeen, probes::answer);
    }

    private void wrongKeySeen(NodeId claimedSender) {
        peers.wrongKeySeen(claimedSender);
        onWrongKey.run();
    }

    /** The listener runs on an event loop whenever a node connects with another cluster key. */
    public void onWrongKey(Runnable listener) {
        onWrongKey = listener;
    }

    private static List<Context> contextsOf(VertxInternal vertx) {
        ClassLoader classes = Thread.currentThread().getContextClassLoader();
        List<Context> all = new ArrayList<>();
        for (EventExecutor thread : vertx.getEventLoopGroup()) {
            all.add(vertx.createEventLoopContext((EventLoop) thread, vertx.getWorkerPool(), classes));
        }
        return all.size() < MIN_LOOPS_TO_SPREAD ? List.of(vertx.createEventLoopContext()) : all;
    }

    private List<TransportLoop> createLoops(List<Context> contexts) {
        int maxConnecting = Math.max(1, settings.bounds().maxConnecting() / contexts.size());
        return IntStream.range(0, contexts.size())
                .mapToObj(number -> new TransportLoop(
                        number,
                        contexts.get(number),
                        new Dialer(connector, maxConnecting),
                        settings.format(),
                        connector,
                        settings,
                        encoder,
                        undelivered,
                        messageReceiver,
                        counts))
                .toList();
    }

    /**
     * Starts to listen. If that fails, for example because the port is in use or the host is not local, the message
     * names the address.
     *
     * <p>A Vert.x instance can carry only one transport, because its event bus has one consumer at {@code gramme.node}.
     */
    public static Future<PeerTransport> open(
            Vertx vertx, TransportSettings settings, Receiver receiver, Undelivered undelivered) {
        return open(vertx, settings, NameService.SYSTEM, receiver, undelivered);
    }

    /** The same for peers whose hosts are looked up in another way. */
    public static Future<PeerTransport> open(
            Vertx vertx, TransportSettings settings, NameService names, Receiver receiver, Undelivered undelivered) {
        return new PeerTransport((VertxInternal) vertx, settings, names, receiver, undelivered).listen();
    }

    /** Returns the port on which the bridge listens. */
    public int port() {
        return port;
    }

    /**
     * Replaces the list of peers; this node itself is left out. Connects to new peers, and again whenever a connection
     * ends. Closes the connections of peers that are gone or have moved.
     */
    public void peers(SortedMap<NodeId, HostAndPort> wanted) {
        peers.replaceAll(wanted);
    }

    /** Sets the cluster version, which decides how all further messages are encoded. Any thread. */
    public void setClusterVersion(ClusterVersion version) {
        encoder.setVersion(version);
    }

    /**
     * Runs {@code work} on one of the event loops that carry messages. If there is only one, the messages of that work
     * need no other thread. Any thread; never blocks.
     */
    public void runOnEventLoop(Runnable work) {
        loops.get(ThreadLocalRandom.current().nextInt(loops.size())).run(work);
    }

    /** Queues a message. Any thread; never blocks. */
    public void send(NodeId to, Message message) {
        send(to, message, Effects.NO_DEADLINE);
    }

    /** The same for a message that is undeliverable if it is still queued at this {@link System#nanoTime}. */
    public void send(NodeId to, Message message, long deadlineNanos) {
        if (message instanceof Message.Refusal refusal) {
            refuse(to, refusal);
        } else {
            queue(to, message, deadlineNanos, /* isDelivered= */ false);
        }
    }

    /**
     * @param isDelivered whether it was sent another way already, so that it is not undeliverable if there is no such
     *     peer
     */
    private void queue(NodeId to, Message message, long deadlineNanos, boolean isDelivered) {
        Peer peer = peers.get(to);
        if (peer != null) {
            peer.send(message, deadlineNanos);
        } else if (!isDelivered) {
            undelivered.undeliverable(to, message);
        }
    }

    /**
     * Sends a message to the unknown node at {@code address}, for example to a seed. The message may be lost. {@link
     * #contacts} shows for a while why the last one was not delivered. Any thread; never blocks.
     *
     * @throws IllegalArgumentException if the message is not a {@link Message.Control} (gossip and the like): receivers
     *     accept nothing else from a node that does not know them
     */
    public void contact(HostAndPort address, Message message) {
        if (!(message instanceof Message.Control control)) {
            throw new IllegalArgumentException("a " + message.getClass().getSimpleName()
                    + " can't be sent to the unknown node at " + address + ": only messages between members can");
        }
        loops.getFirst().run(() -> unidentifiedPeers.send(address, control));
    }

    public LinkProbes probes() {
        return probes;
    }

    /**
     * Tells the transport that its certificates have changed. New connections use the new ones anyway. This closes the
     * open ones whose CA is no longer trusted.
     */
    public void certificatesChanged() {
        if (tls != null) {
            tls.certificatesChanged();
        }
    }

    public TransportCounts counts() {
        return counts;
    }

    public SortedMap<NodeId, PeerStatus> peers() {
        return peers.status();
    }

    /** Returns the nodes that are no peers, and have just called with another cluster key. */
    public Set<NodeId> wrongKeyCallers() {
        return peers.wrongKeyCallers();
    }

    /** Returns the addresses that were {@linkplain #contact contacted} recently. */
    public SortedMap<HostAndPort, PeerStatus> contacts() {
        return unidentifiedPeers.status();
    }

    /**
     * Stops listening and closes all connections. Queued messages are undeliverable. The future completes when the port
     * is free.
     */
    public synchronized Future<Void> stop() {
        if (stopped == null) {
            peers.close();
            loops.getFirst().run(unidentifiedPeers::close);
            // Each server closes on its own loop, and so after the stripes there, which then report no failure.
            stopped = servers.close().eventually(() -> connector.close());
        }
        return stopped;
    }

    /** Calls {@link #stop}, and waits up to 5 s for it, except on an event loop. */
    @Override
    public void close() {
        Future<Void> stopping = stop();
        if (!Context.isOnEventLoopThread()) {
            try {
                stopping.toCompletionStage()
                        .toCompletableFuture()
                        .orTimeout(CLOSE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                        .join();
            } catch (CompletionException e) {
                LOG.warnf(e.getCause(), "the transport on port %d did not close cleanly", port);
            }
        }
    }

    private Future<PeerTransport> listen() {
        return servers.listen()
                .map(actual -> {
                    port = actual;
                    return this;
                })
                .recover(failure -> connector.close().compose(closed -> Future.failedFuture(withReason(failure))));
    }

    private IllegalStateException withReason(Throwable failure) {
        String why = failure instanceof BindException
                        && String.valueOf(failure.getMessage()).contains("in use")
                ? "the port is in use by another program"
                : String.valueOf(failure.getMessage());
        return new IllegalStateException(
                settings.self() + " can't listen for its peers on " + settings.listen() + ": " + why, failure);
    }

    private void received(Batch batch) {
        Peer sender = peers.get(batch.from());
        if (sender != null) {
            sender.batchReceived();
        }
        messageReceiver.received(batch);
    }

    /**
     * Tells a node that this one refuses it. The message goes back over that node's own connections, because it is
     * often no peer, or another process with the id of a peer. If there is a peer with that id, it gets the message
     * too.
     */
    private void refuse(NodeId to, Message.Refusal refusal) {
        servers.answer(to, refusal).onSuccess(isDelivered -> queue(to, refusal, Effects.NO_DEADLINE, isDelivered));
    }
}

package dev.gramme.transport;

import dev.gramme.model.encoding.Slices;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.core.Backoff;
import dev.gramme.protocol.link.SendQueue;
import dev.gramme.protocol.message.Message;
import dev.gramme.rate.RateLimitedLog;
import dev.gramme.transport.frame.BatchFormat;
import dev.gramme.transport.frame.BridgeFrames;
import io.vertx.core.Handler;
import io.vertx.core.net.NetSocket;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * One of the parallel connections to a {@link Peer}: a queue of messages, and a {@link Link} that is opened again
 * whenever it ends.
 *
 * <p>Senders queue encoded messages, and the first one schedules a flush on the event loop. A flush sends everything
 * that is queued by then, packed into as few batches as their size limit allows, one per frame, until the socket is
 * full. So batches grow when the loop is busy or the peer is slow, which lowers the cost per message.
 *
 * <p>Any thread may {@link #send}; connecting and writing happen on the event loop. Without a connection, a message is
 * returned to its sender as undeliverable at once, except that replies wait for the next attempt to connect if the peer
 * has just sent something.
 */
final class Stripe implements Link.Owner, Dialer.Target {
    private static final Logger LOG = Logger.getLogger(Peer.class);
    private static final long NO_TIMER = -1;
    /** The shortest wait before the next attempt to connect to a peer that sends messages but can't be reached. */
    private static final long EARLIEST_RETRY_MILLIS = 50;

    private final Peer peer;
    /** Only the main stripe carries gossip and logs its outages. */
    private final boolean isMain;

    private final NodeId id;
    private final HostAndPort address;
    private final TransportLoop loop;
    private final TransportBounds bounds;

    /** Guarded by itself. Nothing is called back under its lock. */
    private final SendQueue queue;

    private volatile long queuedBytes;

    private final Backoff backoff;
    private final RateLimitedLog rateLimitedLog = new RateLimitedLog(LOG, System::nanoTime);
    private final RateLimitedLog skipLog = new RateLimitedLog(LOG, System::nanoTime, RateLimitedLog.MINUTE_NANOS);
    private final int largestMessageBytes;
    private final int batchBytes;
    private final Handler<Void> flush = ignored -> flush();
    private final Runnable scheduleFlush = this::scheduleFlush;
    private final AtomicBoolean flushScheduled = new AtomicBoolean();
    /** Whether the link is open. Senders on other threads read this instead of {@link #link}. */
    private volatile boolean open;

    /**
     * Whether replies are queued although there is no connection. It is set when a message from the peer arrives, and
     * cleared when the next attempt to connect has ended: see {@link #messageReceived}.
     */
    private volatile boolean holdsReplies;

    private volatile String lastError = "";
    private volatile String refusal = "";
    private final AtomicLong connections = new AtomicLong();

    private volatile @Nullable Link link;
    private boolean outageLogged;
    /**
     * Set from a refusal until the peer accepts a frame again. Meanwhile connections open and close again, which is not
     * logged each time.
     */
    private boolean refused;

    private boolean closed;
    /** The timer of the next attempt to connect. */
    private long retryTimer = NO_TIMER;

    private long failedNanos;

    Stripe(Peer peer, boolean isMain, TransportLoop loop) {
        this.peer = peer;
        this.isMain = isMain;
        this.id = peer.id();
        this.address = peer.address();
        this.loop = loop;
        this.bounds = loop.settings().bounds();
        this.queue = new SendQueue(bounds.maxQueuedBytes(), new SplittableRandom().nextLong(1L << 48));
        this.backoff = new Backoff(bounds.reconnectMinMillis(), bounds.reconnectMaxMillis());
        this.largestMessageBytes = BatchFormat.largestMessageBytes(bounds.maxFrameBytes());
        this.batchBytes = Math.min(bounds.batchBytes(), largestMessageBytes);
    }

    @Override
    public HostAndPort address() {
        return address;
    }

    /** Any thread. */
    void send(Message message, long deadlineNanos) {
        // A message is queued if the link is open, or if it may be a reply that waits for the link. holdsReplies is
        // read first, because opened() sets open before it clears holdsReplies; otherwise both could seem false.
        if (!(holdsReplies && mayBeReply(message)) && !open) {
            returnToSender(message);
            return;
        }
        Slices encoded = loop.encoder().encode(message);
        if (encoded.size() > largestMessageBytes) {
            rateLimitedLog.warn("a " + message.getClass().getSimpleName() + " for " + id + " takes " + encoded.size()
                    + " bytes and was not sent: a frame can hold " + largestMessageBytes);
            returnToSender(message);
        } else if (!peer.hasRoomFor(message, encoded.size()) || !offer(message, encoded, deadlineNanos)) {
            returnToSender(message);
        } else if (message instanceof Message.KeyRequest || message instanceof Message.KeyReply) {
            Burst.atEnd(scheduleFlush);
        } else {
            scheduleFlush();
        }
    }

    private void scheduleFlush() {
        if (flushScheduled.compareAndSet(false, true)) {
            loop.context().runOnContext(flush);
        }
    }

    private boolean offer(Message message, Slices encoded, long deadlineNanos) {
        synchronized (queue) {
            boolean isTaken = queue.offer(message, encoded, deadlineNanos);
            queuedBytes = queue.bytes();
            return isTaken;
        }
    }

    long queuedBytes() {
        return queuedBytes;
    }

    boolean isOpen() {
        return open;
    }

    private void returnQueued() {
        List<Message> unsent;
        synchronized (queue) {
            unsent = queue.drain();
            queuedBytes = 0;
        }
        unsent.forEach(this::returnToSender);
    }

    private static boolean mayBeReply(Message message) {
        return message instanceof Message.KeyReply
                || message instanceof Message.Ack
                || message instanceof Message.Sync
                || message instanceof Message.LoadReport
                || message instanceof Message.Report;
    }

    /** Starts to connect. Any thread. */
    void start() {
        loop.run(this::connect);
    }

    /** Ends the connection permanently. Any thread. */
    void stop() {
        loop.run(this::close);
    }

    private void connect() {
        if (!closed) {
            loop.dialer().connect(this);
        }
    }

    /**
     * Notes that a message from this peer has arrived. If there is no connection to the peer, for example after it was
     * restarted, the next attempt is brought forward. Replies wait for it, or the peer would wait for its deadline.
     * Requests are still returned at once, because another node can take them. Any thread.
     */
    void messageReceived() {
        if (!open && !holdsReplies) {
            holdsReplies = true;
            loop.run(this::retrySoon);
        }
    }

    private void retrySoon() {
        if (closed) {
            holdsReplies = false;
            returnQueued();
        } else if (retryTimer != NO_TIMER) {
            loop.vertx().cancelTimer(retryTimer);
            retryIn(Math.max(
                    1, EARLIEST_RETRY_MILLIS - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - failedNanos)));
        }
    }

    private void close() {
        closed = true;
        loop.dialer().cancel(this);
        if (retryTimer != NO_TIMER) {
            loop.vertx().cancelTimer(retryTimer);
            retryTimer = NO_TIMER;
        }
        if (link != null) {
            link.end("this node closed the connection");
        }
        open = false;
        holdsReplies = false;
        returnQueued();
    }

    @Override
    public void opened() {
        loop.counts().reconnects.add(connections.getAndIncrement() > 0 ? 1 : 0);
        open = true;
        holdsReplies = false;
        flush();
        if (!refused && isMain) {
            outageLogged = false;
            LOG.infof("connected to %s at %s", id, address);
        }
    }

    @Override
    public void accepted() {
        refusal = "";
        if (refused) {
            refused = false;
            outageLogged = false;
            LOG.infof("%s at %s accepts messages of this node again", id, address);
        }
    }

    @Override
    public void messagesSkipped(String notice) {
        skipLog.warn("from " + id + " at " + address + ": " + notice);
    }

    @Override
    public void writable() {
        flush();
    }

    @Override
    public void ended(Link former, String reason) {
        open = false;
        link = null;
        refused |= former.isRefused();
        refusal = former.refusal(refusal);
        if (isMain) {
            peer.stopExtraStripes();
        }
        // Only a link that lasted resets the backoff, so a peer that cuts every connection is tried less and less.
        if (former.ageMillis() > bounds.silentMillis()) {
            backoff.reset();
        }
        failed(reason);
    }

    @Override
    public int quietTicks() {
        return isMain ? peer.quietTicks() : PingSchedule.MAX_QUIET_TICKS;
    }

    /** Returns the state of this connection, with the given totals of all stripes. Any thread. */
    PeerStatus status(long allQueuedBytes, long sentBytes, long receivedBatches, boolean sendsWrongKey) {
        Link current = link;
        long roundTripNanos = current == null ? 0 : current.roundTripNanos();
        return new PeerStatus(
                address,
                open,
                allQueuedBytes,
                lastError,
                roundTripNanos,
                connections.get(),
                receivedBatches,
                sentBytes,
                refusal,
                sendsWrongKey);
    }

    @Override
    public void connected(NetSocket socket) {
        if (closed) {
            socket.close();
        } else {
            link = new Link(loop, socket, this, isMain);
        }
    }

    @Override
    public void connectFailed(Throwable why) {
        // A handshake that is cut may have lost its alert.
        refusal = why instanceof ClosedChannelException ? refusal : ConnectionFailure.refusal(why);
        failed("can't connect: " + ConnectionFailure.describe(why));
    }

    private void failed(String reason) {
        holdsReplies = false;
        returnQueued();
        if (closed) {
            return;
        }
        if (isMain && (!outageLogged || !reason.equals(lastError))) {
            outageLogged = rateLimitedLog.warn(
                    "no connection to " + id + " at " + address + ": " + reason + "; trying again until it is back");
        }
        lastError = reason;
        failedNanos = System.nanoTime();
        retryIn((int) backoff.nextJitteredMillis(System.nanoTime()));
    }

    private void retryIn(long millis) {
        retryTimer = loop.vertx().setTimer(millis, waited -> {
            retryTimer = NO_TIMER;
            connect();
        });
    }

    private void flush() {
        // This comes first, so that a message queued after it schedules the next flush.
        flushScheduled.set(false);
        loop.encoder().forget();
        if (link == null || !link.isOpen()) {
            if (!holdsReplies) {
                returnQueued();
            }
            return;
        }
        while (link != null && link.isWritable() && queuedBytes() > 0) {
            SendQueue.Turn turn;
            synchronized (queue) {
                turn = queue.take(
                        Math.min(batchBytes, link.windowBytes() / 2),
                        loop.encoder().version(),
                        System.nanoTime());
                queuedBytes = queue.bytes();
            }
            write(link, turn.encoded());
            turn.expired().forEach(this::returnToSender);
            // As if the peer had sent them, so that a large request is not repeated while it is still being sent.
            turn.progress().forEach(report -> loop.receiver().deliver(id, report));
        }
    }

    private void write(Link link, List<Slices> batch) {
        if (!batch.isEmpty()) {
            ByteBuffer sealed = loop.format().seal(id.name(), batch, BatchFormat.LARGE_BATCH_SEAL);
            peer.frameSent(BridgeFrames.sendBytes(sealed));
            link.write(sealed);
            loop.counts().sentFrames.increment();
            loop.counts().sentMessages.add(batch.size());
            batch.forEach(message -> loop.counts().sentBytes.add(message.size()));
        }
    }

    private void returnToSender(Message message) {
        loop.counts().undeliverable.increment();
        try {
            loop.undelivered().undeliverable(id, message);
        } catch (RuntimeException e) {
            // The messages behind it must be returned too, and the link must be opened again.
            rateLimitedLog.warn("failed to return an undeliverable "
                    + message.getClass().getSimpleName() + " for " + id + " to its sender: " + e);
        }
    }
}

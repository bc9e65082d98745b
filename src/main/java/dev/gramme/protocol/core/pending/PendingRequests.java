package dev.gramme.protocol.core.pending;

import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.codec.MessageCodec;
import dev.gramme.protocol.core.Backoff;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Knob;
import dev.gramme.protocol.core.Knobs;
import dev.gramme.protocol.core.RequestOrigin;
import dev.gramme.protocol.core.hedge.RetryTimeout;
import dev.gramme.protocol.message.Message;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The requests of background work that wait for another node's reply. Each data loop has one such table. Not
 * thread-safe. The same rules hold for all requests:
 *
 * <ul>
 *   <li>The timeout grows with the bytes in flight ({@link RetryTimeout}) and with the distance to the node. It starts
 *       again with each {@link Message.Progress}.
 *   <li>A request that has not begun to leave by its first timeout is dropped from the connection's send queue. So a
 *       retry neither queues behind its predecessor nor overlaps a transfer that is advancing.
 *   <li>Each {@link Group} has its own limit of bytes in flight, so a stalled task blocks no other.
 * </ul>
 *
 * <p>The table keeps no messages. After a failure, the {@link Requester} waits for its {@link Backoff}, and builds a
 * new request for what is still missing.
 */
public final class PendingRequests {
    /** A larger request is expensive to repeat, and shares its send queue with the large writes of clients. */
    static final int MAX_SMALL_BYTES = 8 << 10;

    /** The shortest timeout of a large request. It outlasts the clients' writes that are queued before it. */
    static final int LARGE_TIMEOUT_MILLIS = RequestOptions.DEFAULT_TIMEOUT_MILLIS;

    /** Lowers the limits of the groups that have one. */
    private static final Knob MAX_GROUP_BYTES = new Knob("background requests in flight", Integer.MAX_VALUE, 256);

    /** The requests in flight, and those that have timed out but whose requester accepts a late reply. */
    private final Map<Long, Request> byId = new LinkedHashMap<>();

    private int inFlight;

    /** No request times out before this. */
    private long nextTimeoutNanos;

    private final int maxGroupBytes;

    public PendingRequests() {
        this(Knobs.USUAL);
    }

    public PendingRequests(Knobs knobs) {
        this.maxGroupBytes = knobs.of(MAX_GROUP_BYTES);
    }

    private final class Request {
        private final long id;
        private final NodeId node;
        private final Group group;
        private final Requester requester;
        private final int sizeBytes;
        private long waitMillis;

        /** The first timeout, at which the link drops the message if it has not begun to send it. */
        private long sendByNanos;

        /** The current timeout. Each report of progress moves it. */
        private long timeoutNanos;

        /** False once the request has ended or timed out. It then no longer counts towards its group's limit. */
        private boolean isInFlight;

        Request(long id, NodeId node, Group group, Requester requester, int sizeBytes) {
            this.id = id;
            this.node = node;
            this.group = group;
            this.requester = requester;
            this.sizeBytes = sizeBytes;
        }

        void start(long timeoutMillis, EventContext event) {
            byId.put(id, this);
            group.requests.put(id, this);
            group.bytesInFlight += sizeBytes;
            isInFlight = true;

            long baseMillis =
                    sizeBytes > MAX_SMALL_BYTES ? Math.max(timeoutMillis, LARGE_TIMEOUT_MILLIS) : timeoutMillis;
            waitMillis =
                    RetryTimeout.millis(baseMillis + event.cluster().sites().extraMillis(node), group.bytesInFlight);
            timeoutNanos = event.nanosIn(waitMillis);
            sendByNanos = timeoutNanos;
            // With no other request in flight, nextTimeoutNanos is left over from earlier ones.
            if (inFlight++ == 0 || timeoutNanos - nextTimeoutNanos < 0) {
                nextTimeoutNanos = timeoutNanos;
            }
        }

        void stopWaiting() {
            if (isInFlight) {
                isInFlight = false;
                inFlight--;
                group.bytesInFlight -= sizeBytes;
            }
        }

        void remove() {
            stopWaiting();
            byId.remove(id);
            group.requests.remove(id);
        }

        void fail(Requester.NoReply why, EventContext event) {
            // The request has timed out before and is only kept for a late reply, or has just been cancelled.
            if (!isInFlight) {
                return;
            }
            if (why == Requester.NoReply.TIMED_OUT && requester.acceptsLateReply()) {
                stopWaiting();
            } else {
                remove();
            }
            requester.failed(id, why, event);
        }
    }

    /** Requests that share a limit, and can be cancelled together. */
    public final class Group {
        private final long maxBytes;
        private final Map<Long, Request> requests = new LinkedHashMap<>();
        private long bytesInFlight;

        private Group(long maxBytes) {
            this.maxBytes = maxBytes;
        }

        /** Whether another request, of any size, may be sent. Ask before reading its contents. */
        public boolean hasRoom() {
            return bytesInFlight < maxBytes;
        }

        /** Whether no request is in flight. */
        public boolean isIdle() {
            return bytesInFlight == 0;
        }

        public boolean contains(long id) {
            return requests.containsKey(id);
        }

        /**
         * @param id of the message, a new one of {@link RequestOrigin#BACKGROUND}
         * @param timeoutMillis for a small request to a node in this data centre
         */
        public void send(
                NodeId to, long id, Message message, long timeoutMillis, Requester requester, EventContext event) {
            // At least one byte, because isIdle goes by the bytes in flight.
            Request request = new Request(id, to, this, requester, Math.max(1, MessageCodec.sizeHint(message)));
            request.start(timeoutMillis, event);
            event.out().send(to, message, request.sendByNanos);
        }

        /** Forgets a request without telling its requester. */
        public void cancel(long id) {
            Request request = requests.get(id);
            if (request != null) {
                request.remove();
            }
        }

        public void cancelAll() {
            List.copyOf(requests.values()).forEach(Request::remove);
        }
    }

    public Group newGroup(long maxBytes) {
        return new Group(Math.min(maxBytes, maxGroupBytes));
    }

    /** Returns a group for small requests whose sender limits their number. */
    public Group newGroup() {
        return new Group(Long.MAX_VALUE);
    }

    /** Handles a reply or a report of progress. Ignores duplicates, and those from a node that was not asked. */
    public void replied(NodeId from, Message.KeyReply reply, EventContext event) {
        Request request = byId.get(reply.id());
        if (request == null || !request.node.equals(from)) {
            return;
        }
        if (reply instanceof Message.Progress) {
            request.timeoutNanos = event.nanosIn(request.waitMillis);
            return;
        }
        if (!request.requester.expectsSeveralReplies()) {
            request.remove();
        }
        request.requester.replied(reply, event);
    }

    public void undeliverable(NodeId to, long id, EventContext event) {
        Request request = byId.get(id);
        if (request != null && request.node.equals(to)) {
            // The send queue also returns a request that has waited there beyond its deadline. The link is then slow
            // rather than broken, so report a timeout.
            boolean hasExpired = event.nanos() - request.sendByNanos >= 0;
            request.fail(hasExpired ? Requester.NoReply.TIMED_OUT : Requester.NoReply.UNDELIVERABLE, event);
        }
    }

    public boolean isBusy() {
        return inFlight > 0;
    }

    /** Fails the requests whose time is over, the oldest first. */
    public void tick(EventContext event) {
        if (inFlight == 0 || event.nanos() - nextTimeoutNanos < 0) {
            return;
        }
        List<Request> overdue = new ArrayList<>();
        nextTimeoutNanos = event.nanosIn(LARGE_TIMEOUT_MILLIS);
        for (Request request : byId.values()) {
            if (event.nanos() - request.timeoutNanos >= 0) {
                overdue.add(request);
            } else if (request.timeoutNanos - nextTimeoutNanos < 0) {
                nextTimeoutNanos = request.timeoutNanos;
            }
        }
        overdue.forEach(request -> request.fail(Requester.NoReply.TIMED_OUT, event));
    }
}

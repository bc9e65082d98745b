package dev.gramme.protocol.antientropy;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.LoopPartitions;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Sites;
import dev.gramme.model.ring.Topology;
import dev.gramme.protocol.core.Backoff;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.report.ExchangeStatus;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Schedules anti-entropy: decides when a partition is compared with which of its other owners. This node begins the
 * exchanges of some pairs, each once in an interval, evenly spread. A pair is also due soon after the peer or this node
 * is back, after growing pauses when an exchange has failed, and at once when an operator asks for it.
 *
 * <p>A <em>pair</em> is a partition and one other owner of it.
 */
final class ExchangeSchedule {
    /**
     * After this node has started or a peer has come back, their pairs are compared within this time, or within an
     * interval if that is shorter.
     */
    static final long SOON_MILLIS = 30_000;

    static final long FIRST_BACKOFF_MILLIS = 500;
    static final long MAX_BACKOFF_MILLIS = 60_000;
    /** An exchange that needs a tree that is being built is tried again after this time. */
    static final long TREE_RETRY_MILLIS = 50;

    /** How often a requested exchange is tried again while the peer builds its tree. */
    static final int MAX_TRIES = 400;

    /**
     * An exchange that an operator or an index check has asked for, outside the schedule.
     *
     * @param bucket the only bucket to repair; null for all
     * @param tries how often it has ended as BUSY, usually because a tree was not built yet
     */
    record Request(PartitionPeer partitionPeer, @Nullable String bucket, int tries) {}

    private final class Entry {
        final Backoff backoff = new Backoff(FIRST_BACKOFF_MILLIS, maxBackoffMillis);
        long dueNanos;

        Entry(long dueNanos) {
            this.dueNanos = dueNanos;
        }
    }

    private record Due(long nanos, PartitionPeer partitionPeer) implements Comparable<Due> {
        @Override
        public int compareTo(Due other) {
            int byTime = Long.compare(nanos, other.nanos);
            return byTime != 0 ? byTime : partitionPeer.compareTo(other.partitionPeer);
        }
    }

    private final NodeId self;
    private final LoopPartitions loopPartitions;
    private final long intervalNanos;
    private final long maxBackoffMillis;
    /** All pairs whose regular exchanges this node begins. */
    private final SortedMap<PartitionPeer, Entry> entries = new TreeMap<>();
    /**
     * The {@link #entries} by due time. {@link #takeDue} removes a pair, and its rescheduling or a new view adds it
     * again.
     */
    private final SortedSet<Due> queue = new TreeSet<>();

    private final ArrayDeque<Request> requested = new ArrayDeque<>();
    /** Requested exchanges whose peer was building its tree. They are all tried again at the same time. */
    private final ArrayDeque<Request> waitingForTrees = new ArrayDeque<>();

    private long treeRetryNanos;
    private final SortedSet<NodeId> unreachable = new TreeSet<>();
    /**
     * Nodes that accept no writes; this node may be one. They are compared all the same, for what they hold. When they
     * accept writes again, they are compared soon, for what they have missed.
     */
    private final SortedSet<NodeId> full = new TreeSet<>();

    /**
     * The time of the first call. All other times are nanoseconds since then, because the clock may start at any
     * number.
     */
    private long zeroNanos;

    private boolean started;

    private Sites sites = Sites.ONE;

    ExchangeSchedule(NodeId self, LoopPartitions loopPartitions, long intervalMillis) {
        this.self = self;
        this.loopPartitions = loopPartitions;
        this.intervalNanos = intervalMillis * EventContext.NANOS_PER_MILLI;
        this.maxBackoffMillis = Math.clamp(intervalMillis, FIRST_BACKOFF_MILLIS, MAX_BACKOFF_MILLIS);
    }

    private long since(long nowNanos) {
        if (!started) {
            started = true;
            zeroNanos = nowNanos;
        }
        return nowNanos - zeroNanos;
    }

    /** Adopts a view. Call this for every view, including the first. */
    void viewChanged(ClusterView view, long nowNanos) {
        long now = since(nowNanos);
        sites = view.sites();
        Topology topology = view.topology();
        Ring settled = topology.settled();
        SortedMap<PartitionPeer, Entry> before = new TreeMap<>(entries);
        entries.clear();
        for (int p : loopPartitions.among(settled.partitions())) {
            for (NodeId peer : settled.owners(p)) {
                PartitionPeer partitionPeer = new PartitionPeer(p, peer);
                if (!peer.equals(self)
                        && PartitionPeer.mayCompare(topology, p, self, peer)
                        && partitionPeer.isInitiatedBy(self)) {
                    Entry kept = before.remove(partitionPeer);
                    entries.put(partitionPeer, kept == null ? new Entry(now + soon(partitionPeer)) : kept);
                }
            }
        }
        hurryReturnedNodes(view, now);
        queue.clear();
        entries.forEach((partitionPeer, entry) -> queue.add(new Due(entry.dueNanos, partitionPeer)));
    }

    /** Makes the pairs of nodes due soon that are back, or accept writes again. */
    private void hurryReturnedNodes(ClusterView view, long now) {
        entries.forEach((partitionPeer, entry) -> {
            boolean back = unreachable.contains(partitionPeer.peer()) && view.isReadable(partitionPeer.peer());
            if (back || acceptsWritesAgain(partitionPeer.peer(), view) || acceptsWritesAgain(self, view)) {
                entry.backoff.reset();
                entry.dueNanos = Math.min(entry.dueNanos, now + soon(partitionPeer));
            }
        });
        unreachable.removeIf(view::isReadable);
        full.removeIf(view::isWritable);
        for (PartitionPeer partitionPeer : entries.keySet()) {
            if (!view.isReadable(partitionPeer.peer())) {
                unreachable.add(partitionPeer.peer());
            }
            for (NodeId node : List.of(self, partitionPeer.peer())) {
                if (!view.isWritable(node)) {
                    full.add(node);
                }
            }
        }
    }

    private boolean acceptsWritesAgain(NodeId node, ClusterView view) {
        return full.contains(node) && view.isWritable(node);
    }

    /**
     * Returns the pair's delay within {@link #SOON_MILLIS}. With several sites, near peers have the first half of that
     * time, so that little is left to cross the link between the sites.
     */
    private long soon(PartitionPeer partitionPeer) {
        long span = Math.min(SOON_MILLIS * EventContext.NANOS_PER_MILLI, intervalNanos) / (sites.areApart() ? 2 : 1);
        return (sites.isNear(partitionPeer.peer()) ? 0 : span) + partitionPeer.spread(self, span);
    }

    /**
     * Requests an exchange for every pair of this loop's partitions, including those that the peer normally begins.
     * Peers in other sites come last, when little is left to cross the link. Earlier requests are dropped.
     */
    void requestAll(@Nullable String bucket, Topology topology) {
        requested.clear();
        waitingForTrees.clear();
        List<Request> far = new ArrayList<>();
        for (int p : loopPartitions.among(topology.settled().partitions())) {
            for (NodeId peer : topology.settled().owners(p)) {
                if (!peer.equals(self) && topology.settled().owns(self, p)) {
                    (sites.isNear(peer) ? requested : far)
                            .add(new Request(new PartitionPeer(p, peer), bucket, /* tries= */ 0));
                }
            }
        }
        requested.addAll(far);
    }

    /** Requests an exchange of one pair, unless one is waiting already. */
    void request(PartitionPeer pair) {
        if (Stream.concat(requested.stream(), waitingForTrees.stream())
                .noneMatch(waiting -> waiting.partitionPeer().equals(pair))) {
            requested.add(new Request(pair, /* bucket= */ null, /* tries= */ 0));
        }
    }

    /** Whether an exchange may be due. */
    boolean isAnyDue(long nowNanos) {
        long now = since(nowNanos);
        return !requested.isEmpty()
                || (!waitingForTrees.isEmpty() && now >= treeRetryNanos)
                || (!queue.isEmpty() && queue.first().nanos() <= now);
    }

    /** Returns the next requested exchange; null if there is none. */
    @Nullable
    Request takeRequested(long nowNanos) {
        if (requested.isEmpty() && !waitingForTrees.isEmpty() && since(nowNanos) >= treeRetryNanos) {
            requested.addAll(waitingForTrees);
            waitingForTrees.clear();
        }
        return requested.poll();
    }

    /** Tries a requested exchange again in a moment, because the peer is building its tree. */
    void peerIsBusy(Request first, long nowNanos) {
        if (first.tries() < MAX_TRIES) {
            waitingForTrees.add(new Request(first.partitionPeer(), first.bucket(), first.tries() + 1));
            treeRetryNanos = since(nowNanos) + TREE_RETRY_MILLIS * EventContext.NANOS_PER_MILLI;
        }
    }

    int requested() {
        return requested.size() + waitingForTrees.size();
    }

    /**
     * Returns the next pair that is due and whose peer is up; null if there is none. It is not due again before {@link
     * #ended} is called.
     */
    @Nullable
    PartitionPeer takeDue(long nowNanos) {
        long now = since(nowNanos);
        while (!queue.isEmpty() && queue.first().nanos() <= now) {
            PartitionPeer partitionPeer = queue.first().partitionPeer();
            queue.remove(queue.first());
            if (!unreachable.contains(partitionPeer.peer())) {
                return partitionPeer;
            }
            // The peer is down, so skip the pair. When the peer is back, viewChanged makes it due again.
        }
        return null;
    }

    /** Puts a requested exchange back, to be taken first. */
    void putBack(Request first) {
        requested.addFirst(first);
    }

    /** Makes the pair due again in a moment, because its tree is not built here. */
    void notBuilt(PartitionPeer partitionPeer, long nowNanos) {
        reschedule(partitionPeer, since(nowNanos) + TREE_RETRY_MILLIS * EventContext.NANOS_PER_MILLI);
    }

    /**
     * Notes the end of an exchange, and when the next one is due.
     *
     * @param receivedAll whether this node has everything that the peer held. If so, an exchange that failed on the
     *     peer's full disk is not retried early: that peer stores nothing new, and is compared soon after it has room
     *     again
     */
    void ended(PartitionPeer partitionPeer, ExchangeStatus exchangeStatus, boolean receivedAll, long nowNanos) {
        Entry entry = entries.get(partitionPeer);
        // The pair has no regular exchanges here: the peer begins them, or the ring has changed.
        if (entry == null) {
            return;
        }
        long now = since(nowNanos);
        if (exchangeStatus.isComplete() || (receivedAll && full.contains(partitionPeer.peer()))) {
            entry.backoff.reset();
            reschedule(partitionPeer, now + intervalNanos);
        } else {
            long pauseNanos = entry.backoff.nextMillis() * EventContext.NANOS_PER_MILLI;
            // All pairs of a peer tend to fail together. The offset keeps their retries apart.
            reschedule(partitionPeer, now + pauseNanos + partitionPeer.spread(self, pauseNanos / 2));
        }
    }

    /** An exchange of one bucket has ended. It replaces no regular one, not even one that became due meanwhile. */
    void keepDue(PartitionPeer partitionPeer) {
        if (entries.get(partitionPeer) instanceof Entry entry) {
            reschedule(partitionPeer, entry.dueNanos);
        }
    }

    private void reschedule(PartitionPeer partitionPeer, long dueNanos) {
        Entry entry = entries.get(partitionPeer);
        if (entry != null) {
            queue.remove(new Due(entry.dueNanos, partitionPeer));
            entry.dueNanos = dueNanos;
            queue.add(new Due(dueNanos, partitionPeer));
        }
    }
}

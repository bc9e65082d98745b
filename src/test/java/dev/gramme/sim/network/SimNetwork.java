package dev.gramme.sim.network;

import dev.gramme.model.ring.ClusterVersion;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.compat.VersionedCodec;
import dev.gramme.protocol.message.Message;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.engine.Trace;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.ToLongBiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The network between the nodes. It carries every message as bytes, in the protocol of its sender's cluster version.
 *
 * <p>A message may be lost, late, duplicated or overtaken. The sender of an undeliverable message may hear of it or
 * not. A delivered message may arrive again many seconds later.
 */
public final class SimNetwork {
    /** The receiver of a node's messages. */
    public interface Host {
        boolean isUp();

        /** Returns host:port of the node's bridge. */
        String address();

        void receive(NodeId from, Message message);

        void undeliverable(NodeId to, Message message);
    }

    /** Learns whether messages are lost or late, other than by a network partition or a crash. */
    public interface Observer {
        long LOST = Long.MAX_VALUE;

        /** @param lateMillis 0 for a timely message, else how long it takes, or {@link #LOST} */
        void sent(NodeId from, NodeId to, Message message, long lateMillis);
    }

    private static final class Link {
        final long baseNanos;
        long lastArrivalNanos;

        Link(long baseNanos) {
            this.baseNanos = baseNanos;
        }
    }

    /**
     * A message with all its duplicates. The transport calls a message undeliverable only if it was certainly not sent,
     * so it can't be both delivered and returned.
     */
    private static final class Packet {
        final Bytes bytes;
        final long sentNanos;
        boolean isDelivered;
        boolean isReturned;

        Packet(Bytes bytes, long sentNanos) {
            this.sentNanos = sentNanos;
            this.bytes = bytes;
        }
    }

    private record StalledMessage(Cut split, Runnable arrival) {}

    private static final double SPLIT_NOTICE_SHARE = 0.1;

    /**
     * Long enough that the cluster may have replaced, deleted and purged the data of a message before its duplicate
     * arrives.
     */
    private static final long MIN_LATE_COPY_NANOS = 4 * Timeline.SECOND;

    private static final long MAX_LATE_COPY_NANOS = 18 * Timeline.SECOND;

    private final Timeline timeline;
    private final Trace trace;
    private final LateForwards lateForwards;
    private final SilentCoordinators silentCoordinators = new SilentCoordinators();
    private final Randomness random;
    /** Draws late duplicates only, so that they do not shift the other random decisions. */
    private final Randomness lateCopyRandom;

    private final SortedMap<NodeId, Host> hosts = new TreeMap<>();
    private final SortedMap<NodeId, SortedMap<NodeId, Link>> links = new TreeMap<>();
    private final List<Cut> splits = new ArrayList<>();
    /** Messages on stalled connections, in the order of their arrival. */
    private final List<StalledMessage> stalledMessages = new ArrayList<>();

    /** By sender and by the receiver's address; empty unless the bandwidth is limited. */
    private final SortedMap<NodeId, SortedMap<String, SlowLink>> slowLinks = new TreeMap<>();

    private final Map<NodeId, Long> resetNanos = new HashMap<>();
    private final Map<NodeId, ClusterVersion> versions = new HashMap<>();
    private long bytesPerSecond;
    private long sentBytes;
    private long lastLateCopyNanos;
    private Observer observer = (from, to, message, lateMillis) -> {};
    private NetworkConditions conditions = NetworkConditions.GOOD;

    private @Nullable Stragglers stragglers;

    private ToLongBiFunction<NodeId, NodeId> distanceNanos = (from, to) -> 0;
    private BiPredicate<NodeId, NodeId> losesVersions = (from, to) -> false;
    private BiPredicate<NodeId, Message> losesMessages = (to, message) -> false;

    public SimNetwork(Timeline timeline, Trace trace, Randomness random) {
        this.timeline = timeline;
        this.trace = trace;
        this.random = random;
        this.lateCopyRandom = random.fork("late copies");
        this.lateForwards = new LateForwards(timeline);
    }

    public LateForwards lateForwards() {
        return lateForwards;
    }

    public SilentCoordinators silentCoordinators() {
        return silentCoordinators;
    }

    public void observe(Observer all) {
        observer = all;
    }

    public void attach(NodeId id, Host host) {
        hosts.put(id, host);
    }

    /** Sets the time that messages take between two nodes, on top of that of a local network. */
    public void distances(ToLongBiFunction<NodeId, NodeId> nanos) {
        distanceNanos = nanos;
    }

    /** Sets the links that lose each version for a replica, and nothing else. */
    public void loseVersions(BiPredicate<NodeId, NodeId> links) {
        losesVersions = links;
    }

    /** Selects messages that are lost, by their receivers. */
    public void loseMessages(BiPredicate<NodeId, Message> lost) {
        losesMessages = lost;
    }

    /** As {@link #loseMessages}, for requests about a key. */
    public void loseRequests(BiPredicate<NodeId, Message.KeyRequest> lost) {
        loseMessages((to, message) -> message instanceof Message.KeyRequest request && lost.test(to, request));
    }

    /** Gives each link this bandwidth in each direction, for the rest of the run. */
    public void limitBandwidth(long bytesPerSecond) {
        this.bytesPerSecond = bytesPerSecond;
    }

    /** Returns when the last of the late duplicates so far arrives; 0 if there was none. */
    public long lastLateCopyNanos() {
        return lastLateCopyNanos;
    }

    /** Returns the size of all messages that have left their senders. */
    public long sentBytes() {
        return sentBytes;
    }

    /** Returns the size of the messages that wait at this node for a slow link. */
    public long queuedBytes(NodeId node) {
        return slowLinksOf(node).values().stream()
                .mapToLong(SlowLink::queuedBytes)
                .sum();
    }

    /** Sets the cluster version by which the node's present process encodes its messages. */
    public void setClusterVersion(NodeId node, ClusterVersion version) {
        versions.put(node, version);
    }

    private ClusterVersion versionOf(NodeId node) {
        return versions.getOrDefault(node, ClusterVersion.V0_9);
    }

    /** Drops the messages that a process has queued. */
    public void processEnded(NodeId node) {
        versions.remove(node);
        slowLinksOf(node).values().forEach(SlowLink::senderEnded);
    }

    private SortedMap<String, SlowLink> slowLinksOf(NodeId node) {
        return slowLinks.computeIfAbsent(node, first -> new TreeMap<>());
    }

    /** Drops all messages that are on their way from or to this node, as TCP does when another process takes over. */
    public void resetConnections(NodeId node) {
        resetNanos.put(node, timeline.nowNanos());
    }

    public NetworkConditions conditions() {
        return conditions;
    }

    public void conditions(NetworkConditions now) {
        conditions = now;
    }

    public void hold(Stragglers chosen) {
        stragglers = chosen;
    }

    public boolean holdsMessages() {
        return stragglers != null && !stragglers.isOver(timeline.nowNanos());
    }

    /** Whether every message arrives before a node stops waiting for a healthy peer, unless its link is cut. */
    public boolean isReliable() {
        return conditions.isReliable() && !holdsMessages();
    }

    public void split(Cut split) {
        splits.add(split);
    }

    public void reconnect(Cut split) {
        splits.remove(split);
        List<StalledMessage> released = stalledMessages.stream()
                .filter(each -> each.split().equals(split))
                .toList();
        stalledMessages.removeAll(released);
        released.forEach(each -> each.arrival().run());
    }

    public List<Cut> splits() {
        return splits;
    }

    /** Whether messages of any size pass this way. */
    public boolean isConnected(NodeId from, NodeId to) {
        return carries(from, to, Integer.MAX_VALUE);
    }

    private boolean carries(NodeId from, NodeId to, int sizeBytes) {
        for (Cut split : splits) {
            if (split.blocks(from, to) && !split.spares(sizeBytes)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Sends a message to a node whose id the sender knows.
     *
     * @param address where the sender believes the node to be; the message is undeliverable if the node is elsewhere
     * @param deadlineNanos on the timeline
     */
    public void send(NodeId from, NodeId to, String address, Message message, long deadlineNanos) {
        if (bytesPerSecond == 0) {
            depart(from, to, address, message);
            return;
        }
        slowLinksOf(from)
                .computeIfAbsent(
                        address,
                        first -> new SlowLink(
                                timeline,
                                bytesPerSecond,
                                host(from),
                                () -> versionOf(from),
                                to,
                                whole -> depart(from, to, address, whole)))
                .send(message, deadlineNanos);
    }

    private void depart(NodeId from, NodeId to, String address, Message message) {
        Bytes bytes = VersionedCodec.encode(message, versionOf(from));
        sentBytes += bytes.size();
        trace.note(
                timeline.nowNanos(),
                Arrays.hashCode(bytes.array()) * 31L + from.hashCode() * 17L + to.hashCode(),
                () -> from + " -> " + to + " " + message);
        if (random.chance(conditions.dropShare())
                || silentCoordinators.loses(from, message)
                || losesMessages.test(to, message)
                || (message instanceof Message.ReplicaPut && losesVersions.test(from, to))) {
            observer.sent(from, to, message, Observer.LOST);
            return;
        }
        Packet packet = new Packet(bytes, timeline.nowNanos());
        Link link = links.computeIfAbsent(from, f -> new TreeMap<>())
                .computeIfAbsent(to, t -> new Link(random.between(50 * Timeline.MICRO, Timeline.MILLI)));
        lateForwards.pass(message, () -> {
            long holdNanos = stragglers == null ? 0 : stragglers.holdNanos(message, timeline.nowNanos());
            if (holdNanos > 0) {
                trace.note(timeline.nowNanos(), "*** held for " + holdNanos / Timeline.MILLI + " ms");
            }
            long nanos = transmit(link, from, to, address, packet, holdNanos)
                    - packet.sentNanos
                    - distanceNanos.applyAsLong(from, to);
            boolean isTimely = nanos <= conditions.timelyHopMillis() * Timeline.MILLI;
            observer.sent(from, to, message, isTimely ? 0 : nanos / Timeline.MILLI);
        });
        if (random.chance(conditions.duplicateShare())) {
            transmit(link, from, to, address, packet, 0);
        }
    }

    /** Sends a message to the node that listens at this address, if there is one. */
    public void contact(NodeId from, String address, Message message) {
        for (NodeId to : hosts.keySet()) {
            if (!to.equals(from) && host(to).isUp() && host(to).address().equals(address)) {
                depart(from, to, address, message);
            }
        }
    }

    /** Returns the time of arrival. */
    private long transmit(Link link, NodeId from, NodeId to, String address, Packet packet, long holdNanos) {
        long nanos = link.baseNanos + random.exponential(link.baseNanos / 4) + distanceNanos.applyAsLong(from, to);
        if (random.chance(conditions.delayShare())) {
            nanos += random.exponential(conditions.meanDelayNanos());
        }
        if (conditions.highLatency()) {
            nanos += random.between(NetworkConditions.MIN_HIGH_LATENCY_NANOS, NetworkConditions.MAX_HIGH_LATENCY_NANOS);
        }
        long arrival = timeline.nowNanos() + nanos;
        if (!conditions.reorders()) {
            arrival = Math.max(arrival, link.lastArrivalNanos);
            link.lastArrivalNanos = arrival;
        }
        arrival += holdNanos;
        boolean notifiesSender = random.chance(conditions.failureNoticeShare());
        // A network partition drops packets silently, so senders rarely hear of it.
        boolean notifiesOfSplit = notifiesSender && random.chance(SPLIT_NOTICE_SHARE);
        timeline.at(arrival, () -> arrive(from, to, address, packet, notifiesSender, notifiesOfSplit));
        return arrival;
    }

    private void arrive(
            NodeId from, NodeId to, String address, Packet packet, boolean notifiesSender, boolean notifiesOfSplit) {
        if (packet.sentNanos < Math.max(resetNanos.getOrDefault(from, 0L), resetNanos.getOrDefault(to, 0L))) {
            return;
        }
        Message message = VersionedCodec.decode(packet.bytes);
        if (!carries(from, to, packet.bytes.size())) {
            Cut stall = findStall(from, to);
            if (stall != null) {
                stalledMessages.add(new StalledMessage(
                        stall, () -> arrive(from, to, address, packet, notifiesSender, notifiesOfSplit)));
            } else if (notifiesOfSplit) {
                undelivered(from, to, packet, message);
            }
        } else if (silentCoordinators.refuses(to, message)) {
            observer.sent(from, to, message, Observer.LOST);
            undelivered(from, to, packet, message);
        } else if (host(to).isUp() && host(to).address().equals(address)) {
            if (!packet.isReturned) {
                packet.isDelivered = true;
                host(to).receive(from, message);
                copyLate(from, to, address, packet);
            }
        } else if (notifiesSender) {
            undelivered(from, to, packet, message);
        }
    }

    private @Nullable Cut findStall(NodeId from, NodeId to) {
        return splits.stream()
                .filter(split ->
                        split instanceof NetworkPartition partition && partition.stalled() && split.blocks(from, to))
                .findFirst()
                .orElse(null);
    }

    /**
     * Sends a late duplicate of a delivered message. An undelivered one gets none, because its sender may have been
     * told that it failed.
     */
    private void copyLate(NodeId from, NodeId to, String address, Packet packet) {
        if (conditions.lateCopyShare() > 0 && lateCopyRandom.chance(conditions.lateCopyShare())) {
            long nanos = lateCopyRandom.between(MIN_LATE_COPY_NANOS, MAX_LATE_COPY_NANOS);
            lastLateCopyNanos = Math.max(lastLateCopyNanos, timeline.nowNanos() + nanos);
            timeline.after(nanos, () -> arrive(from, to, address, packet, false, false));
        }
    }

    private void undelivered(NodeId from, NodeId to, Packet packet, Message message) {
        if (host(from).isUp() && !packet.isDelivered) {
            packet.isReturned = true;
            host(from).undeliverable(to, message);
        }
    }

    private Host host(NodeId id) {
        Host host = hosts.get(id);
        if (host == null) {
            throw new IllegalStateException("a message for the unknown node " + id);
        }
        return host;
    }
}

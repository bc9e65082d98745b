package dev.gramme.protocol.membership;

import dev.gramme.model.ring.NodeId;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * This node's part as a proxy in SWIM's failure detection (Das et al. 2002, 3.1). A member whose ping goes unanswered
 * asks a few others to ping the same target, in case only its own link is bad. This class sends such a ping, and passes
 * the target's ack on to the requester.
 *
 * <p>If no ack comes in time, the requester gets a <em>nack</em>, which shows that its own connection to this node
 * works. Nacks belong to Lifeguard, an extension of SWIM that can be switched off.
 */
final class RelayedPings {
    /** Beyond this number, requests of other nodes are ignored. */
    private static final int MAX_RELAYS = 1_024;

    /**
     * A ping that this node has sent for another one, and that is not answered yet.
     *
     * @param requestersSequence the sequence number of the requester's own probe
     * @param nackNanos when the requester is told that there was no answer
     */
    private record Relay(NodeId requester, long requestersSequence, long nackNanos) {}

    private final Timings timings;
    private final GossipSender sender;
    private final LongSupplier sequence;

    /** By the sequence number of this node's ping, which the ack repeats. */
    private final SortedMap<Long, Relay> relays = new TreeMap<>();

    /** @param sequence numbers the pings. It is shared with this node's own probes, because the acks look the same */
    RelayedPings(Timings timings, GossipSender sender, LongSupplier sequence) {
        this.timings = timings;
        this.sender = sender;
        this.sequence = sequence;
    }

    /** Pings {@code target} for a member that does not reach it. */
    void ping(NodeId requester, long requestersSequence, NodeId target, long nowNanos) {
        if (relays.size() < MAX_RELAYS) {
            // The nack must arrive before the requester's own probe ends.
            long timeout = Timings.nanos(timings.probeMillis() - timings.directMillis()) / 2;
            long number = sequence.getAsLong();
            relays.put(number, new Relay(requester, requestersSequence, nowNanos + timeout));
            sender.ping(target, number);
        }
    }

    /** Returns whether the answer was to a relayed ping. */
    boolean acked(long number) {
        Relay relay = relays.remove(number);
        if (relay != null) {
            sender.ack(relay.requester(), relay.requestersSequence());
        }
        return relay != null;
    }

    /** Returns whether the message was a relayed ping. */
    boolean undeliverable(long number) {
        Relay relay = relays.remove(number);
        if (relay != null) {
            nack(relay);
        }
        return relay != null;
    }

    long dueNanos() {
        return relays.values().stream().mapToLong(Relay::nackNanos).min().orElse(Long.MAX_VALUE);
    }

    void tick(long nowNanos) {
        relays.values().stream().filter(relay -> nowNanos >= relay.nackNanos).forEach(this::nack);
        relays.values().removeIf(relay -> nowNanos >= relay.nackNanos);
    }

    private void nack(Relay relay) {
        if (timings.lifeguard()) {
            sender.nack(relay.requester(), relay.requestersSequence());
        }
    }

    void extendDeadlines(long nanos) {
        relays.replaceAll((number, old) -> new Relay(old.requester, old.requestersSequence, old.nackNanos + nanos));
    }
}

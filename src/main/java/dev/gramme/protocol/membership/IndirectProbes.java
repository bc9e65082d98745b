package dev.gramme.protocol.membership;

import dev.gramme.model.ring.NodeId;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Pings that this node sends for other nodes and that are not answered yet, by the sequence number of the ping. */
final class IndirectProbes {
    /** Beyond this number, requests of other nodes are ignored. */
    private static final int MAX_RELAYS = 1_024;

    /**
     * @param requestersSequence the sequence number of the requester's own probe
     * @param nackNanos when the requester is told that there was no answer
     */
    record Relay(NodeId requester, long requestersSequence, long nackNanos) {
        private Relay delayedBy(long nanos) {
            return new Relay(requester, requestersSequence, nackNanos + nanos);
        }
    }

    private final SortedMap<Long, Relay> byNumber = new TreeMap<>();

    boolean hasRoom() {
        return byNumber.size() < MAX_RELAYS;
    }

    void add(long number, Relay relay) {
        byNumber.put(number, relay);
    }

    /** Removes a ping and returns its requester; null if the ping is unknown. */
    @Nullable
    Relay remove(long number) {
        return byNumber.remove(number);
    }

    /** When {@link #removeLate} is due next. */
    long dueNanos() {
        return byNumber.values().stream().mapToLong(Relay::nackNanos).min().orElse(Long.MAX_VALUE);
    }

    /** Removes the pings that were not answered in time, and returns their requesters. */
    List<Relay> removeLate(long nowNanos) {
        List<Relay> late = byNumber.values().stream()
                .filter(relay -> nowNanos >= relay.nackNanos())
                .toList();
        byNumber.values().removeAll(late);
        return late;
    }

    /** Extends all deadlines, because this node was paused. */
    void extendDeadlines(long nanos) {
        byNumber.replaceAll((number, relay) -> relay.delayedBy(nanos));
    }
}

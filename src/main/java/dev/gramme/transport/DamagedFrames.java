package dev.gramme.transport;

import dev.gramme.model.ring.NodeId;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Counts the frames that have arrived damaged, by sender. Only a node with the cluster key can be a sender, so their
 * number is limited. Thread-safe.
 */
public final class DamagedFrames {
    /** Begins the reason with which such a frame is refused. The sender recognises this text. */
    static final String REASON = "a frame that was damaged in transit";

    /** A sender is forgotten after this long without damage, which leaves an operator time to arrive. */
    static final long KEPT_NANOS = TimeUnit.HOURS.toNanos(1);

    /** @param secondsAgo when the latest one arrived */
    @RegisterForReflection
    public record Count(long frames, long secondsAgo) {}

    private record Series(long frames, long latestNanos) {}

    private final Map<NodeId, Series> bySender = new HashMap<>();

    synchronized void add(NodeId sender, long nowNanos) {
        forget(nowNanos);
        bySender.merge(sender, new Series(1, nowNanos), (before, one) -> new Series(before.frames + 1, nowNanos));
    }

    /** By the sender's name, the damaged frames of those that have had one in the last hour. */
    public synchronized Map<String, Count> recent(long nowNanos) {
        forget(nowNanos);
        Map<String, Count> counts = new TreeMap<>();
        bySender.forEach((sender, series) -> counts.put(
                sender.name(),
                new Count(series.frames, TimeUnit.NANOSECONDS.toSeconds(nowNanos - series.latestNanos))));
        return counts;
    }

    private void forget(long nowNanos) {
        bySender.values().removeIf(series -> nowNanos - series.latestNanos > KEPT_NANOS);
    }
}

package dev.gramme.sim.history;

import dev.gramme.model.ring.NodeId;
import java.util.SortedMap;
import java.util.TreeMap;

/** Which nodes have run a released version, with which message format, and until when. */
public final class OlderMembers {
    private final SortedMap<NodeId, Integer> formats = new TreeMap<>();
    private final SortedMap<NodeId, Long> upgradedNanos = new TreeMap<>();
    private boolean areUnknown;

    public void record(NodeId node, int format) {
        formats.put(node, format);
    }

    /** Records that any node may have run any version at any time. */
    public void recordUnknown() {
        areUnknown = true;
    }

    /** Records that the node has stopped for its upgrade. */
    public void recordUpgraded(NodeId node, long nowNanos) {
        upgradedNanos.put(node, nowNanos);
    }

    /** Whether the node did not understand this format yet at that time. */
    public boolean lacked(NodeId node, int format, long nanos) {
        return areUnknown
                || (formats.getOrDefault(node, format) < format
                        && nanos <= upgradedNanos.getOrDefault(node, Long.MAX_VALUE));
    }

    public boolean anyLacked(int format, long nanos) {
        return areUnknown || formats.keySet().stream().anyMatch(node -> lacked(node, format, nanos));
    }
}

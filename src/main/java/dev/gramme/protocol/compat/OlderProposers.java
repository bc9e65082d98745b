package dev.gramme.protocol.compat;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.RetryWindow;
import dev.gramme.protocol.codec.Formats;

/**
 * Proposers before {@link Formats#DATED_STRONG_WRITES} count a strong write's age from its arrival. So they must get it
 * while it is fresh, or its key may have forgotten an earlier copy.
 */
public final class OlderProposers {
    private OlderProposers() {}

    /** Returns until when a strong write that began at {@code beganNanos} may be sent to this proposer. */
    public static long lastSendNanos(NodeId proposer, long beganNanos, ClusterView view, RetryWindow window) {
        return view.understands(proposer, Formats.DATED_STRONG_WRITES)
                ? Long.MAX_VALUE
                : beganNanos + window.freshMillis() * 1_000_000L;
    }
}

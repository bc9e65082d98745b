package dev.gramme.protocol.compat;

import dev.gramme.model.request.PutCommand;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.RetryWindow;
import dev.gramme.protocol.codec.Formats;

/**
 * The timing of strong writes that are forwarded to or from an older version. A proposer before
 * {@link Formats#DATED_STRONG_WRITES} counts a write's age from its arrival, so it can't tell that a resent write is
 * late. The key may have forgotten the first attempt by then, and the write would be applied twice. So such a proposer
 * is sent a write only while it is fresh.
 */
public final class OlderProposers {
    private OlderProposers() {}

    /** Returns until when a strong write that began at {@code beganNanos} may be sent to this proposer. */
    public static long lastSendNanos(NodeId proposer, long beganNanos, ClusterView view, RetryWindow window) {
        return view.understands(proposer, Formats.DATED_STRONG_WRITES)
                ? Long.MAX_VALUE
                : beganNanos + window.freshMillis() * 1_000_000L;
    }

    /**
     * Returns the date of a forwarded strong write. An older sender dates it by its hybrid clock, which may run ahead,
     * and before {@link Formats#CLOCKS} by a clock that nobody has checked. A proposer takes a date that is far from
     * its own time, in either direction, for that of a late retry, and may refuse the write. So a date in the future,
     * or from an unchecked clock, gives way to the time of arrival.
     */
    public static long dateMillis(PutCommand command, NodeId sender, ClusterView view, long arrivalMillis) {
        if (view.understands(sender, Formats.DATED_STRONG_WRITES)) {
            return command.dateMillis();
        }
        return view.understands(sender, Formats.CLOCKS) ? Math.min(command.dateMillis(), arrivalMillis) : arrivalMillis;
    }
}

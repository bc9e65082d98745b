package dev.gramme.protocol.readiness;

import dev.gramme.model.ring.Liveness;
import dev.gramme.protocol.controlplane.admin.ClusterSnapshot.MemberState;
import dev.gramme.protocol.message.cluster.MemberDescriptor.ServingState;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Tells from one sample per second whether another member works with this node, runs apart from it, or is silent. */
final class MemberContact {
    /** Longer than a member that starts needs to be admitted, and than the last messages of a dead one travel. */
    static final long APART_NANOS = TimeUnit.SECONDS.toNanos(8);

    /** A frozen process keeps its connections open for a while, and the age of the unanswered ping grows. */
    private static final long MAX_ROUND_TRIP_NANOS = TimeUnit.SECONDS.toNanos(2);

    enum State {
        WORKING,
        /** It runs, but this node's requests can't use it. */
        APART,
        /** It is dead, cut off or stopping, or has not run apart for long enough to tell. */
        SILENT
    }

    /** The first and the latest of an unbroken series of signs of life. */
    private record Signs(long firstNanos, long latestNanos) {}

    private LinkState before = LinkState.NONE;
    private @Nullable Signs signs;

    /** The number of the connection that was open when the member announced its stop; null if it has announced none. */
    private @Nullable Long stoppingConnection;

    /**
     * @param isRefused whether the member and this node refuse each other, which takes a running process
     * @param maxGapNanos the longest time between two signs of life from a running member
     */
    State sample(MemberState member, LinkState link, boolean isRefused, long maxGapNanos, long nowNanos) {
        boolean isAlive = !isStopping(member, link) && showsLife(link);
        before = link;
        if (isRefused || link.isObstructed()) {
            return State.APART;
        }
        if (member.liveness() == Liveness.State.UP && link.isConnected()) {
            signs = null;
            return State.WORKING;
        }
        if (signs != null && nowNanos - signs.latestNanos > maxGapNanos) {
            signs = null;
        }
        if (isAlive) {
            signs = new Signs(signs == null ? nowNanos : signs.firstNanos, nowNanos);
        }
        return signs != null && signs.latestNanos - signs.firstNanos >= APART_NANOS ? State.APART : State.SILENT;
    }

    private boolean showsLife(LinkState link) {
        boolean hasAnsweredPing = link.isConnected()
                && link.roundTripNanos() != before.roundTripNanos()
                && link.roundTripNanos() < MAX_ROUND_TRIP_NANOS;
        return hasAnsweredPing || link.receivedBatches() > before.receivedBatches();
    }

    /**
     * A member that drains runs, but serves nobody. Behind a firewall, this node never hears that it is back, so the
     * announcement holds only as long as the connection does.
     */
    private boolean isStopping(MemberState member, LinkState link) {
        if (member.servingState() != ServingState.LEAVING_FOR_RESTART) {
            stoppingConnection = null;
            return false;
        }
        if (stoppingConnection == null) {
            stoppingConnection = link.connections();
        }
        return link.isConnected() && link.connections() == stoppingConnection;
    }
}

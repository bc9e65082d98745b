package dev.gramme.protocol.controlplane;

import java.util.OptionalLong;

/** How a node goes on with the actor that it had before a clean shutdown. The package {@code rollback} decides it. */
public enum ActorReuse {
    /** A witness has kept running since then, and would know of any later use of the actor. */
    RESUME,
    /** The node has no other members. It skips every counter that a forgotten boot could have used. */
    SKIP_AHEAD,
    /** Each witness has forgotten this node, or has restarted and may have gone back together with this disk. */
    RENEW;

    /**
     * Returns how many counters the actor skips, or nothing if it must be replaced. It skips one for each microsecond
     * since the shutdown, which is enough because no node creates a million dots per second.
     *
     * @param stoppedMicros from the shutdown to this start; negative if the clock has gone back
     */
    public OptionalLong skippedCounters(long stoppedMicros) {
        return switch (this) {
            case RESUME -> OptionalLong.of(0);
            case SKIP_AHEAD -> stoppedMicros > 0 ? OptionalLong.of(stoppedMicros) : OptionalLong.empty();
            case RENEW -> OptionalLong.empty();
        };
    }
}

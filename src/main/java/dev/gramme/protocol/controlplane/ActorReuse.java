package dev.gramme.protocol.controlplane;

import java.util.OptionalLong;

/**
 * How a node goes on with the actor that it had before a clean shutdown. The package {@code rollback} decides it. If
 * the disk was restored from a snapshot, a forgotten boot may have gone on with that actor. Its counters would then be
 * used twice, and other replicas would drop the new writes as already seen.
 */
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
     * @param stoppedMicros from the shutdown to this start; negative if the clock has gone back. Nothing then shows how
     *     long a forgotten boot could have run, so the actor is replaced
     */
    public OptionalLong skippedCounters(long stoppedMicros) {
        return switch (this) {
            case RESUME -> OptionalLong.of(0);
            case SKIP_AHEAD -> stoppedMicros > 0 ? OptionalLong.of(stoppedMicros) : OptionalLong.empty();
            case RENEW -> OptionalLong.empty();
        };
    }
}

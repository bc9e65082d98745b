package dev.gramme.runtime.vitals;

import io.quarkus.runtime.annotations.RegisterForReflection;
import java.util.List;
import java.util.Map;

/**
 * What a node knows about its own start, and about those of its peers.
 *
 * @param followsCrash whether it found its data directory without the mark of a clean shutdown
 * @param ofPeers by peer, how many seconds ago each restart of the last {@link #KEPT_SECONDS} was
 */
@RegisterForReflection
public record Restarts(long uptimeSeconds, boolean followsCrash, Map<String, List<Long>> ofPeers) {
    /** Long enough for somebody who was paged to arrive. */
    public static final int KEPT_SECONDS = 30 * 60;
}

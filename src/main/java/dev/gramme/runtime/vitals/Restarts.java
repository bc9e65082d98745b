package dev.gramme.runtime.vitals;

import io.quarkus.runtime.annotations.RegisterForReflection;
import java.util.List;
import java.util.Map;

/**
 * The start of a node, and the restarts of its peers that it has witnessed.
 *
 * @param followsCrash whether it found its data directory without the clean shutdown marker
 * @param ofPeers by peer, how many seconds ago each restart of the last {@link #KEPT_SECONDS} was
 */
@RegisterForReflection
public record Restarts(long uptimeSeconds, boolean followsCrash, Map<String, List<Long>> ofPeers) {
    /** Long enough for somebody who was paged to arrive. */
    public static final int KEPT_SECONDS = 30 * 60;
}

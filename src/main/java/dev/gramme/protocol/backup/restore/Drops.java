package dev.gramme.protocol.backup.restore;

import dev.gramme.model.version.PurgeFence;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The last drop of each bucket, as a backup or a cluster knows it. A restore leaves out the buckets that were dropped
 * after its backup began. Their values have no tombstones that would keep them from coming back.
 *
 * @param beganMillis by bucket, when its last drop began
 * @param inProgress the buckets whose drops are not done
 * @param atMillis when these were the last drops
 */
public record Drops(Map<String, Long> beganMillis, Set<String> inProgress, long atMillis) {
    public static final Drops NONE = new Drops(Map.of(), Set.of(), 0);

    /**
     * Returns why a bucket of this backup is not restored under its own name; empty if it is.
     *
     * @param returnsDeleted whether the operator wants deleted values back
     */
    Optional<String> obstacle(String bucket, Drops ofCluster, boolean returnsDeleted) {
        if (inProgress.contains(bucket)) {
            return Optional.of("it was being dropped during the backup. To get its values back, use an earlier one");
        }
        if (ofCluster.inProgress.contains(bucket)) {
            return Optional.of("it is being dropped. To get its values back, wait for that, and add --return-deleted");
        }
        // A backup of another cluster knows none of this cluster's drops, so the clocks rule out the old ones.
        long knownMillis = Math.max(beganMillis.getOrDefault(bucket, 0L), atMillis - PurgeFence.CLOCK_MARGIN_MILLIS);
        return !returnsDeleted && ofCluster.beganMillis.get(bucket) instanceof Long dropped && dropped > knownMillis
                ? Optional.of("it was dropped after the backup. To get its values back, add --return-deleted")
                : Optional.empty();
    }
}

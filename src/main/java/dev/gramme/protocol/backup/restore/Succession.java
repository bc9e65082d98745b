package dev.gramme.protocol.backup.restore;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * How the cluster of a backup relates to another one that has written to the same location. A restore may pass over
 * the other cluster only if it was {@link #REPLACED}.
 */
public enum Succession {
    /** The chosen backup's cluster was restored from the other one, and has taken its place. */
    REPLACED,
    /** The new cluster may lack the other one's data. */
    NOT_RESTORED,
    /** Both have run at the same time, as production and a drill do. Only the operator knows which is which. */
    CONCURRENT;

    /**
     * The restores of the other cluster's backups that a backup remembers.
     *
     * @param began when the first one began
     * @param includesLast whether one is known to have brought back all of the other cluster's last backup
     */
    public record Restores(Instant began, boolean includesLast) {}

    /**
     * @param other the other cluster's last backup before the chosen one
     * @param known further backups of any cluster, in any order
     * @param restores null if none had brought everything back when the chosen backup began
     */
    public static Succession of(
            Retention.Backup chosen,
            Retention.Backup other,
            List<Retention.Backup> known,
            @Nullable Restores restores) {
        // The chosen cluster has a backup before the other's, or the other has one after the chosen backup. So their
        // backups alternate, and neither has simply followed the other.
        boolean alternate = known.stream()
                .anyMatch(each -> (isOfSameCluster(each, chosen) && isBefore(each, other))
                        || (isOfSameCluster(each, other) && isBefore(chosen, each)));
        if (alternate) {
            return CONCURRENT;
        }
        if (restores == null) {
            return NOT_RESTORED;
        }
        // If the other cluster made a backup after the restore began, it was still running, and may have later data.
        // That is harmless only if this very backup was restored too.
        return restores.includesLast || other.ended().toEpochMilli() <= restores.began.toEpochMilli()
                ? REPLACED
                : CONCURRENT;
    }

    private static boolean isOfSameCluster(Retention.Backup one, Retention.Backup other) {
        return Objects.equals(one.clusterId(), other.clusterId());
    }

    /** Compares the names, because those of later backups are higher even if a clock has gone back. */
    private static boolean isBefore(Retention.Backup one, Retention.Backup other) {
        return one.name().compareTo(other.name()) < 0;
    }
}

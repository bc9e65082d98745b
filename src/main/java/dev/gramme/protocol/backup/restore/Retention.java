package dev.gramme.protocol.backup.restore;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Decides which old backups may be removed from a backup location. A backup goes only if a later one is at least as
 * good, so that a series of flawed backups never displaces the last good one.
 */
public final class Retention {
    /**
     * @param scope the cluster, or one of its nodes
     * @param isComplete whether nothing is known to be missing from it
     * @param isOfAllMembers whether every member contributed
     * @param isConsistent whether it holds every transaction either whole or not at all
     * @param isEmpty whether it has no states, which may mean that the cluster has lost everything
     */
    public record Backup(
            String name,
            Instant ended,
            String scope,
            boolean isComplete,
            boolean isOfAllMembers,
            boolean isConsistent,
            boolean isEmpty) {
        /**
         * Whether this backup is complete, covers the other's scope, and is not worse: if the other is of all members,
         * consistent or not empty, so is this one.
         */
        boolean isAsGoodAs(Backup other) {
            return (scope.equals(other.scope) || isOfAllMembers)
                    && isComplete
                    && (isOfAllMembers || !other.isOfAllMembers)
                    && (isConsistent || !other.isConsistent)
                    && (!isEmpty || other.isEmpty);
        }
    }

    private Retention() {}

    /**
     * Returns the names of the backups that ended before the cutoff, are not being read, and have a successor that is
     * at least as good. So the last complete backup stays, and so do the last consistent one and the last of all
     * members.
     *
     * @param all the oldest first
     */
    public static List<String> expired(List<Backup> all, Instant cutoff, Set<String> beingRead) {
        List<String> expired = new ArrayList<>();
        for (int i = 0; i < all.size(); i++) {
            Backup backup = all.get(i);
            if (backup.ended.isBefore(cutoff)
                    && !beingRead.contains(backup.name)
                    && all.subList(i + 1, all.size()).stream().anyMatch(later -> later.isAsGoodAs(backup))) {
                expired.add(backup.name);
            }
        }
        return expired;
    }
}

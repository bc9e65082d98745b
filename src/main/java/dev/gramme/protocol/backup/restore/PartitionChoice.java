package dev.gramme.protocol.backup.restore;

import java.util.List;

/**
 * Decides which partitions of a backup are restored.
 *
 * <p>When all owners of a partition have lost data, it purges no tombstones, so its last backup stays restorable. The
 * other partitions go on purging, and the same backup becomes too old for them. They have all their data, and restoring
 * them would only undo their deletes, so only the lost partitions are restored then.
 */
public sealed interface PartitionChoice {
    record All() implements PartitionChoice {}

    record OnlyLost(List<Integer> partitions) implements PartitionChoice {}

    /** Nothing is restored, because deleted values could return to these partitions. */
    record Outdated(List<Integer> partitions) implements PartitionChoice {}

    /**
     * @param outdated the partitions that have purged tombstones which the backup may lack
     * @param lost those of which all owners have lost data
     * @param wantsOnlyLost whether to leave the others alone even if the backup is recent enough for them
     */
    static PartitionChoice of(List<Integer> outdated, List<Integer> lost, boolean wantsOnlyLost) {
        if (!wantsOnlyLost && (outdated.isEmpty() || lost.isEmpty())) {
            return outdated.isEmpty() ? new All() : new Outdated(outdated);
        }
        // Either the operator wants only the lost partitions, or the backup is too old for some while others are lost.
        // Then only the lost ones must be restorable.
        List<Integer> refused = lost.stream().filter(outdated::contains).toList();
        return refused.isEmpty() ? new OnlyLost(lost) : new Outdated(refused);
    }

    default boolean includes(int partition) {
        return switch (this) {
            case All all -> true;
            case OnlyLost lost -> lost.partitions.contains(partition);
            case Outdated outdated -> false;
        };
    }
}

package dev.gramme.protocol.backup.restore;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which old backups may be removed from a location. A backup goes only if a later one is at least as good, so
 * that a series of flawed backups never displaces the last good one.
 *
 * @param age how long backups stay
 * @param minimum how many good backups stay, however old they are
 * @param acceptsLoss whether those that would be {@linkplain Spared spared} expire like all others
 */
public record Retention(Duration age, int minimum, boolean acceptsLoss) {
    /**
     * Most values may have vanished by mistake, and somebody needs time to notice. But they may also have been deleted
     * on purpose, and then they must leave the backups too.
     */
    public static final Duration GRACE_AFTER_COLLAPSE = Duration.ofDays(7);

    /** With fewer keys, only the loss of all of them is a collapse. */
    private static final int LEAST_KEYS_TO_HALVE = 10;

    /**
     * @param states the number of all keys, including deleted and internal ones
     * @param values the number of clients' keys with a value; null in backups of older versions
     */
    public record Size(long states, @Nullable Long values) {
        /** Returns the number to compare with that of the other backup: values only if both have counted them. */
        public long comparedWith(Size other) {
            return values == null || other.values == null ? states : values;
        }

        public boolean hasCollapsedTo(Size later) {
            long before = comparedWith(later);
            long after = later.comparedWith(this);
            return 2 * after < before && (after == 0 || before >= LEAST_KEYS_TO_HALVE);
        }
    }

    /**
     * @param clusterId null if the cluster had none yet
     * @param ended by the cluster's clock
     * @param endedLocally by the clock of the machine that made the backup
     * @param scope the cluster, or one of its nodes
     * @param isGood whether nothing of it is known to be missing or damaged
     * @param isOfAllMembers whether every member contributed
     * @param isConsistent whether it holds every transaction either whole or not at all
     */
    public record Backup(
            String name,
            @Nullable String clusterId,
            Instant ended,
            Instant endedLocally,
            String scope,
            boolean isGood,
            boolean isOfAllMembers,
            boolean isConsistent,
            Size size) {
        /** A cluster gets an id when it is upgraded, but never loses it. */
        public boolean isOfOtherClusterThan(Backup later) {
            return clusterId != null && !clusterId.equals(later.clusterId);
        }

        /** Whether this successor of the other backup promises all that it does. */
        private boolean isAsGoodAs(Backup other) {
            return (isOfAllMembers || !other.isOfAllMembers) && (isConsistent || !other.isConsistent);
        }
    }

    /** Why a backup may have data that was lost, and so stays longer than others. */
    public enum Spared {
        /** It is from before, or just after, most values vanished. It stays for {@link #GRACE_AFTER_COLLAPSE} more. */
        COLLAPSE,
        /** No delete leads to another cluster, so it stays until an operator accepts the loss. */
        OTHER_CLUSTER
    }

    /** @param spared the backups that are old enough, but stay */
    public record Decision(List<String> expired, SortedMap<String, Spared> spared) {}

    /**
     * A backup expires if both clocks find it too old, enough good ones follow it, and one of these is at least as
     * good. So the last consistent backup stays, and so does the last of all members.
     *
     * @param all the oldest first. The last has just been made, and tells the time
     */
    public Decision judge(List<Backup> all, Set<String> beingRead) {
        List<String> expired = new ArrayList<>();
        SortedMap<String, Spared> spared = new TreeMap<>();
        Backup newest = all.getLast();
        Map<String, Spared> reasons = acceptsLoss ? Map.of() : reasonsToSpare(all);
        for (int i = 0; i < all.size(); i++) {
            Backup backup = all.get(i);
            if (!isOlderThan(age, backup, newest) || beingRead.contains(backup.name)) {
                continue;
            }
            List<Backup> successors = successors(all, i).toList();
            if (reasons.get(backup.name) instanceof Spared why
                    && (why == Spared.OTHER_CLUSTER || !isOlderThan(age.plus(GRACE_AFTER_COLLAPSE), backup, newest))) {
                spared.put(backup.name, why);
            } else if (successors.size() >= minimum
                    && successors.stream().anyMatch(later -> later.isAsGoodAs(backup))) {
                expired.add(backup.name);
            }
        }
        return new Decision(expired, spared);
    }

    /**
     * Returns the backups that are spared once they are old, by their names.
     *
     * @param all the oldest first
     */
    public static Map<String, Spared> reasonsToSpare(List<Backup> all) {
        Map<String, Spared> reasons = new TreeMap<>();
        Set<String> aroundCollapses = aroundCollapses(all);
        for (int i = 0; i < all.size(); i++) {
            Backup backup = all.get(i);
            if (!(successors(all, i).findFirst().orElse(null) instanceof Backup last)) {
                continue;
            }
            if (backup.isOfOtherClusterThan(all.getLast()) || backup.isOfOtherClusterThan(last)) {
                reasons.put(backup.name, Spared.OTHER_CLUSTER);
            } else if (backup.size.hasCollapsedTo(last.size) || aroundCollapses.contains(backup.name)) {
                reasons.put(backup.name, Spared.COLLAPSE);
            }
        }
        return reasons;
    }

    /** Returns the good backups after the one at this index that cover its partitions, the newest first. */
    private static Stream<Backup> successors(List<Backup> all, int index) {
        return all.subList(index + 1, all.size()).reversed().stream()
                .filter(later -> later.isGood && (later.scope.equals(all.get(index).scope) || later.isOfAllMembers));
    }

    /**
     * Returns the last backup before a sudden collapse in the number of values, and the first one after it. New keys
     * may later make up for the lost ones, so a comparison with the newest backup would miss the loss. The first of the
     * pair stays for its data, and the second so that later runs still see the collapse. A bucket that serves as a
     * queue collapses again and again, so a pair gives way to a later one of at least half its size.
     */
    private static Set<String> aroundCollapses(List<Backup> all) {
        List<Backup> good = all.stream()
                .filter(each -> each.isGood && each.scope.equals(all.getLast().scope))
                .toList();
        Set<String> names = new TreeSet<>();
        Size largestKept = new Size(/* states= */ 0, /* values= */ null);
        for (int i = good.size() - 1; i > 0; i--) {
            Backup before = good.get(i - 1);
            Backup after = good.get(i);
            if (!before.isOfOtherClusterThan(after)
                    && before.size.hasCollapsedTo(after.size)
                    && before.size.hasCollapsedTo(largestKept)) {
                names.addAll(List.of(before.name, after.name));
                largestKept = before.size;
            }
        }
        return names;
    }

    /** Both clocks must agree, so that a single one that jumps ahead can't expire every backup. */
    private static boolean isOlderThan(Duration age, Backup backup, Backup newest) {
        return backup.ended.plus(age).isBefore(newest.ended)
                && backup.endedLocally.plus(age).isBefore(newest.endedLocally);
    }
}

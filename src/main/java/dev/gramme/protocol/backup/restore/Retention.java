package dev.gramme.protocol.backup.restore;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides which old backups may be removed from a location. A backup goes only if a later one is at least as good, so
 * that a series of flawed backups never displaces the last good one.
 *
 * @param age how long backups stay
 * @param minimum how many good backups stay, however old they are
 * @param acceptsLoss whether backups from {@linkplain Backup#isBeforeLossIn before a loss} expire too
 */
public record Retention(Duration age, int minimum, boolean acceptsLoss) {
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

        /** Whether the later backup is of another cluster, or has less than half as many values. */
        public boolean isBeforeLossIn(Backup later) {
            return isOfOtherClusterThan(later) || size.hasCollapsedTo(later.size);
        }

        /** A backup of all members can stand in for one of any single node, but not the other way round. */
        private boolean isAsGoodAs(Backup other) {
            return (scope.equals(other.scope) || isOfAllMembers)
                    && isGood
                    && (isOfAllMembers || !other.isOfAllMembers)
                    && (isConsistent || !other.isConsistent);
        }
    }

    /** @param beforeLoss the backups that are old enough, but stay because they may have data that was lost */
    public record Decision(List<String> expired, List<String> beforeLoss) {}

    /**
     * A backup expires if both clocks find it too old, enough good ones follow it, and one of these is at least as
     * good. So the last consistent backup stays, and so does the last of all members.
     *
     * @param all the oldest first. The last has just been made, and tells the time
     */
    public Decision judge(List<Backup> all, Set<String> beingRead) {
        List<String> expired = new ArrayList<>();
        List<String> beforeLoss = new ArrayList<>();
        Backup newest = all.getLast();
        Set<String> aroundCollapses = aroundCollapses(all);
        for (int i = 0; i < all.size(); i++) {
            Backup backup = all.get(i);
            if (!isOld(backup, newest) || beingRead.contains(backup.name)) {
                continue;
            }
            List<Backup> successors = all.subList(i + 1, all.size()).stream()
                    .filter(later -> later.isGood && (later.scope.equals(backup.scope) || later.isOfAllMembers))
                    .toList();
            if (successors.isEmpty()) {
                continue;
            }
            if (!acceptsLoss
                    && (backup.isOfOtherClusterThan(newest)
                            || backup.isBeforeLossIn(successors.getLast())
                            || aroundCollapses.contains(backup.name))) {
                beforeLoss.add(backup.name);
            } else if (successors.size() >= minimum
                    && successors.stream().anyMatch(later -> later.isAsGoodAs(backup))) {
                expired.add(backup.name);
            }
        }
        return new Decision(expired, beforeLoss);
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
    private boolean isOld(Backup backup, Backup newest) {
        return backup.ended.plus(age).isBefore(newest.ended)
                && backup.endedLocally.plus(age).isBefore(newest.endedLocally);
    }
}

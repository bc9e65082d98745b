package dev.gramme.protocol.backup.restore;

import dev.gramme.model.version.PurgeFence;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/**
 * Chooses the members to which a restore sends its pages. Two things can rule a member out:
 *
 * <ul>
 *   <li>During a rolling upgrade, only the members with the newest restore features are used.
 *   <li>A member refuses a page whose fence is older than the member's purges
 *       ({@link dev.gramme.protocol.core.PurgeFences}). Purges of the cluster's internal keys are exempt, but a member
 *       that has joined or lost its disk does not know which earlier purges were internal. So it may refuse a page that
 *       the others accept.
 * </ul>
 *
 * <p>Immutable.
 */
public final class Receivers {
    /** Nodes that know this format of pages also agree on restored strong keys, and read restored states back. */
    private static final int FORMAT_WITH_READ_BACK = 4;

    /** Nodes that know this one also keep the writes that were made after all disks went back to snapshots. */
    private static final int FORMAT_WITH_REUSED_DOTS = 6;

    /** The members that have answered, by id. */
    private final Map<String, MemberStatus> members;

    private final Map<String, MemberStatus> newest;

    Receivers(MemberPoll poll) {
        this.members = new LinkedHashMap<>(poll.answers());
        this.newest = new LinkedHashMap<>(members);
        if (members.values().stream().anyMatch(member -> member.format() >= FORMAT_WITH_REUSED_DOTS)) {
            newest.values().removeIf(member -> member.format() < FORMAT_WITH_REUSED_DOTS);
        } else if (reportKeptKeys()) {
            newest.values().removeIf(member -> !member.reportsKeptKeys());
        } else if (canReadBack()) {
            newest.values().removeIf(member -> !readsBack(member));
        }
    }

    private static boolean readsBack(MemberStatus member) {
        return member.format() >= FORMAT_WITH_READ_BACK;
    }

    /** Whether any member can read restored keys back, to verify them. */
    public boolean canReadBack() {
        return members.values().stream().anyMatch(Receivers::readsBack);
    }

    /**
     * Whether any member can list the keys that kept the cluster's value instead of the backup's. Such a member also
     * restores the outcomes of transactions.
     */
    public boolean reportKeptKeys() {
        return members.values().stream().anyMatch(MemberStatus::reportsKeptKeys);
    }

    public boolean allRestoreAccessKeys() {
        return members.values().stream().allMatch(MemberStatus::restoresAccessKeys);
    }

    /** The number of members that know neither transactions nor the command that restores a strong key. */
    public long olderMembers() {
        return members.values().stream().filter(member -> !readsBack(member)).count();
    }

    /** Returns the ids of the members with the newest features. */
    public List<String> all() {
        return List.copyOf(newest.keySet());
    }

    /**
     * Returns those that accept a partition of a backup with this fence; empty if it is too old for all.
     *
     * @param partitions the number of partitions in the backup; this cluster may have another one
     */
    public List<String> accepting(PurgeFence fence, int partition, int partitions) {
        return newest.entrySet().stream()
                .filter(member ->
                        fence.isAtLeast(PurgeFence.of(minimumFence(member.getValue(), partition, partitions))))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns the highest minimum among this cluster's partitions that overlap a partition of the backup. */
    private long minimumFence(MemberStatus member, int partition, int partitions) {
        long here = member.partitions();
        long first = partition * here / partitions;
        long last = ((partition + 1) * here - 1) / partitions;
        return LongStream.rangeClosed(first, last)
                .map(same -> minimumFence(member, (int) same))
                .max()
                .orElse(0);
    }

    /**
     * Returns the oldest fence that the member accepts. Its restore fence counts only if its promised one is the
     * highest of all members. Otherwise the member may be running on an older disk and not know what was purged since,
     * so that highest fence is used.
     */
    private long minimumFence(MemberStatus member, int partition) {
        long promised = members.values().stream()
                .mapToLong(each -> each.promisedFences().getOrDefault(partition, 0L))
                .max()
                .orElse(0);
        return member.reportsKeptKeys() && member.promisedFences().getOrDefault(partition, 0L) == promised
                ? member.restoreFences().getOrDefault(partition, 0L)
                : promised;
    }
}

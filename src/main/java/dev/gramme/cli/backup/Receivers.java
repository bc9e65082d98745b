package dev.gramme.cli.backup;

import dev.gramme.api.backup.BackupOverview;
import dev.gramme.cli.RestClient;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;

/**
 * Chooses the members that take the pages of a restore: those of the newest version that accept the page's age. Members
 * differ in that, because one that has joined or lost its disk does not know which earlier purges were internal.
 * Thread-safe.
 */
final class Receivers {
    /** Nodes that know this format of pages also agree on restored strong keys, and read restored records back. */
    private static final int FORMAT_OF_CHECKS = 4;

    private final RestClient nodes;
    /** The members that have answered, by URL. */
    private final Map<String, BackupOverview> members = new LinkedHashMap<>();

    private final Map<String, BackupOverview> newest;
    private final Map<List<String>, RestClient> clients = new ConcurrentHashMap<>();

    /** @param answers the overviews of the members that have answered, by URL */
    Receivers(RestClient nodes, Map<String, BackupOverview> answers) {
        this.nodes = nodes;
        members.putAll(answers);
        this.newest = new LinkedHashMap<>(answers);
        newest.values()
                .removeIf(member -> reportKeptKeys() ? !member.keptKeys() : areChecking() && !isChecking(member));
    }

    private static boolean isChecking(BackupOverview member) {
        return member.format() >= FORMAT_OF_CHECKS;
    }

    /** Whether they can read restored records back. */
    boolean areChecking() {
        return members.values().stream().anyMatch(Receivers::isChecking);
    }

    /** Whether they report kept keys, and restore transaction records. */
    boolean reportKeptKeys() {
        return members.values().stream().anyMatch(BackupOverview::keptKeys);
    }

    /** The number of members that know neither transactions nor the command that restores a strong key. */
    long olderMembers() {
        return members.values().stream().filter(member -> !isChecking(member)).count();
    }

    RestClient all() {
        return client(List.copyOf(newest.keySet()));
    }

    /**
     * Returns those that accept a partition of a backup with this fence; empty if it is too old for all.
     *
     * @param partitions the number of partitions in the backup; this cluster may have another one
     */
    Optional<RestClient> accepting(long fence, int partition, int partitions) {
        List<String> urls = newest.entrySet().stream()
                .filter(member -> fence >= minimumFence(member.getValue(), partition, partitions))
                .map(Map.Entry::getKey)
                .toList();
        return urls.isEmpty() ? Optional.empty() : Optional.of(client(urls));
    }

    private long minimumFence(BackupOverview member, int partition, int partitions) {
        long here = member.partitions();
        long first = partition * here / partitions;
        long last = ((partition + 1) * here - 1) / partitions;
        return LongStream.rangeClosed(first, last)
                .map(same -> minimumFence(member, (int) same))
                .max()
                .orElse(0);
    }

    /** A member that lacks the latest promise may run on an older disk, and may not know what was purged since. */
    private long minimumFence(BackupOverview member, int partition) {
        long promised = members.values().stream()
                .mapToLong(each -> each.stamps().getOrDefault(partition, 0L))
                .max()
                .orElse(0);
        return member.keptKeys() && member.stamps().getOrDefault(partition, 0L) == promised
                ? member.restoreStamps().getOrDefault(partition, 0L)
                : promised;
    }

    private RestClient client(List<String> urls) {
        return clients.computeIfAbsent(urls, each -> nodes.to(each.toArray(String[]::new)));
    }
}

package dev.gramme.tools.backup.source;

import dev.gramme.api.backup.BackupOverview;
import dev.gramme.tools.rest.MemberAddress;
import dev.gramme.tools.rest.RestClient;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * One poll of the members to which a restore talks. Nodes before version 0.8 report neither dead members nor the owners
 * of their hints, so a restore waits for all their hints.
 *
 * @param answers by URL, without the members that have not answered
 */
public record MemberPoll(Map<String, BackupOverview> answers) {
    public static MemberPoll ask(Map<MemberAddress, RestClient> members) {
        Map<String, BackupOverview> answers = new LinkedHashMap<>();
        members.forEach((address, member) -> {
            try {
                answers.put(address.url(), member.get("/v1/backup", BackupOverview.class));
            } catch (RestClient.RequestFailedException away) {
                // The caller waits for it, unless the others find it dead.
            }
        });
        return new MemberPoll(answers);
    }

    /** The members that all others find down. Behind a single broken link, a member is not dead. */
    public SortedSet<String> dead() {
        List<List<String>> reports = answers.values().stream()
                .flatMap(member -> Stream.ofNullable(member.down()))
                .toList();
        SortedSet<String> dead = new TreeSet<>();
        reports.forEach(dead::addAll);
        reports.forEach(dead::retainAll);
        answers.values().forEach(member -> dead.remove(member.node()));
        return dead;
    }

    /** Counts each member's hints for owners that are not dead, by its URL. */
    public Map<String, Long> deliverableHints() {
        SortedSet<String> dead = dead();
        Map<String, Long> hints = new LinkedHashMap<>();
        answers.forEach((url, member) -> {
            Map<String, Long> byOwner = Objects.requireNonNullElse(member.hintsByOwner(), Map.of());
            long forDead =
                    dead.stream().mapToLong(id -> byOwner.getOrDefault(id, 0L)).sum();
            hints.put(url, member.hints() - forDead);
        });
        return hints;
    }

    /** Whether most owners of each partition are running. */
    public boolean haveMajorities() {
        return dead().isEmpty()
                || answers.values().stream().anyMatch(member -> Objects.equals(member.partitionsWithoutMajority(), 0));
    }
}

package dev.gramme.runtime.doctor;

import dev.gramme.api.backup.LastBackup;
import dev.gramme.api.cluster.Member;
import dev.gramme.api.cluster.Site;
import dev.gramme.model.text.Units;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The checks of {@code gramme doctor} for background work that has fallen behind: change streams, backups, replication
 * to other sites, and tombstone purges. Each check implements one {@link Rule}.
 */
final class LagRules {
    /** Longer than another node needs to take over if the one that appends to a stream has died. */
    private static final long MAX_STREAM_LAG_MILLIS = 15_000;

    private static final long MAX_SITE_LAG_MILLIS = TimeUnit.MINUTES.toMillis(1);
    private static final long MAX_PURGE_DELAY_MILLIS = TimeUnit.HOURS.toMillis(1);

    /** The nodes that are behind, and the longest of their delays in words. */
    private record Lag(List<String> nodes, String longest) {}

    private LagRules() {}

    static void streams(Evidence evidence, Findings findings) {
        Lag lag = beyond(MAX_STREAM_LAG_MILLIS, evidence, NodeFacts::changesLagMillis);
        if (lag == null) {
            return;
        }
        List<String> absent = evidence.ringMembers()
                .filter(member -> !member.liveness().equals("up") || !member.writable())
                .map(Member::id)
                .toList();
        String remedy = absent.isEmpty()
                ? "Look for a slow disk or an overloaded node, or lower the write rate."
                : "Publishing needs a majority of the stream's owners, so bring back " + Findings.names(absent) + ".";
        findings.add(
                lag.nodes(),
                "A change stream is " + lag.longest() + " behind",
                "Its changes are waiting on " + Findings.names(lag.nodes()) + ". " + remedy);
    }

    /**
     * Each backup tells the members when it is complete. One that was down has missed that, so the youngest backup that
     * any member knows of counts.
     */
    static void backups(Evidence evidence, Findings findings) {
        evidence.knownFacts().values().stream()
                .flatMap(facts -> Stream.ofNullable(facts.lastBackup()))
                .min(Comparator.comparingLong(LastBackup::ageSeconds))
                .filter(last -> last.ageSeconds() > last.overdueAfterSeconds())
                .ifPresent(last -> findings.add(
                        List.of(),
                        "The last complete backup is " + Units.seconds(last.ageSeconds()) + " old",
                        "The next one was due after " + Units.seconds(last.overdueAfterSeconds())
                                + ". Check the output of the job that runs `gramme backup`."));
    }

    static void sites(Evidence evidence, Findings findings) {
        for (Site site : evidence.status().sites()) {
            Lag lag = beyond(
                    MAX_SITE_LAG_MILLIS,
                    evidence,
                    facts -> facts.siteLagMillis().getOrDefault(site.zone(), 0L));
            if (lag != null) {
                findings.add(
                        lag.nodes(),
                        "The site " + site.zone() + " has been behind for " + lag.longest(),
                        "Writes for it are waiting on " + Findings.names(lag.nodes())
                                + ", so local reads there may be stale. Check its members, and the link to it.");
            }
        }
    }

    static void purges(Evidence evidence, Findings findings) {
        Lag lag = beyond(MAX_PURGE_DELAY_MILLIS, evidence, NodeFacts::purgesBlockedMillis);
        if (lag == null) {
            return;
        }
        SortedSet<String> absent = new TreeSet<>();
        evidence.facts().values().forEach(facts -> absent.addAll(facts.purgesWaitFor()));
        findings.add(
                lag.nodes(),
                "Tombstone purging has been blocked for " + lag.longest(),
                absent.isEmpty()
                        ? "It is retried automatically. `gramme repair` shows the details."
                        : "Start " + Findings.names(absent) + ", or remove any node that is permanently lost.");
    }

    private static @Nullable Lag beyond(long limitMillis, Evidence evidence, ToLongFunction<NodeFacts> delayMillis) {
        SortedMap<String, NodeFacts> behind = evidence.knownFacts();
        behind.values().removeIf(facts -> delayMillis.applyAsLong(facts) <= limitMillis);
        OptionalLong longest = behind.values().stream().mapToLong(delayMillis).max();
        return longest.isEmpty()
                ? null
                : new Lag(List.copyOf(behind.keySet()), Units.seconds(longest.getAsLong() / 1_000));
    }
}

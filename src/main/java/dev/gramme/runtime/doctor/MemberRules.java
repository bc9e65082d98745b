package dev.gramme.runtime.doctor;

import dev.gramme.api.cluster.Member;
import dev.gramme.api.cluster.NodeLoads;
import dev.gramme.model.text.Units;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;

/**
 * The checks of {@code gramme doctor} for running members: whether they report, and whether their clocks and versions
 * agree. Each check implements one {@link Rule}.
 */
final class MemberRules {
    /** Well below the five seconds that the deduplication of retried writes leaves for network delay and clock skew. */
    private static final long MAX_SKEW_MILLIS = 2_000;

    private MemberRules() {}

    /** Compares each clock with the median, so that the asked node is blamed if its own clock is wrong. */
    static void clockSkew(Evidence evidence, Findings findings) {
        SortedMap<String, NodeLoads.Report> loads = evidence.reportedLoads();
        long[] clocks = loads.values().stream()
                .mapToLong(NodeLoads.Report::atMillis)
                .sorted()
                .toArray();
        loads.forEach((node, load) -> {
            long aheadMillis = load.atMillis() - clocks[clocks.length / 2];
            if (Math.abs(aheadMillis) > MAX_SKEW_MILLIS + evidence.askingMillis()) {
                String amount = Units.seconds(Math.round(Math.abs(aheadMillis) / 1e3));
                // Of two clocks, either may be the wrong one.
                String other = node.equals(loads.firstKey()) ? loads.lastKey() : loads.firstKey();
                String behind = loads.size() == 2 ? " behind that of " + other : " behind";
                findings.add(
                        node,
                        "The clock of " + node + " is " + amount + (aheadMillis > 0 ? " ahead" : behind),
                        "Unless the other members overrule it, values expire early or late, and last-write-wins"
                                + " buckets may keep the older of two writes."
                                + " Synchronise all machines with NTP.");
            }
        });
    }

    static void mixedVersions(Evidence evidence, Findings findings) {
        SortedMap<String, List<String>> byVersion = new TreeMap<>();
        for (Member member : evidence.ringMembers().toList()) {
            if (!member.program().isEmpty()) {
                byVersion
                        .computeIfAbsent(member.program(), version -> new ArrayList<>())
                        .add(member.id());
            }
        }
        if (byVersion.size() > 1) {
            StringJoiner versions = new StringJoiner("; ");
            byVersion.forEach((version, nodes) -> versions.add(version + " runs on " + Findings.names(nodes)));
            findings.add(
                    List.of(),
                    "The members run different versions",
                    versions + ". Finish the upgrade: some features wait until all members have them.");
        }
    }

    static void noReport(Evidence evidence, Findings findings) {
        Set<String> withLoad = evidence.reportedLoads().keySet();
        List<String> silent = evidence.ringMembers()
                .filter(member -> !member.liveness().equals("down"))
                .map(Member::id)
                .filter(node -> !evidence.facts().containsKey(node) || !withLoad.contains(node))
                .toList();
        if (!silent.isEmpty()) {
            findings.add(
                    silent,
                    Findings.names(silent) + " could not be checked fully",
                    "A slow disk or a hot key there may go unnoticed. Nodes that are overloaded or older than 0.5"
                            + " send no report, and an older node can't collect any.");
        }
    }
}

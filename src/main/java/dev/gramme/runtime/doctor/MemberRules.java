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
import java.util.concurrent.TimeUnit;

/**
 * The checks of {@code gramme doctor} for members: whether they answer, and whether their clocks and versions agree.
 * Each check implements one {@link Rule}.
 *
 * <p>A check reads the cluster's status from the {@link Evidence}, and adds findings with advice. The status is that of
 * the node that was asked. A member is {@code suspect} there if it has missed a ping but is not yet considered down,
 * and {@code leaving-for-restart} if it has announced a clean shutdown.
 */
final class MemberRules {
    private static final long MAX_RESTART_MILLIS = TimeUnit.MINUTES.toMillis(5);
    /** A busy machine is suspected for a moment now and then. */
    private static final long MAX_SILENCE_MILLIS = 10_000;
    /** Well below the five seconds that the deduplication of retried writes leaves for network delay and clock skew. */
    private static final long MAX_SKEW_MILLIS = 2_000;

    private MemberRules() {}

    private static boolean isRestarting(Member member) {
        return member.standing().equals("leaving-for-restart") && wasHeardWithin(MAX_RESTART_MILLIS, member);
    }

    private static boolean wasHeardWithin(long millis, Member member) {
        return member.lastHeardMillis() >= 0 && member.lastHeardMillis() < millis;
    }

    static boolean isDown(Member member) {
        return member.liveness().equals("down") && !isRestarting(member);
    }

    /** Whether several members are absent, and enough to take the majority of a partition's owners away. */
    private static boolean areTooManyAbsent(Evidence evidence) {
        long absent = evidence.ringMembers()
                .filter(member -> isDown(member) || isRestarting(member))
                .count();
        return absent > 1 && 2 * absent >= evidence.status().ring().replicas();
    }

    static void down(Evidence evidence, Findings findings) {
        boolean restartsCount = areTooManyAbsent(evidence);
        String asked = evidence.status().seenBy();
        for (Member member : evidence.ringMembers().toList()) {
            if (!isDown(member) && !(restartsCount && isRestarting(member))) {
                continue;
            }
            String heard = member.lastHeardMillis() < 0
                    ? " has not heard from it yet"
                    : " last heard from it " + Units.seconds(member.lastHeardMillis() / 1_000) + " ago";
            String hints = member.hints() == 0 ? "" : ", and holds " + Units.count(member.hints(), "hint") + " for it";
            findings.add(
                    member.id(),
                    member.id() + " is down",
                    asked + heard + hints
                            + ". Restart it or repair the network, and it will catch up. If its machine is"
                            + " permanently lost, replace or remove it.");
        }
    }

    static void notResponding(Evidence evidence, Findings findings) {
        for (Member member : evidence.ringMembers().toList()) {
            if (member.liveness().equals("suspect") && !wasHeardWithin(MAX_SILENCE_MILLIS, member)) {
                findings.add(
                        member.id(),
                        member.id() + " is not responding to "
                                + evidence.status().seenBy(),
                        "Requests avoid it. Check its CPU and memory, and the network path to " + member.bridge()
                                + ".");
            }
        }
    }

    static void restarting(Evidence evidence, Findings findings) {
        if (areTooManyAbsent(evidence)) {
            return;
        }
        for (Member member :
                evidence.ringMembers().filter(MemberRules::isRestarting).toList()) {
            findings.add(
                    member.id(),
                    member.id() + " is restarting",
                    "No action is needed. Other nodes serve its requests.");
        }
        // A quick restart is over before anybody asks, but its clients have lost their connections.
        LinkMap links = new LinkMap(evidence);
        List<String> restarted = links.running().stream()
                .filter(node -> links.viewsOf(node).stream().anyMatch(view -> view.restarts() > 0))
                .toList();
        if (!restarted.isEmpty()) {
            findings.add(
                    restarted,
                    Findings.names(restarted) + " restarted a moment ago",
                    "If that was not planned, read the log.");
        }
    }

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

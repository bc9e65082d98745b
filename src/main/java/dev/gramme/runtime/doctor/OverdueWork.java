package dev.gramme.runtime.doctor;

import dev.gramme.api.cluster.Explanation;
import dev.gramme.api.cluster.Member;
import dev.gramme.model.text.Units;
import dev.gramme.runtime.vitals.Vitals;
import dev.gramme.runtime.vitals.Vitals.Stall;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The one check of {@code gramme doctor} for background work that doesn't finish. All such work is a {@link Stall}.
 * Streams, sites and purges only have their own rule ids and fields in {@link NodeFacts}, which are released.
 *
 * @param title a format for the task, how long it has waited, and the nodes
 */
record OverdueWork(String title) implements Rule.Check {
    /** Longer than another node needs to take over if the one that appends to a stream has died. */
    private static final long MAX_STREAM_LAG_MILLIS = 15_000;

    private static final long MAX_SITE_LAG_MILLIS = TimeUnit.MINUTES.toMillis(1);
    private static final long MAX_PURGE_DELAY_MILLIS = TimeUnit.HOURS.toMillis(1);

    private record Overdue(Rule rule, List<String> nodes, Stall stall) {}

    @Override
    public void apply(Evidence evidence, Findings findings) {
        List<Overdue> all = new ArrayList<>();
        evidence.knownFacts()
                .forEach((node, facts) ->
                        collect(facts, evidence, (rule, stall) -> all.add(new Overdue(rule, List.of(node), stall))));
        all.stream()
                .filter(each -> each.rule == findings.rule())
                .collect(Collectors.groupingBy(each -> each.stall.task(), LinkedHashMap::new, Collectors.toList()))
                .values()
                .forEach(reports -> report(reports, evidence, findings));
    }

    private void report(List<Overdue> reports, Evidence evidence, Findings findings) {
        SortedSet<String> nodes = new TreeSet<>();
        SortedSet<String> awaited = new TreeSet<>();
        for (Overdue each : reports) {
            nodes.addAll(each.nodes);
            awaited.addAll(each.stall.awaited());
        }
        List<Stall> stalls = reports.stream().map(Overdue::stall).toList();
        Stall longest = Collections.max(stalls, Comparator.comparingLong(Stall::seconds));
        OptionalLong succeeded = stalls.stream()
                .mapToLong(Stall::succeededSecondsAgo)
                .filter(ago -> ago > 0)
                .min();
        List<String> causes =
                findings.causes(cause -> awaited.isEmpty() || !Collections.disjoint(awaited, cause.nodes()));
        // Only a purge waits for ever: all other work goes on with a majority, or is advised on elsewhere.
        String orRemove = findings.rule() == Rule.PURGE_BLOCKED && !awaited.isEmpty() ? evidence.removalAdvice() : "";
        findings.add(
                nodes,
                String.format(
                        Locale.ROOT, title, longest.task(), Units.seconds(longest.seconds()), Findings.names(nodes)),
                Explanation.of(awaited.isEmpty() ? "" : "It waits for " + Findings.names(awaited) + ".")
                        .alsoObserved(
                                succeeded.isEmpty()
                                        ? ""
                                        : "It last succeeded " + Units.seconds(succeeded.getAsLong()) + " ago.")
                        .possibly(
                                causes,
                                causes.isEmpty() ? "" : "Fix those findings first, and run `gramme doctor` again.")
                        .withRemedy(longest.advice() + " " + orRemove));
    }

    private static void collect(NodeFacts facts, Evidence evidence, BiConsumer<Rule, Stall> overdue) {
        if (facts.vitals() instanceof Vitals vitals) {
            for (Stall stall : vitals.stalls()) {
                overdue.accept(stall.task().equals(Stall.PURGES) ? Rule.PURGE_BLOCKED : Rule.TASK_STALLED, stall);
            }
        }
        if (facts.purgesBlockedMillis() > MAX_PURGE_DELAY_MILLIS) {
            String advice = "Bring back the members that are away. `gramme repair` shows the details.";
            overdue.accept(
                    Rule.PURGE_BLOCKED,
                    new Stall(Stall.PURGES, facts.purgesBlockedMillis() / 1_000, advice, facts.purgesWaitFor(), 0));
        }
        if (facts.changesLagMillis() > MAX_STREAM_LAG_MILLIS) {
            List<String> unable = unable(evidence.ringMembers());
            String advice = unable.isEmpty()
                    ? "Look for a slow disk or an overloaded node, or lower the write rate."
                    : "Publishing needs a majority of the stream's owners, so bring back " + Findings.names(unable)
                            + ", with room on their disks.";
            overdue.accept(
                    Rule.STREAM_LAG, new Stall("A change stream", facts.changesLagMillis() / 1_000, advice, unable, 0));
        }
        facts.siteLagMillis().forEach((zone, millis) -> {
            if (millis > MAX_SITE_LAG_MILLIS) {
                List<String> unable = unable(
                        evidence.ringMembers().filter(member -> member.zone().equals(zone)));
                String advice = "Check its members, and the link to it. Until then, local reads there may be stale.";
                overdue.accept(Rule.SITE_LAG, new Stall("The site " + zone, millis / 1_000, advice, unable, 0));
            }
        });
    }

    private static List<String> unable(Stream<Member> members) {
        return members.filter(member -> !member.liveness().equals("up") || !member.writable())
                .map(Member::id)
                .toList();
    }
}

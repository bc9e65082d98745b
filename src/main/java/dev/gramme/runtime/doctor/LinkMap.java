package dev.gramme.runtime.doctor;

import dev.gramme.api.cluster.Diagnosis;
import dev.gramme.api.cluster.Explanation;
import dev.gramme.model.text.Units;
import dev.gramme.runtime.vitals.Vitals;
import dev.gramme.runtime.vitals.Vitals.PeerView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The links between all nodes. A member is blamed if it has bad links with most others, or if all bad links share it.
 * The remaining ones are findings of their own. Links with members that are down, refused, restarting or starved of CPU
 * are not judged.
 */
final class LinkMap {
    /** Longer than a node waits between two attempts to connect, and than it takes to declare a member down. */
    private static final int MAX_DOWN_SECONDS = 8;

    private static final double HARMLESS_TROUBLE = 0.25;
    private static final int MIN_PINGS = Vitals.WINDOW_SECONDS / 2;
    private static final int MAX_FINDINGS = 3;

    /** A CPU shortage does not explain a round trip that would be this long without it. */
    private static final int MAX_SCHEDULING_MILLIS = 100;

    /** Per second. A starved node has a few queued messages on any link. */
    private static final int MIN_SATURATED_BYTES = 64 << 10;

    /** The connection that one node opens to another. */
    record Link(String from, String to, PeerView view) {
        List<String> ends() {
            return Stream.of(from, to).sorted().toList();
        }

        String describe() {
            if (view.downSeconds() > 0) {
                String why = view.error() == null || view.error().isEmpty() ? "" : " (" + view.error() + ")";
                return from + " has had no connection to " + to + " for " + Units.seconds(view.downSeconds()) + why
                        + ".";
            }
            String trouble = view.troubledShare() == 0
                    ? ""
                    : " were late or lost " + Findings.percent(view.troubledShare()) + " of the time, and";
            return "Pings from " + from + " to " + to + trouble + " typically take "
                    + Math.round(view.roundTripMillis()) + " ms.";
        }
    }

    private final SortedMap<String, Vitals> vitals;
    private final SortedMap<String, NodeFacts> facts;
    private final SortedSet<String> running = new TreeSet<>();
    private final List<Link> links = new ArrayList<>();
    private final double usualTrouble;
    private final double usualMillis;

    LinkMap(Evidence evidence) {
        vitals = evidence.vitals();
        facts = evidence.facts();
        evidence.status().members().stream()
                .filter(member -> AbsenceStatus.of(member, evidence).hasLinks())
                .forEach(member -> running.add(member.id()));
        vitals.forEach((from, own) -> own.peers().forEach((to, view) -> {
            if (running.contains(from) && running.contains(to)) {
                links.add(new Link(from, to, view));
            }
        }));
        // The only link of two nodes has no other to be compared with.
        usualTrouble =
                running.size() <= 2 ? 0 : Outliers.usual(links.stream().mapToDouble(link -> link.view.troubledShare()));
        usualMillis = Outliers.usual(links.stream().mapToDouble(link -> excessMillis(link.view)));
    }

    SortedSet<String> running() {
        return running;
    }

    /** How the other running nodes see this one. */
    List<PeerView> viewsOf(String node) {
        return links.stream()
                .filter(link -> link.to.equals(node))
                .map(Link::view)
                .toList();
    }

    /** The part of a round trip that the distance between sites does not explain. */
    private static double excessMillis(PeerView view) {
        return Math.max(0, view.roundTripMillis() - 2.0 * view.siteMillis());
    }

    /** Whether the pings from one node to another have been answered in time throughout the window. */
    boolean isFlawless(String from, String to) {
        return links.stream()
                .filter(link -> link.from.equals(from) && link.to.equals(to))
                .anyMatch(link -> link.view.troubledShare() == 0 && link.view.restarts() == 0);
    }

    boolean hasTrouble(String node) {
        return links.stream()
                .anyMatch(link -> link.view.troubledShare() > 0 && link.ends().contains(node));
    }

    /** A space and a sentence about the fastest saturated link that has all these ends; empty if there is none. */
    String saturation(List<String> ends) {
        return links.stream()
                .filter(link ->
                        link.view.saturatedBytesPerSecond() > 0 && link.ends().containsAll(ends))
                .max(Comparator.comparingLong(link -> link.view.saturatedBytesPerSecond()))
                .map(link -> String.format(
                        Locale.ROOT,
                        " Messages from %s to %s queue up at %.1f Mbit/s, so the link may lack bandwidth.",
                        link.from,
                        link.to,
                        link.view.saturatedBytesPerSecond() * 8 / 1e6))
                .orElse("");
    }

    boolean hasBadLinks() {
        return !badPairs().isEmpty();
    }

    private boolean isBad(PeerView view) {
        return view.downSeconds() >= MAX_DOWN_SECONDS
                || (view.pings() >= MIN_PINGS && Outliers.isMuchSlower(excessMillis(view), usualMillis))
                || Outliers.standsOut(view.troubledShare(), HARMLESS_TROUBLE, usualTrouble);
    }

    private record Starved(String node, Vitals.Delay delay) {}

    /** The end that has lost so much time itself that its late pings say nothing about the network. */
    private Optional<Starved> starvedEnd(Link link) {
        if (link.view.downSeconds() > 0 || link.view.saturatedBytesPerSecond() > MIN_SATURATED_BYTES) {
            return Optional.empty();
        }
        List<Starved> ends = new ArrayList<>();
        for (String end : link.ends()) {
            if (facts.get(end) instanceof NodeFacts own && own.vitals() instanceof Vitals measured) {
                measured.delays().stream()
                        .filter(Vitals.Delay::holdsUpPings)
                        .forEach(delay -> ends.add(new Starved(end, delay)));
                if (excessMillis(link.view) * (1 - own.cpuWaitShare()) < MAX_SCHEDULING_MILLIS) {
                    ends.add(new Starved(end, own.cpuWait()));
                }
            }
        }
        // A ping waits three times: to be sent, to be answered, and to be read.
        return ends.stream()
                .filter(end -> end.delay.share() > Math.max(end.delay.harmlessShare(), link.view.troubledShare() / 3))
                .max(Comparator.comparingDouble(end -> end.delay.share()));
    }

    /** The node's own delay, if that is why one of its links looks bad. */
    Optional<Vitals.Delay> delayBehindLinks(String node) {
        return links.stream()
                .filter(link -> (link.from.equals(node) || link.to.equals(node)) && isBad(link.view))
                .flatMap(link -> starvedEnd(link).stream())
                .filter(end -> end.node.equals(node))
                .map(Starved::delay)
                .findFirst();
    }

    /** The worse direction of each pair of nodes that has a bad one. */
    private Collection<Link> badPairs() {
        Map<List<String>, Link> pairs = new LinkedHashMap<>();
        links.stream()
                .filter(link -> isBad(link.view) && starvedEnd(link).isEmpty())
                .forEach(link -> pairs.merge(
                        link.ends(),
                        link,
                        (one, other) -> other.view.troubledShare() > one.view.troubledShare() ? other : one));
        return pairs.values();
    }

    /** The blamed members with their bad links. If half of the nodes would be blamed, the network is at fault. */
    Map<String, List<Link>> blamed() {
        Map<String, List<Link>> byNode = new TreeMap<>();
        for (Link link : badPairs()) {
            link.ends()
                    .forEach(end -> byNode.computeIfAbsent(end, first -> new ArrayList<>())
                            .add(link));
        }
        int all = badPairs().size();
        byNode.values().removeIf(bad -> 2 * bad.size() < running.size() && (all == 1 || bad.size() < all));
        // Without a good link elsewhere, the whole network may be at fault, and only this member's part of it is known.
        byNode.keySet()
                .removeIf(node -> links.stream().allMatch(link -> link.ends().contains(node) || isBad(link.view)));
        return 2 * byNode.size() < running.size() ? byNode : Map.of();
    }

    /** Adds the possible causes of a bad link to what was observed. */
    static Explanation explain(Link link, String observed) {
        String from = link.from;
        return link.view.downSeconds() > 0
                ? Explanation.of(observed)
                        .possibly(
                                List.of(
                                        "A firewall or a missing route blocks the connection.",
                                        from + " has a wrong address for " + link.to + ", or can't resolve its name."),
                                "On the machine of " + from + ", run `nc -vz HOST PORT` with the bridge address of "
                                        + link.to + " from `gramme status`.")
                : Explanation.of(observed)
                        .possibly(
                                List.of("The link is overloaded, or loses packets.", "One of its ends lacks CPU."),
                                "Run `ping` between the machines. If that is fast, look at the nodes' CPU.");
    }

    static void findBadLinks(Evidence evidence, Findings findings) {
        LinkMap map = new LinkMap(evidence);
        Set<String> blamed = map.blamed().keySet();
        List<Link> bad = map.badPairs().stream()
                .filter(link -> Collections.disjoint(blamed, link.ends()))
                .toList();
        if (bad.size() > MAX_FINDINGS) {
            List<String> nodes = bad.stream()
                    .flatMap(link -> link.ends().stream())
                    .distinct()
                    .sorted()
                    .toList();
            findings.add(
                    nodes,
                    bad.size() + " links among " + Findings.names(nodes) + " are slow or broken",
                    explain(
                            bad.getFirst(),
                            bad.getFirst().describe() + map.saturation(List.of()) + " The console shows all links."));
            return;
        }
        for (Link link : bad) {
            String title = link.view.downSeconds() > 0
                    ? link.from + " can't reach " + link.to
                    : "The link from " + link.from + " to " + link.to + " is slow or unsteady";
            findings.add(link.ends(), title, explain(link, link.describe() + map.saturation(link.ends())));
        }
    }

    List<Diagnosis.Links> rows() {
        return vitals.entrySet().stream()
                .map(own -> row(own.getKey(), own.getValue().peers()))
                .toList();
    }

    private Diagnosis.Links row(String from, Map<String, PeerView> peers) {
        Map<String, Double> roundTripMillis = new TreeMap<>();
        List<String> troubled = new ArrayList<>();
        List<String> unreachable = new ArrayList<>();
        peers.forEach((to, view) -> {
            if (view.downSeconds() > 0) {
                unreachable.add(to);
            } else {
                roundTripMillis.put(to, view.roundTripMillis());
                if (isBad(view)) {
                    troubled.add(to);
                }
            }
        });
        return new Diagnosis.Links(from, roundTripMillis, troubled, unreachable);
    }
}

package dev.gramme.runtime.doctor;

import dev.gramme.api.cluster.Member;
import dev.gramme.protocol.membership.MemberWarnings;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A check of {@code gramme doctor} for problems that nodes recognise themselves, such as an expiring certificate. Each
 * node reports them as lines of text, labelled with the id of a {@link Rule}. This check combines all lines for its
 * rule into one finding, whose advice is those lines.
 *
 * @param title of the finding; {@code %s} stands for the nodes that have reported a problem
 */
record ReportedProblems(String title) implements Rule.Check {
    /** The texts of many nodes often differ only in an address. */
    private static final int MAX_TEXTS = 3;

    @Override
    public void apply(Evidence evidence, Findings findings) {
        Map<String, SortedSet<String>> byText =
                nodesByText(evidence, findings.rule().id()::equals);
        if (byText.isEmpty()) {
            return;
        }
        SortedSet<String> nodes = new TreeSet<>();
        byText.values().forEach(nodes::addAll);
        String texts = byText.keySet().stream()
                .limit(MAX_TEXTS)
                .map(Findings::sentence)
                .collect(Collectors.joining(" "));
        String more = byText.size() > MAX_TEXTS
                ? " Run `gramme status` at each node to see all " + byText.size() + " messages."
                : "";
        findings.add(nodes, title.replace("%s", Findings.names(nodes)), texts + more);
    }

    /** Reports the problems that have no rule of their own, or one that only a newer version knows. */
    static void others(Evidence evidence, Findings findings) {
        Set<String> covered = Stream.of(Rule.values())
                .filter(rule -> rule != findings.rule())
                .map(Rule::id)
                .collect(Collectors.toSet());
        nodesByText(evidence, rule -> !covered.contains(rule))
                .forEach((text, nodes) ->
                        findings.add(nodes, Findings.names(nodes) + " reported a problem", Findings.sentence(text)));
        for (Member member : evidence.status().members()) {
            boolean hasOwnRule =
                    Whereabouts.of(member, evidence).absence().reason().isPresent()
                            || member.problem().contains(MemberWarnings.REFUSING_DUPLICATE);
            if (!member.problem().isEmpty() && !hasOwnRule) {
                findings.add(
                        member.id(), "There is a problem with " + member.id(), Findings.sentence(member.problem()));
            }
        }
    }

    private static Map<String, SortedSet<String>> nodesByText(Evidence evidence, Predicate<String> isOfRule) {
        Map<String, SortedSet<String>> byText = new LinkedHashMap<>();
        evidence.knownFacts().forEach((node, facts) -> {
            for (NodeProblem problem : facts.problems()) {
                if (isOfRule.test(problem.rule())) {
                    byText.computeIfAbsent(problem.text(), text -> new TreeSet<>())
                            .add(node);
                }
            }
        });
        return byText;
    }
}

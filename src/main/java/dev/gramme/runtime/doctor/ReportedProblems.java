package dev.gramme.runtime.doctor;

import dev.gramme.api.cluster.Explanation;
import dev.gramme.api.cluster.Member;
import dev.gramme.protocol.membership.MemberWarnings;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A check of {@code gramme doctor} for problems that nodes recognise themselves, such as an expiring certificate. Each
 * node reports them as lines of text, labelled with the id of a {@link Rule}. This check combines all lines for its
 * rule into one finding, which {@linkplain Findings#quote quotes} them.
 *
 * @param title of the finding; {@code %s} stands for the nodes that have reported a problem
 * @param causes the possible ones; empty if the nodes' words leave nothing open
 * @param check tells them apart
 */
record ReportedProblems(String title, List<String> causes, String check) implements Rule.Check {
    /** The texts of many nodes often differ only in an address. */
    private static final int MAX_TEXTS = 3;

    ReportedProblems(String title) {
        this(title, List.of(), "");
    }

    ReportedProblems possibly(String howToTell, String... possibleCauses) {
        return new ReportedProblems(title, List.of(possibleCauses), howToTell);
    }

    @Override
    public void apply(Evidence evidence, Findings findings) {
        Map<String, SortedSet<String>> byText =
                nodesByText(evidence, findings.rule().id()::equals);
        if (byText.isEmpty()) {
            return;
        }
        SortedSet<String> nodes = new TreeSet<>();
        byText.values().forEach(nodes::addAll);
        List<Explanation> quotes = byText.keySet().stream()
                .limit(MAX_TEXTS)
                .map(text -> Findings.quote("", text))
                .toList();
        String more = byText.size() > MAX_TEXTS
                ? " Run `gramme status` at each node to see all " + byText.size() + " messages."
                : "";
        findings.add(
                nodes,
                title.replace("%s", Findings.names(nodes)),
                Explanation.of(join(quotes, Explanation::observed) + more)
                        .possibly(causes, check)
                        .withRemedy(join(quotes, Explanation::remedy)));
    }

    private static String join(List<Explanation> quotes, Function<Explanation, String> part) {
        return quotes.stream().map(part).distinct().collect(Collectors.joining(" "));
    }

    /** Reports the problems that have no rule of their own, or one that only a newer version knows. */
    static void others(Evidence evidence, Findings findings) {
        Set<String> covered = Stream.of(Rule.values())
                .filter(rule -> rule != findings.rule())
                .map(Rule::id)
                .collect(Collectors.toSet());
        nodesByText(evidence, rule -> !covered.contains(rule))
                .forEach((text, nodes) ->
                        findings.add(nodes, Findings.names(nodes) + " reported a problem", Findings.quote("", text)));
        for (Member member : evidence.status().members()) {
            boolean hasOwnRule =
                    AbsenceStatus.of(member, evidence).absence().reason().isPresent()
                            || member.problem().contains(MemberWarnings.REFUSING_DUPLICATE);
            if (!member.problem().isEmpty() && !hasOwnRule) {
                findings.add(
                        member.id(),
                        evidence.status().seenBy() + " has a problem with " + member.id(),
                        Findings.quote("", member.problem()));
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

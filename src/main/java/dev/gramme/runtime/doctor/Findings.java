package dev.gramme.runtime.doctor;

import dev.gramme.api.cluster.Diagnosis;
import dev.gramme.api.cluster.Explanation;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Collects the findings of one rule of {@code gramme doctor}. A finding states an observation in its title, lists the
 * nodes concerned, and explains it. It is added to the list that all rules share, with this rule's id and severity.
 */
final class Findings {
    private static final int MAX_NAMES = 5;
    private static final int MAX_CAUSES = 2;

    private final Rule rule;
    private final List<Diagnosis.Finding> all;

    Findings(Rule rule, List<Diagnosis.Finding> all) {
        this.rule = rule;
        this.all = all;
    }

    Rule rule() {
        return rule;
    }

    void add(String node, String title, Explanation explanation) {
        add(List.of(node), title, explanation);
    }

    /** @param title states only what was observed */
    void add(Collection<String> nodes, String title, Explanation explanation) {
        all.add(Diagnosis.Finding.of(rule.id(), rule.level(), List.copyOf(nodes), title, explanation));
    }

    /** The titles of the worst findings of earlier rules that may explain a symptom, followed by the other causes. */
    List<String> causes(Predicate<Diagnosis.Finding> isRelated, String... others) {
        Rule[] causes = Stream.of(Rule.values())
                .filter(other -> other != rule && other.isCause())
                .toArray(Rule[]::new);
        return Stream.concat(titlesOf(isRelated, causes), Stream.of(others)).toList();
    }

    List<String> titlesOf(Rule... earlier) {
        return titlesOf(any -> true, earlier).toList();
    }

    private Stream<String> titlesOf(Predicate<Diagnosis.Finding> isRelated, Rule... earlier) {
        List<String> ids = Stream.of(earlier).map(Rule::id).toList();
        return all.stream()
                .filter(finding -> ids.contains(finding.rule()))
                .filter(isRelated)
                .limit(MAX_CAUSES)
                .map(finding -> finding.title() + ".");
    }

    /** Whether an earlier rule has found a cause. Those that are shown long after their end don't count. */
    boolean hasPresentCause() {
        return !causes(cause ->
                        !List.of(Rule.DISK_DAMAGE.id(), Rule.RESTART_LOOP.id()).contains(cause.rule()))
                .isEmpty();
    }

    boolean has(Rule earlier, String node) {
        return all.stream()
                .anyMatch(finding ->
                        finding.rule().equals(earlier.id()) && finding.nodes().contains(node));
    }

    /** Splits a node's own words. By convention, their first sentence is what it observed, and the rest is advice. */
    static Explanation quote(String introduction, String text) {
        if (text.isEmpty()) {
            return Explanation.of("");
        }
        String[] parts = sentence(text).split("(?<=\\.) ", 2);
        return Explanation.of(introduction + parts[0]).withRemedy(parts.length == 2 ? parts[1] : "");
    }

    static String percent(double share) {
        return Math.round(100 * share) + "%";
    }

    /** Lists nodes within a sentence. */
    static String names(Collection<String> nodes) {
        String first = nodes.stream().limit(MAX_NAMES).collect(Collectors.joining(", "));
        return nodes.size() <= MAX_NAMES ? first : first + " and " + (nodes.size() - MAX_NAMES) + " more";
    }

    /** Capitalises only a plain word, because the text may begin with a name such as n1. */
    static String sentence(String text) {
        String capitalised =
                text.matches("(?s)[a-z]+ .*") ? Character.toUpperCase(text.charAt(0)) + text.substring(1) : text;
        return capitalised.endsWith(".") ? capitalised : capitalised + ".";
    }
}

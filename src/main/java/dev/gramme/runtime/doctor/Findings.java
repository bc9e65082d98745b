package dev.gramme.runtime.doctor;

import dev.gramme.api.cluster.Diagnosis;
import dev.gramme.api.cluster.Explanation;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Collects the findings of one rule of {@code gramme doctor}. A finding names a problem in its title, lists the nodes
 * concerned, and gives advice. It is added to the list that all rules share, with this rule's id and severity.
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

    void add(String node, String title, String advice) {
        add(List.of(node), title, advice);
    }

    void add(Collection<String> nodes, String title, String advice) {
        add(nodes, title, Explanation.of(advice));
    }

    void add(String node, String title, Explanation explanation) {
        add(List.of(node), title, explanation);
    }

    /** @param title states only what was observed */
    void add(Collection<String> nodes, String title, Explanation explanation) {
        all.add(Diagnosis.Finding.of(rule.id(), rule.level(), List.copyOf(nodes), title, explanation));
    }

    /** Quotes the worst findings of earlier rules that may explain a symptom, each followed by a space. */
    String causes(Predicate<Diagnosis.Finding> isRelated) {
        List<String> ids = Stream.of(Rule.values())
                .filter(other -> other != rule && other.isCause())
                .map(Rule::id)
                .toList();
        return all.stream()
                .filter(finding -> ids.contains(finding.rule()))
                .filter(isRelated)
                .limit(MAX_CAUSES)
                .map(finding -> "Possible cause: " + finding.title() + ". ")
                .collect(Collectors.joining());
    }

    /** Whether an earlier rule has found a cause. Damage does not count, because it is shown long after its repair. */
    boolean hasPresentCause() {
        return !causes(cause -> !cause.rule().equals(Rule.DISK_DAMAGE.id())).isEmpty();
    }

    boolean has(Rule earlier, String node) {
        return all.stream()
                .anyMatch(finding ->
                        finding.rule().equals(earlier.id()) && finding.nodes().contains(node));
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

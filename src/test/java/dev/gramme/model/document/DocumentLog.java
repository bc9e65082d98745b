package dev.gramme.model.document;

import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.ReplacedWrite;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The recent and forgotten changes of one version of a document, for the simulator's checkers.
 *
 * @param uninformed the writes whose nodes lacked some of what their clients had read
 */
public record DocumentLog(
        CausalContext context, CausalContext forgotten, List<ReplacedWrite> recent, Set<Dot> uninformed) {
    public static DocumentLog of(Version version) {
        Document document = DocumentState.documentOf(version);
        List<ReplacedWrite> recent = new ArrayList<>();
        for (RecentChanges.Group group : document.changes().groups()) {
            for (int i = 0; i < group.size(); i++) {
                recent.add(group.entry(i));
            }
        }
        return new DocumentLog(
                document.context(),
                document.changes().forgotten(),
                recent,
                document.changes().uninformed());
    }

    /** Returns the JSON of the values that a field has once the siblings are merged, by the change that set each. */
    public static Map<Dot, String> valuesAt(String pointer, VersionSet state) {
        ResentChanges resent = ResentChanges.of(state);
        Document merged = Document.EMPTY;
        for (Version sibling : state.siblings()) {
            merged = merged.merge(DocumentState.documentOf(sibling), resent);
        }
        return ByPath.ofParts(merged.parts()).at(Leaf.path(pointer)).stream()
                .filter(Part::isLive)
                .collect(Collectors.toMap(
                        part -> part.written().dot(), part -> part.leaf().text()));
    }

    /** Selects the increments that a version counts in numbers whose sum in this context it has forgotten. */
    public static Predicate<Dot> incrementsOfForgottenSums(Version version, CausalContext read) {
        Document document = DocumentState.documentOf(version);
        List<String> paths = document.tallies().stream()
                .filter(tally -> !tally.remembersSumIn(read))
                .map(Tally::path)
                .toList();
        return dot -> document.tallies().stream()
                .anyMatch(tally -> paths.contains(tally.path()) && tally.keepsIn(document.context(), dot));
    }
}

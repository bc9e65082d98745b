package dev.gramme.model.document;

import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.ReplacedWrite;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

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

    /** Returns the changes that have set a field to a value that is still there once the siblings are merged. */
    public static CausalContext settersOf(String pointer, VersionSet state) {
        ResentChanges resent = ResentChanges.of(state);
        Document merged = Document.EMPTY;
        for (Version sibling : state.siblings()) {
            merged = merged.merge(DocumentState.documentOf(sibling), resent);
        }
        return CausalContext.EMPTY.withDots(ByPath.ofParts(merged.parts()).at(Leaf.path(pointer)).stream()
                .filter(Part::isLive)
                .map(part -> part.written().dot())
                .toList());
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

package dev.gramme.model.document;

import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Dot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The last steps of a merge, which take from its sources what the corrections of retries and PUTs have left out. */
final class RestoredParts {
    private RestoredParts() {}

    /**
     * Keeps the fields that both sources show and no client is known to have removed. One source may show a field as
     * an {@link UninformedWrite} has rewritten it, while the other has withdrawn that part in favour of the original,
     * or of another rewritten one. Each has then removed what the other shows, and the older part stays.
     */
    static Document withRewrittenFields(Document merged, Document one, Document other) {
        Set<Dot> uninformed = merged.changes().uninformed();
        if (uninformed.isEmpty()
                || Stream.concat(one.parts().stream(), other.parts().stream())
                        .noneMatch(part -> part.isLive()
                                && uninformed.contains(part.written().dot()))) {
            return merged;
        }
        Map<Part.Id, Part> parts = new LinkedHashMap<>();
        merged.parts().forEach(part -> parts.put(part.id(), part));
        Places shown = new Places(merged.parts().stream().filter(Part::isLive));
        List<Part> lostOfOne = lost(one, parts, shown, merged.changes());
        List<Part> lostOfOther = lost(other, parts, shown, merged.changes());
        ByPath<Tally> tallies = ByPath.ofTallies(merged.tallies());
        Map<Dot, CausalContext> reads = new HashMap<>();
        for (Part part : Stream.concat(
                        olderParts(lostOfOne, lostOfOther, uninformed), olderParts(lostOfOther, lostOfOne, uninformed))
                .toList()) {
            Dot written = part.written().dot();
            CausalContext read = uninformed.contains(written)
                    ? reads.computeIfAbsent(
                            written, dot -> merged.changes().readBefore(CausalContext.EMPTY.withDot(dot)))
                    : CausalContext.EMPTY;
            // A rewritten number includes the increments that its client had read, which must not count twice.
            if (tallies.at(part.leaf().path()).stream().noneMatch(tally -> tally.keepsSomeOf(read))) {
                parts.put(part.id(), part);
            }
        }
        return Document.of(merged.context(), List.copyOf(parts.values()), merged.tallies(), merged.changes());
    }

    /** Returns the source's parts whose place the merge has emptied, unless a client has removed them. */
    private static List<Part> lost(Document source, Map<Part.Id, Part> merged, Places shown, RecentChanges log) {
        Set<Dot> uninformed = log.uninformed();
        return source.parts().stream()
                .filter(part -> part.isLive() && !part.leaf().isAppended())
                .filter(part -> shown.rivalsOf(part).findAny().isEmpty())
                .filter(part -> merged.getOrDefault(part.id(), part).removals().stream()
                        .map(removal -> removal.by().dot())
                        .allMatch(by -> uninformed.contains(by)
                                && (log.forgotten().covers(by)
                                        || merged.containsKey(
                                                new Part.Id(part.leaf().trace(), by)))))
                .toList();
    }

    private static Stream<Part> olderParts(List<Part> parts, List<Part> others, Set<Dot> uninformed) {
        Places rivals = new Places(others.stream());
        return parts.stream()
                .filter(part -> rivals.rivalsOf(part)
                        .anyMatch(rival -> uninformed.contains(rival.written().dot())
                                && (!uninformed.contains(part.written().dot())
                                        || part.written().compareTo(rival.written()) <= 0)));
    }

    /**
     * Gives a part that a correction has brought back its long text, of which it had kept only the {@linkplain
     * Leaf#trace trace}. If no source shows that text any longer, the part stays removed.
     */
    static Document withTexts(Document document, Document... sources) {
        if (document.parts().stream().noneMatch(RestoredParts::lacksText)) {
            return document;
        }
        Map<Leaf, Leaf> texts = new HashMap<>();
        Stream.of(sources)
                .flatMap(source -> source.parts().stream())
                .map(Part::leaf)
                .filter(leaf -> !leaf.isHash())
                .forEach(leaf -> texts.put(leaf.trace(), leaf));
        List<Part> parts = new ArrayList<>(document.parts());
        parts.replaceAll(part -> {
            if (!lacksText(part)) {
                return part;
            }
            Leaf leaf = texts.get(part.leaf());
            return leaf == null ? part.removedBy(part.written()) : new Part(leaf, part.written());
        });
        return new Document(document.context(), parts, document.tallies(), document.changes());
    }

    private static boolean lacksText(Part part) {
        return part.isLive() && part.leaf().isHash();
    }

    /** Parts by their fields, and by their {@linkplain RepeatedParts#place places}. */
    private static final class Places {
        private final Map<String, List<Part>> byPath;
        private final Map<Leaf, List<Part>> byPlace;

        Places(Stream<Part> some) {
            List<Part> parts = some.filter(part -> !part.leaf().isAppended()).toList();
            byPath = parts.stream()
                    .collect(Collectors.groupingBy(part -> part.leaf().path()));
            byPlace = parts.stream().collect(Collectors.groupingBy(part -> RepeatedParts.place(part.leaf())));
        }

        /** Returns the parts of the same field, apart from other elements. An array may be a value or elements. */
        Stream<Part> rivalsOf(Part part) {
            Leaf leaf = part.leaf();
            return leaf.isValue()
                    ? byPath.getOrDefault(leaf.path(), List.of()).stream()
                    : Stream.of(leaf.trace(), Leaf.value(leaf.path(), ""))
                            .flatMap(place -> byPlace.getOrDefault(place, List.of()).stream());
        }
    }
}

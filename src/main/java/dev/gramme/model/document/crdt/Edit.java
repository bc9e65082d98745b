package dev.gramme.model.document.crdt;

import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Dot;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The effect of a change on the tree of a document, as its coordinator has worked it out once. It removes, and then
 * writes.
 *
 * @param writes a mark, an order or a member also replaces an equal one that the change has seen
 */
record Edit(List<Removal> removals, List<At<Part>> writes, List<At<Run>> increments) {
    static Edit empty() {
        return new Edit(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    }

    /**
     * Removes the parts that the change hits, and adds its own. {@link Document} does the same for increments.
     *
     * @param attemptsOf returns the dots of all attempts of a change
     */
    void applyToParts(Field root, CausalContext seen, Function<Dot, List<Dot>> attemptsOf, Consumer<At<Part>> removed) {
        Predicate<Part> isSeen = part -> seen.covers(part.dot());
        PathCache<Field> before = PathCache.of(root);
        // A PUT may remove thousands of repeated elements, so those of one list share a pass over it.
        Map<String, List<Removal.One>> singles = new LinkedHashMap<>();
        for (Removal removal : removals) {
            Field field = before.at(removal.path());
            switch (removal) {
                case Removal.All(String path) ->
                    field.forEach(path, (within, each) -> each.remove(within, isSeen, removed));
                case Removal.Elements(String path, SortedSet<Long> hashes) -> {
                    field.split();
                    field.remove(
                            path, isSeen.and(part -> part.kind().isElement() && hashes.contains(part.hash())), removed);
                }
                case Removal.One one ->
                    singles.computeIfAbsent(one.path(), path -> new ArrayList<>())
                            .add(one);
            }
        }
        singles.forEach((path, ones) -> {
            Field field = root.at(path);
            field.split();
            field.remove(path, namedBy(ones, attemptsOf), removed);
        });
        Map<String, List<Part>> byPath = new LinkedHashMap<>();
        writes.forEach(write ->
                byPath.computeIfAbsent(write.path(), path -> new ArrayList<>(1)).add(write.value()));
        // The removals may have detached empty fields.
        PathCache<Field> after = PathCache.of(root);
        byPath.forEach((path, written) -> {
            Field field = after.at(path);
            field.remove(path, isSeen.and(replacedBy(written)), removed);
            field.parts.addAll(written);
        });
    }

    private static Predicate<Part> namedBy(List<Removal.One> removals, Function<Dot, List<Dot>> attemptsOf) {
        Set<Removal.One> named = new HashSet<>();
        for (Removal.One one : removals) {
            for (Dot attempt : attemptsOf.apply(one.written())) {
                named.add(new Removal.One("", one.kind(), attempt, one.index(), one.hash()));
            }
        }
        return part -> part.kind().isElement()
                && named.contains(new Removal.One("", part.kind(), part.dot(), part.index(), part.hash()));
    }

    private static Predicate<Part> replacedBy(List<Part> written) {
        Set<Part.Kind> kinds = EnumSet.noneOf(Part.Kind.class);
        Set<Long> members = new HashSet<>();
        for (Part part : written) {
            kinds.add(part.kind());
            if (part.kind() == Part.Kind.MEMBER) {
                members.add(part.hash());
            }
        }
        return part -> kinds.contains(part.kind())
                && (part.kind().isMark()
                        || part.kind() == Part.Kind.ORDER
                        || (part.kind() == Part.Kind.MEMBER && members.contains(part.hash())));
    }
}

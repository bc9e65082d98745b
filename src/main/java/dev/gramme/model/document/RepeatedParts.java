package dev.gramme.model.document;

import dev.gramme.model.version.Dot;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Removes the duplicates that a retry leaves in a {@link Document}. If two nodes both apply a retried change, each
 * writes its own parts under its own dot, and a merge has them twice. An appended element would then appear twice, and
 * removing one copy would leave the other.
 *
 * <p>This class treats all dots of such a <em>repeated</em> change as one. The copies of a part share their removals,
 * and if there are none, only the first copy stays. The remaining methods handle attempts that found different
 * documents, and so wrote different parts.
 */
final class RepeatedParts {
    private static final Comparator<Part> FIRST_COPY = ((Comparator<Part>) Part::compareInField)
            .thenComparing(copy -> copy.written().dot());

    /** The first dot of each repeated change, by all its dots. */
    private final Map<Dot, Dot> first = new HashMap<>();

    /** The first dots of the repeated changes of which no attempt was an {@link UninformedWrite}. */
    private final Set<Dot> informed;

    /**
     * @param repeated the dots of each repeated change, in order
     * @param uninformed the dots of {@linkplain UninformedWrite uninformed writes}
     */
    RepeatedParts(List<List<Dot>> repeated, Set<Dot> uninformed) {
        informed = repeated.stream()
                .filter(dots -> Collections.disjoint(dots, uninformed))
                .map(List::getFirst)
                .collect(Collectors.toSet());
        repeated.forEach(dots -> dots.forEach(dot -> first.put(dot, dots.getFirst())));
    }

    /** Returns the parts in the same order, with each result of a repeated change once, or removed. */
    List<Part> joined(List<Part> parts) {
        Map<Part.Id, List<Part>> copies = new HashMap<>();
        for (Part part : parts) {
            if (first.containsKey(part.written().dot())) {
                copies.computeIfAbsent(sharedId(part), id -> new ArrayList<>(2)).add(part);
            }
        }
        if (copies.isEmpty()) {
            return parts;
        }
        Map<Leaf, List<Part>> equal = new HashMap<>();
        parts.forEach(part -> equal.computeIfAbsent(part.leaf().trace(), leaf -> new ArrayList<>(1))
                .add(part));
        Set<Stamp> recreating = recreating(equal.getOrDefault(Leaf.ROOT.trace(), List.of()));
        copies.replaceAll((id, some) -> {
            if (some.size() > 1) {
                return joinedCopies(some);
            }
            Part part = some.getFirst();
            return List.of(
                    recreating.contains(part.written())
                            ? writtenAnew(part, equal)
                            : onlyCopy(part, equal.getOrDefault(id.leaf(), some)));
        });
        List<Part> joined = new ArrayList<>(parts.size());
        for (Part part : parts) {
            joined.add(copies.getOrDefault(sharedId(part), List.of(part)).stream()
                    .filter(copy -> copy.written().equals(part.written()))
                    .findFirst()
                    .orElse(part));
        }
        return withoutMutualReplacements(parts, joined);
    }

    /** Returns an id that all copies of a part share. */
    private Part.Id sharedId(Part part) {
        return new Part.Id(part.leaf().trace(), firstDotOf(part.written()));
    }

    /** Whether both are dots of one change. */
    boolean isSameChange(Stamp one, Stamp other) {
        return firstDotOf(one).equals(firstDotOf(other));
    }

    private Dot firstDotOf(Stamp stamp) {
        return first.getOrDefault(stamp.dot(), stamp.dot());
    }

    /**
     * Only one of the nodes has written this part. The others have found an equal one there and left it: if that was
     * removed, so is the new one.
     */
    private Part onlyCopy(Part part, List<Part> equal) {
        return equal.stream()
                .filter(other -> part.leaf().equals(Leaf.ROOT)
                        ? !other.equals(part)
                        : part.leaf().isElement()
                                && informed.contains(firstDotOf(part.written()))
                                && other.written().compareTo(part.written()) < 0)
                .max(Comparator.comparing(Part::written))
                .map(found -> part.merge(new Part(part.leaf(), part.written(), found.removals())))
                .orElse(part);
    }

    /** Returns the attempts of repeated changes that found the document expired, cleared it and created it again. */
    private Set<Stamp> recreating(List<Part> roots) {
        Set<Stamp> clearing = roots.stream()
                .flatMap(root -> root.removals().stream()
                        .filter(removal ->
                                removal.written().equals(root.written().dot()))
                        .map(Removal::by)
                        .filter(by -> !isSameChange(by, root.written())))
                .collect(Collectors.toSet());
        return roots.stream()
                .map(Part::written)
                .filter(written -> clearing.contains(written) && informed.contains(firstDotOf(written)))
                .collect(Collectors.toSet());
    }

    /**
     * An attempt after the expiry has written again what an attempt before it left unchanged. The new part takes the
     * place of the original, and goes if any other change has removed that. A sum of increments has no original, and
     * goes with the document.
     */
    private Part writtenAnew(Part part, Map<Leaf, List<Part>> equal) {
        return clearedBy(part.written(), equal.getOrDefault(part.leaf().trace(), List.of()))
                .or(() -> clearedBy(part.written(), equal.getOrDefault(Leaf.ROOT.trace(), List.of())))
                .filter(original ->
                        original.removals().stream().anyMatch(removal -> !isSameChange(removal.by(), part.written())))
                .map(original -> part.merge(new Part(part.leaf(), part.written(), original.removals())))
                .orElse(part);
    }

    private Optional<Part> clearedBy(Stamp attempt, List<Part> parts) {
        return parts.stream()
                .filter(part -> part.isRemovedBy(attempt) && !isSameChange(part.written(), attempt))
                .max(Comparator.comparing(Part::written));
    }

    /** Of copies that nobody has removed, the first one stays; of an appended element, the first in its list. */
    private List<Part> joinedCopies(List<Part> copies) {
        List<Removal> removals = copies.stream()
                .flatMap(copy -> copy.removals().stream()
                        .filter(removal -> !firstDotOf(removal.by()).equals(firstDotOf(copy.written()))))
                .toList();
        Part kept = copies.stream().min(FIRST_COPY).orElseThrow();
        List<Part> joined = new ArrayList<>(copies.size());
        for (Part copy : copies) {
            Part with = copy;
            for (Removal removal : removals) {
                with = with.with(removal);
            }
            joined.add(with.isLive() && !copy.equals(kept) ? with.removedBy(kept.written()) : with);
        }
        return joined;
    }

    /**
     * A new value replaces the earlier ones of its field, and an added element the equal ones of its set. If clients
     * retry two such changes, one node may carry them out in one order and another node in the other. Then each part
     * was replaced by the other one, and nothing would be left. The later part stays.
     *
     * @param before the same parts before the repeated ones shared their removals
     */
    private List<Part> withoutMutualReplacements(List<Part> before, List<Part> parts) {
        Map<Leaf, List<Part>> byPlace = new HashMap<>();
        for (Part part : parts) {
            byPlace.computeIfAbsent(place(part.leaf()), place -> new ArrayList<>(1))
                    .add(part);
        }
        List<Part> kept = new ArrayList<>(parts);
        for (List<Part> rivals : byPlace.values()) {
            if (rivals.size() > 1 && rivals.stream().noneMatch(Part::isLive)) {
                onlyReplaced(rivals).stream()
                        .max(Comparator.comparing(Part::written))
                        .map(parts::indexOf)
                        .ifPresent(last -> kept.set(
                                last,
                                new Part(
                                        before.get(last).leaf(),
                                        before.get(last).written())));
            }
        }
        return kept;
    }

    /** Of several values of one field only one is shown, so they have the same place. */
    private static Leaf place(Leaf leaf) {
        return leaf.isValue() ? Leaf.value(leaf.path(), "") : leaf.trace();
    }

    /** Returns the parts that nobody has removed except by writing another one of them. */
    private List<Part> onlyReplaced(List<Part> rivals) {
        List<Part> left = new ArrayList<>(rivals);
        left.removeIf(part -> part.isRemovedBy(part.written()));
        int before;
        do {
            before = left.size();
            Set<Dot> writers =
                    left.stream().map(part -> firstDotOf(part.written())).collect(Collectors.toSet());
            left.removeIf(
                    part -> !part.removals().stream().allMatch(removal -> writers.contains(firstDotOf(removal.by()))));
        } while (left.size() < before);
        return left;
    }
}

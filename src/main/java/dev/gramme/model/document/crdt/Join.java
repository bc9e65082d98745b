package dev.gramme.model.document.crdt;

import dev.gramme.model.document.crdt.Part.Kind;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Dot;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;

/**
 * Joins the trees that the forgotten changes of two documents have made, as observed-remove sets (Bieniusa et al.
 * 2012): something stays unless the other side has seen it and no longer has it. Each side may have applied another
 * attempt of the same change. Its results then stay once, and only if neither side has removed them.
 *
 * @param one gets the result, and knows the attempts of both
 */
record Join(Document one, Document other) {

    void run() {
        agreeOnAttempts(one, other);
        agreeOnAttempts(other, one);
        List<At<Run>> ownRepeated = repeatedIn(one, other);
        List<At<Run>> otherRepeated = repeatedIn(other, one);
        prepareCounters(one, ownRepeated, other.forgotten);
        prepareCounters(other, otherRepeated, one.forgotten);
        join(one.root, other.root);
    }

    /**
     * Both sides have had two attempts of an increment, and each counts another one. Either would look removed by the
     * other side, so both count the earlier one now.
     */
    private void agreeOnAttempts(Document side, Document opposite) {
        for (At<Run> increment : side.pastIncrements.all()) {
            Dot dot = increment.value().lastDot();
            List<Dot> attempts = one.attempts.dotsOf(dot);
            if (attempts.size() == 1 || !opposite.forgotten.covers(dot)) {
                continue;
            }
            Counter own = side.root.at(increment.path()).counter;
            Field theirs = opposite.root.at(increment.path());
            if (own.spans(dot)
                    && !theirs.counter.spans(dot)
                    && attempts.stream()
                            .skip(attempts.indexOf(dot))
                            .anyMatch(later ->
                                    theirs.counter.spans(later) && side.forgotten.covers(later) && !own.spans(later))) {
                theirs.counter = theirs.counter.plus(increment.value());
            }
        }
    }

    /** Returns the increments of a side that the other has applied as another attempt, and counts or has removed. */
    private List<At<Run>> repeatedIn(Document side, Document opposite) {
        Set<At<Dot>> removable = opposite.pastIncrements.all().stream()
                .map(increment -> new At<>(increment.path(), increment.value().lastDot()))
                .collect(Collectors.toSet());
        List<At<Run>> repeated = new ArrayList<>();
        for (At<Run> increment : side.pastIncrements.all()) {
            Dot dot = increment.value().lastDot();
            List<Dot> attempts = one.attempts.dotsOf(dot);
            if (opposite.forgotten.covers(dot) || attempts.stream().noneMatch(opposite.forgotten::covers)) {
                continue;
            }
            boolean countsInstead = attempts.stream()
                    .filter(opposite.root.at(increment.path()).counter::spans)
                    .anyMatch(rival -> side.forgotten.covers(rival)
                            || (attempts.indexOf(dot) < attempts.indexOf(rival)
                                    && removable.contains(new At<>(increment.path(), rival))));
            if (!countsInstead) {
                repeated.add(increment);
            }
        }
        return repeated;
    }

    /** Takes out repeated increments, and divides each run where the other side's knowledge of it ends. */
    private static void prepareCounters(Document side, List<At<Run>> repeated, CausalContext seenByOther) {
        PathCache<Field> fields = PathCache.of(side.root);
        for (At<Run> increment : repeated) {
            Field field = fields.at(increment.path());
            field.counter = field.counter.minus(increment.value());
        }
        SequencedMap<At<Long>, Run.Point> ends = new LinkedHashMap<>();
        for (At<Run> increment : side.pastIncrements.all()) {
            Run run = increment.value();
            run.endUpTo(seenByOther.contiguousCounterOf(run.actor()))
                    .ifPresent(end -> ends.merge(
                            new At<>(increment.path(), run.actor()), end, BinaryOperator.maxBy(Run.Point.ORDER)));
        }
        ends.forEach((actor, end) -> {
            Field field = fields.at(actor.path());
            field.counter = field.counter.dividedAt(actor.value(), end, seenByOther);
        });
    }

    private void join(Field own, Field theirs) {
        if (hasElements(own) || hasElements(theirs)) {
            own.split();
            theirs.split();
        }
        List<Part> fromOwn = staying(own, one.forgotten, theirs, other.forgotten);
        List<Part> fromTheirs = staying(theirs, other.forgotten, own, one.forgotten);
        Set<PartId> kept = fromOwn.stream().map(PartId::of).collect(Collectors.toSet());
        own.parts.clear();
        own.parts.addAll(fromOwn);
        fromTheirs.stream().filter(part -> !kept.contains(PartId.of(part))).forEach(own.parts::add);
        own.counter = own.counter.join(one.forgotten, theirs.counter, other.forgotten);
        theirs.children().keySet().forEach(own::child);
        own.children().forEach((name, child) -> join(child, theirs.child(name)));
    }

    private List<Part> staying(Field side, CausalContext seen, Field opposite, CausalContext seenByOpposite) {
        Set<PartId> ids = idsOf(opposite);
        return side.parts.stream()
                .filter(part -> ids.contains(PartId.of(part)) || staysAlone(part, seen, opposite, seenByOpposite))
                .toList();
    }

    /** Whether a part stays that the other side lacks. */
    private boolean staysAlone(Part part, CausalContext seen, Field opposite, CausalContext seenByOpposite) {
        List<Dot> attempts = one.attempts.dotsOf(part.dot());
        if (attempts.size() == 1 || attempts.stream().noneMatch(seenByOpposite::covers)) {
            return !seenByOpposite.covers(part.dot());
        }
        for (Part twin : opposite.parts) {
            if (twin.kind() == part.kind()
                    && twin.index() == part.index()
                    && twin.hash() == part.hash()
                    && attempts.contains(twin.dot())) {
                return attempts.indexOf(part.dot()) < attempts.indexOf(twin.dot());
            }
        }
        // The attempt of a PUT at the other side may have found this unchanged, and kept the original that this one
        // has replaced. But appending replaces nothing.
        return part.kind() != Kind.APPENDED
                && !seenByOpposite.covers(part.dot())
                && hasEqual(opposite, part, seen, attempts);
    }

    /** @param seen by the part's side. A part or counter that it has not seen is no original */
    private static boolean hasEqual(Field field, Part part, CausalContext seen, List<Dot> attempts) {
        if (part.kind() == Kind.OBJECT) {
            return field.has(Kind.OBJECT) || field.hasFields();
        }
        boolean hasSeenPart = field.parts.stream().anyMatch(each -> seen.covers(each.dot()));
        if (part.text().isEmpty()) {
            return hasSeenPart && hasElements(field);
        }
        boolean hasSeenCounter = field.counter.runs().stream()
                .anyMatch(run ->
                        run.from().counter() < seen.contiguousCounterOf(run.actor()) || seen.covers(run.lastDot()));
        boolean hasEqualPart = field.parts.stream()
                .filter(each -> seen.covers(each.dot()) || attempts.contains(each.dot()))
                .anyMatch(each -> each.hash() == part.hash());
        return (part.kind() == Kind.VALUE && hasSeenCounter) || (hasSeenPart && hasEqualPart);
    }

    private static boolean hasElements(Field field) {
        return Shown.isEditedByElement(field)
                || field.parts.stream()
                        .anyMatch(
                                part -> part.kind() == Kind.ARRAY && part.text().isEmpty());
    }

    /** Versions before 1.0 have made sets of arrays under their dots, so an item also stands for such a member. */
    private static Set<PartId> idsOf(Field field) {
        Set<PartId> ids = new HashSet<>();
        for (Part part : field.parts) {
            ids.add(PartId.of(part));
            if (part.kind() == Kind.ITEM) {
                ids.add(new PartId(Kind.MEMBER, part.dot(), part.hash()));
            }
        }
        return ids;
    }

    /** Tells apart the parts of one field. */
    private record PartId(Kind kind, Dot dot, long element) {
        static PartId of(Part part) {
            return new PartId(part.kind(), part.dot(), part.kind() == Kind.MEMBER ? part.hash() : part.index());
        }
    }
}

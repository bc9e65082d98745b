package dev.gramme.model.document.crdt;

import dev.gramme.model.document.Stamp;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Dot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Merges two versions of a document. Usually one of them gets the changes that it lacks from the other's journal, which
 * costs what the two differ by. After a long network partition, each may have forgotten changes that the other lacks.
 * Their results are then {@linkplain Join joined} first.
 */
final class Merge {
    private Merge() {}

    /**
     * Returns one of the two documents with the changes of both. The other is useless afterwards.
     *
     * @param resent the attempts that the key remembers apart from the journals, because nodes have sent them again
     */
    static Document of(Document one, Document other, List<Receipt> resent) {
        if (one.context.isEmpty() || other.context.isEmpty()) {
            return one.context.isEmpty() ? other : one;
        }
        forgetEarlierLife(one, other);
        forgetEarlierLife(other, one);
        // Building on the one that has forgotten more saves forgetting it again, but the other can undo more.
        Document shorter = one.forgottenTime >= other.forgottenTime ? one : other;
        Document longer = shorter == one ? other : one;
        boolean isLongerComplete = longer.context.covers(shorter.forgotten);
        if (shorter.context.covers(longer.forgotten) && !(isLongerComplete && hasLateChanges(longer, shorter))) {
            return absorb(shorter, longer, resent);
        }
        return isLongerComplete ? absorb(longer, shorter, resent) : join(one, other, resent);
    }

    /**
     * A key was purged at one replica and written again, while another still held its tombstone. An actor's new dots
     * then cover its old ones, although the new document has never had those changes. The old journal can't be told
     * apart by its dots, so it goes, and only its result is merged.
     */
    private static void forgetEarlierLife(Document one, Document other) {
        for (Dot origin : one.origins) {
            long counter = other.context.contiguousCounterOf(origin.actor());
            if (counter > 0 && !other.origins.contains(origin)) {
                (counter < origin.counter() ? other : one).forgetAll();
            }
        }
    }

    private static boolean hasLateChanges(Document source, Document target) {
        return source.since(target.context).stream()
                .anyMatch(entry ->
                        !target.context.covers(entry.dot()) && entry.stamp().time() < target.forgottenTime);
    }

    private static Document absorb(Document target, Document source, List<Receipt> resent) {
        CausalContext known = target.context;
        CausalContext all = known.join(source.context);
        List<Entry> missing = undo(source, entry -> Document.isNeededBeyond(known, entry), target).entries.stream()
                .filter(entry -> !known.covers(entry.dot()))
                .toList();
        takeOver(target, source);
        if (!missing.isEmpty()) {
            linkAttempts(target, missing, resent);
            Stamp first = missing.getFirst().stamp();
            replay(target, target.undo(entry -> entry.stamp().compareTo(first) > 0), missing, all);
        }
        return target;
    }

    private static Document join(Document one, Document other, List<Receipt> resent) {
        CausalContext all = one.context.join(other.context);
        Undone own = undo(one, any -> true, other);
        Undone theirs = undo(other, any -> true, one);
        clearIfOverBefore(one, own.endMillis, other);
        clearIfOverBefore(other, theirs.endMillis, one);
        if (one.root.isEmpty() || other.root.isEmpty()) {
            one.lifetime = (one.root.isEmpty() ? other : one).lifetime;
        } else {
            one.lifetime = one.lifetime.join(one.forgotten, other.lifetime, other.forgotten);
        }
        takeOver(one, other);
        one.journal.addReceipts(other.journal.find(any -> true));
        one.attempts.linkAmong(Stream.concat(one.journal.find(any -> true).stream(), resent.stream())
                .toList());
        new Join(one, other).run();
        other.pastIncrements.all().forEach(one.pastIncrements::add);
        other.cuts.all().forEach(one.cuts::add);
        one.cuts.applyTo(one.root);

        one.forgotten = one.forgotten.join(other.forgotten);
        one.context = one.forgotten;
        one.forgottenTime = Math.max(one.forgottenTime, other.forgottenTime);
        one.journal.droppedTime = Math.max(one.journal.droppedTime, other.journal.droppedTime);
        Map<Boolean, List<Entry>> byForgotten = Stream.concat(own.entries.stream(), theirs.entries.stream())
                .collect(Collectors.partitioningBy(entry -> one.forgotten.covers(entry.dot())));
        one.journal.addReceipts(byForgotten.getOrDefault(true, List.of()).stream()
                .map(Entry::receipt)
                .toList());
        List<Entry> remembered = byForgotten.getOrDefault(false, List.of());
        linkAttempts(one, remembered, resent);
        replay(one, remembered, List.of(), all);
        return one;
    }

    /** @param endMillis when the document that is left would have expired, given the changes that were undone */
    private record Undone(List<Entry> entries, long endMillis) {}

    /**
     * Undoes changes that will be applied to the target. One that belongs before the target's forgotten changes is
     * dropped if its document had expired before the target began. So it gets its document's final expiry.
     */
    private static Undone undo(Document source, Predicate<Entry> matches, Document target) {
        Lifetime last = source.lifetime;
        List<Entry> undone = new ArrayList<>();
        for (Entry entry : source.undo(matches).reversed()) {
            undone.add(entry.stamp().time() < target.forgottenTime ? entry.endingAt(last.endMillis()) : entry);
            if (entry.undo().lifetime() instanceof Lifetime before && before.bornMillis() != last.bornMillis()) {
                last = before;
            }
        }
        return new Undone(undone.reversed(), last.endMillis());
    }

    /** Empties a document that had expired before the other one began. */
    private static void clearIfOverBefore(Document document, long endMillis, Document other) {
        if (!other.root.isEmpty() && endMillis <= other.lifetime.bornMillis()) {
            document.clear(part -> {}, run -> {});
        }
    }

    private static void takeOver(Document target, Document source) {
        source.attempts.all().forEach(target.attempts::link);
        target.origins.addAll(source.origins);
        target.latestTime = Math.max(target.latestTime, source.latestTime);
    }

    /** Finds the other attempts of changes that are about to be applied. */
    private static void linkAttempts(Document target, List<Entry> arriving, List<Receipt> resent) {
        Map<Long, List<Receipt>> byKey = new HashMap<>();
        arriving.forEach(entry -> byKey.computeIfAbsent(entry.receipt().keyHash(), key -> new ArrayList<>(1))
                .add(entry.receipt()));
        byKey.remove(0L);
        for (Receipt known : Stream.concat(target.journal.find(byKey::containsKey).stream(), resent.stream())
                .toList()) {
            if (byKey.get(known.keyHash()) instanceof List<Receipt> attempts
                    && attempts.stream().noneMatch(attempt -> attempt.dot().equals(known.dot()))
                    && known.isWithinDayOf(attempts.getFirst())) {
                attempts.add(known);
            }
        }
        byKey.values().stream()
                .filter(attempts -> attempts.size() > 1)
                .forEach(attempts -> target.attempts.link(
                        attempts.stream().map(Receipt::stamp).toList()));
    }

    private static void replay(Document target, List<Entry> some, List<Entry> more, CausalContext all) {
        SortedMap<Stamp, Entry> ordered = new TreeMap<>();
        Stream.concat(some.stream(), more.stream()).forEach(entry -> ordered.putIfAbsent(entry.stamp(), entry));
        ordered.values().forEach(entry -> target.apply(entry, all));
    }
}

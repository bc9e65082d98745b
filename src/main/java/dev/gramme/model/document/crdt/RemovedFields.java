package dev.gramme.model.document.crdt;

import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/**
 * Finds and forgets what a key's document still holds of the fields that were removed or replaced: in its journal, in
 * the totals of removed counters, and in concurrent siblings that have missed the removal. Times are wall-clock
 * milliseconds.
 *
 * <p>Forgetting is no change of the document. Each sibling keeps its dot, and becomes a {@linkplain Version#revised
 * revision}, so clients' contexts stay valid.
 */
public final class RemovedFields {
    /** The time of a removal that the document can't date any more. */
    public static final long UNKNOWN = 0;

    private RemovedFields() {}

    /** Returns the times of the removals whose fields the state may hold; never later than the true ones. */
    public static LongStream timesIn(VersionSet state, ConflictPolicy policy) {
        return documentsIn(state, policy).stream().flatMapToLong(RemovedFields::timesIn);
    }

    /** In a bucket that no longer merges documents, each version of one stands alone. */
    private static List<VersionSet> documentsIn(VersionSet state, ConflictPolicy policy) {
        boolean isMerged = policy == ConflictPolicy.MERGE && state.siblings().size() > 1;
        List<VersionSet> documents = new ArrayList<>(0);
        for (Version sibling : state.siblings()) {
            if (sibling.content().isOfDocument()) {
                if (isMerged || state.siblings().size() == 1) {
                    return List.of(state);
                }
                documents.add(new VersionSet(CausalContext.EMPTY.withUpTo(sibling.dot()), List.of(sibling)));
            }
        }
        return documents;
    }

    private static LongStream timesIn(VersionSet siblings) {
        LongStream.Builder times = LongStream.builder();
        DocumentState merged = siblings.siblings().size() > 1 ? DocumentState.of(siblings) : null;
        for (Version sibling : siblings.siblings()) {
            if (DocumentCodec.isFormatOf(sibling.content())) {
                Document document = DocumentCodec.decode(sibling.content().value());
                addTimes(document, times);
                // The sibling may hold what a change has removed that no journal shows any more.
                if (merged != null && !document.context.covers(merged.document().forgotten)) {
                    times.add(UNKNOWN);
                }
            } else if (merged == null || !merged.isPlain(sibling.dot())) {
                // The forms of earlier releases are not searched.
                times.add(UNKNOWN);
            }
        }
        if (merged != null) {
            addTimes(merged.document(), times);
        }
        return times.build();
    }

    private static void addTimes(Document document, LongStream.Builder times) {
        for (Entry entry : document.journal.latest(any -> true)) {
            if (hasRemoved(entry, document)) {
                long millis = HybridLogicalClock.millis(entry.stamp().time());
                // The change may have found the document expired, and emptied it.
                times.add(
                        entry.undo().lifetime() instanceof Lifetime before
                                ? Math.min(millis, before.endMillis())
                                : millis);
            }
        }
        Map<Dot, Long> receipts = receiptTimes(document);
        document.cuts.all().forEach(cut -> times.add(millisOf(cut.by(), receipts)));
        document.pastIncrements.all().stream()
                .filter(increment -> !document.root
                        .at(increment.path())
                        .counter
                        .spans(increment.value().lastDot()))
                .forEach(increment -> times.add(millisOf(increment.value().lastDot(), receipts)));
    }

    /** Every change replaces the marks of the objects around it, which removes nothing unless they are gone. */
    private static boolean hasRemoved(Entry entry, Document document) {
        return !entry.undo().runs().isEmpty()
                || entry.undo().parts().stream()
                        .anyMatch(part -> !part.value().kind().isMark()
                                || document.root.at(part.path()).isEmpty());
    }

    private static Map<Dot, Long> receiptTimes(Document document) {
        Map<Dot, Long> times = new HashMap<>();
        if (!document.cuts.all().isEmpty() || !document.pastIncrements.all().isEmpty()) {
            document.journal
                    .find(any -> true)
                    .forEach(receipt -> times.put(receipt.dot(), receipt.stamp().time()));
        }
        return times;
    }

    private static long millisOf(Dot change, Map<Dot, Long> receipts) {
        return receipts.get(change) instanceof Long time ? HybridLogicalClock.millis(time) : UNKNOWN;
    }

    /**
     * Returns the state without the fields that were removed before {@code beforeMillis}; the same object if it has
     * none. The result depends on nothing else, so owners with equal states get equal results.
     *
     * @param agreedMillis every replica has all changes from before this time, which is not before {@code
     *     beforeMillis}. Until then, another one may need the total of a removed counter
     */
    public static VersionSet forget(VersionSet state, ConflictPolicy policy, long beforeMillis, long agreedMillis) {
        VersionSet result = state;
        for (VersionSet siblings : documentsIn(state, policy)) {
            if (timesIn(siblings).anyMatch(millis -> millis < beforeMillis)
                    && mayRevise(siblings, policy, beforeMillis)) {
                DocumentState merged = DocumentState.of(siblings);
                forget(
                        merged.document(),
                        HybridLogicalClock.firstOf(beforeMillis),
                        HybridLogicalClock.firstOf(agreedMillis));
                result = revised(result, siblings, merged);
            }
        }
        return result;
    }

    /**
     * A conversion forgets all changes at once, so it waits until they are old enough. And it would merge siblings that
     * expire separately, whose index entries could then not be found any more.
     */
    private static boolean mayRevise(VersionSet siblings, ConflictPolicy policy, long beforeMillis) {
        return siblings.siblings().stream().allMatch(sibling -> DocumentCodec.isFormatOf(sibling.content()))
                || (HybridLogicalClock.millis(siblings.latestTime()) < beforeMillis
                        && DocumentState.formsOverTime(siblings, policy).size() <= 1);
    }

    private static void forget(Document document, long beforeTime, long agreedTime) {
        document.forgetBefore(beforeTime);
        Map<Dot, Long> receipts = receiptTimes(document);
        boolean areUndatedAgreed = Math.min(document.journal.droppedTime, document.forgottenTime) < agreedTime;
        Predicate<Dot> isOld =
                change -> receipts.get(change) instanceof Long time ? time < beforeTime : areUndatedAgreed;
        document.cuts.all().removeIf(cut -> isOld.test(cut.by()));
        document.pastIncrements
                .all()
                .removeIf(increment -> isOld.test(increment.value().lastDot()));
    }

    /**
     * Every sibling gets the merged document. Keeping only one would lose the others' changes if a replica replaced
     * that one concurrently.
     */
    private static VersionSet revised(VersionSet state, VersionSet siblings, DocumentState merged) {
        Content content = merged.content();
        List<Version> revised = state.siblings().stream()
                .map(sibling -> siblings.siblings().contains(sibling)
                                && !merged.isPlain(sibling.dot())
                                && !sibling.content().equals(content)
                        ? sibling.revised(content)
                        : sibling)
                .toList();
        return revised.equals(state.siblings())
                ? state
                : new VersionSet(state.context().withDots(merged.derived()), revised, state.replaced());
    }
}

package dev.gramme.sim.checks.history;

import dev.gramme.sim.history.DocumentChange;
import dev.gramme.sim.history.Documents;
import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.history.FinalState;
import dev.gramme.sim.history.Forgetting;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.Read;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;

/**
 * Checks that each read of a document counts each increment exactly once: {@code count} is the sum of what the changes
 * have added whose names are there too. All operations of one change take effect together, and so a read that has only
 * the name or only the increment is also wrong.
 *
 * <p>A read is skipped if it has the name of a put that may have rewritten the count ({@link Rewrites}). Any other
 * count may be off only by these amounts, which all require that the document has forgotten some of its history:
 *
 * <ul>
 *   <li>The amounts of {@link RepeatedChanges}.
 *   <li>The increments that an uninformed put or delete had read, if the write was forgotten before they arrived, or
 *       their sum before the write arrived. They still count, whatever has become of the write since.
 *   <li>The removed increments whose tally one side has dropped, because the count had more than eight actors, while
 *       the other side went on counting and forgot their sum.
 *   <li>The number that a put has set although its client had not edited it, in place of the increments that the client
 *       had read. A concurrent removal takes their names, and perhaps the put's own, but misses that number.
 * </ul>
 */
public final class CountersAreExact implements Checker {
    @Override
    public List<String> violations(History history, List<FinalState> finalStates) {
        List<String> found = new ArrayList<>();
        for (Documents.Shown shown : history.documents().shown()) {
            Excuse rewritten = Rewrites.in(shown.read(), history)
                    .excuse(put -> shown.content().items().contains(put.write().name()));
            if (!history.tally().judges(getClass(), rewritten)) {
                continue;
            }
            long expected = sumOf(shown.content().changes(), history);
            if (shown.content().count() != expected
                    && !isExcused(shown.content().count() - expected, shown, history)) {
                found.add(shown.read().describe() + " has the count "
                        + shown.content().count() + ", but its changes "
                        + shown.content().changes() + " have added " + expected);
            }
        }
        return found;
    }

    private boolean isExcused(long error, Documents.Shown shown, History history) {
        Read read = shown.read();
        Set<Long> errors = excusedErrors(read, history);
        BitSet named = shown.content().changes();
        if (isExplained(error, errors, named, read, history)) {
            return true;
        }
        // Of concurrent numbers only one is shown, but each has replaced the increments that its client had read.
        Map<DocumentChange, Long> numbers = history.storedDocuments().countsSetIn(read);
        BitSet added = (BitSet) named.clone();
        numbers.keySet().forEach(put -> added.andNot(put.write().seen().writes()));
        long replaced = sumOf(named, history) - sumOf(added, history);
        return numbers.entrySet().stream()
                .anyMatch(set -> isExplained(error + replaced - set.getValue(), errors, added, read, history)
                        && maySetCount(set.getKey(), read, history));
    }

    /**
     * Returns whether the put may have taken the count for edited. Either it can't be settled any longer, or one of the
     * {@link RepeatedChanges} has counted differently for its node than for its client.
     */
    private boolean maySetCount(DocumentChange put, Read read, History history) {
        if (Rewrites.in(read, history).lasting().excuse(put::equals) instanceof Excuse unsettled) {
            history.tally().excused(getClass(), unsettled);
            return true;
        }
        return history.documents().changesOf(read.key()).stream()
                .filter(change -> change.amount() > 0 && put.hasSeen(change))
                .anyMatch(change -> RepeatedChanges.excuses(getClass(), change, read, history));
    }

    /**
     * Returns whether the error is one of {@code errors}, alone or together with forgotten sums.
     *
     * @param counted the changes whose increments are expected anyway, and so must not count again
     */
    private boolean isExplained(long error, Set<Long> errors, BitSet counted, Read read, History history) {
        if (errors.contains(error)) {
            return true;
        }
        boolean isSumKept = history.documents().changesOf(read.key()).stream()
                        .filter(write -> history.storedDocuments().isUninformed(write, read.answeredNanos()))
                        .flatMapToLong(write -> forgottenSums(write, counted, read, history))
                        .anyMatch(sum -> errors.contains(error - sum))
                || isExplainedWithRevived(error, errors, counted, read, history);
        if (isSumKept) {
            history.tally().excused(getClass(), Excuse.MEMORY_EXCEEDED);
        }
        return isSumKept;
    }

    private boolean isExplainedWithRevived(long error, Set<Long> errors, BitSet counted, Read read, History history) {
        BitSet all = history.storedDocuments().revivedIn(read);
        all.or(counted);
        long revived = sumOf(all, history) - sumOf(counted, history);
        return revived > 0 && isExplained(error - revived, errors, all, read, history);
    }

    private static LongStream forgottenSums(DocumentChange write, BitSet counted, Read read, History history) {
        List<DocumentChange> replaced = history.documents().changesOf(read.key()).stream()
                .filter(change -> change.amount() > 0 && write.hasSeen(change))
                .filter(change -> !counted.get(change.write().number()))
                .toList();
        return history.ledger().forgetting().sumsForgottenBefore(write, replaced, read.answeredNanos());
    }

    private static long sumOf(BitSet changes, History history) {
        return changes.stream()
                .mapToLong(number -> history.documents().change(number).amount())
                .sum();
    }

    private Set<Long> excusedErrors(Read read, History history) {
        Set<Long> errors = new HashSet<>(Set.of(0L));
        for (DocumentChange change : history.documents().changesOf(read.key())) {
            if (change.amount() > 0 && RepeatedChanges.excuses(getClass(), change, read, history)) {
                int copies = history.ledger()
                        .forgetting()
                        .timesApplied(read.key(), change.write().name());
                for (long before : List.copyOf(errors)) {
                    LongStream.range(-1, copies).forEach(times -> errors.add(before + times * change.amount()));
                }
            }
            if (change.amount() > 0 && isRemovalForgotten(change, read, history)) {
                history.tally().excused(getClass(), Excuse.MEMORY_EXCEEDED);
                List.copyOf(errors).forEach(before -> errors.add(before + change.amount()));
            }
        }
        return errors;
    }

    private static boolean isRemovalForgotten(DocumentChange increment, Read read, History history) {
        Forgetting forgetting = history.ledger().forgetting();
        String name = increment.write().name();
        return history.documents().changesOf(read.key()).stream()
                .filter(removal -> removal.hasSeen(increment)
                        && history.storedDocuments().isUninformed(removal, read.answeredNanos()))
                .map(removal -> removal.write().name())
                .anyMatch(removal -> forgetting.isForgottenBefore(read.key(), removal, name, read.answeredNanos()));
    }
}

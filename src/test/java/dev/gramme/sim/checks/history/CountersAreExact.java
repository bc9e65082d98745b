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
import java.util.Set;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that each read of a document counts each increment exactly once: {@code count} is the sum of what the changes
 * have added whose names are there too. All operations of one change take effect together, and so a read that has only
 * the name or only the increment is also wrong.
 *
 * <p>A read is skipped if it shows a put that may have rewritten the count ({@link Rewrites}). If the put can't be
 * settled any longer, the value that it has set may outlast its name, because a delete may remove only the name.
 *
 * <p>The count may be off by the amounts of {@link RepeatedChanges}. It may also keep an increment whose removal was
 * forgotten before the increment arrived, or all that an uninformed delete had read, if that sum was forgotten before
 * the delete arrived.
 *
 * <p>One of the {@link RepeatedChanges} may also count differently for a put's node than for its client. The put then
 * seems to have edited the count, and sets it. Concurrent removals miss that value, so the count may be off by any
 * amount while the value is there. Nothing else is excused.
 */
public final class CountersAreExact implements Checker {
    @Override
    public List<String> violations(History history, List<FinalState> finalStates) {
        List<String> found = new ArrayList<>();
        for (Documents.Shown shown : history.documents().shown()) {
            if (!history.tally().judges(getClass(), excuseForRewriting(shown, history))) {
                continue;
            }
            long expected = shown.content().changes().stream()
                    .mapToLong(number -> history.documents().change(number).amount())
                    .sum();
            if (shown.content().count() != expected
                    && !isExcused(shown.content().count() - expected, shown, history)) {
                found.add(shown.read().describe() + " has the count "
                        + shown.content().count() + ", but its changes "
                        + shown.content().changes() + " have added " + expected);
            }
        }
        return found;
    }

    private static @Nullable Excuse excuseForRewriting(Documents.Shown shown, History history) {
        Rewrites rewrites = Rewrites.in(shown.read(), history);
        Excuse byName = rewrites.excuse(
                put -> shown.content().items().contains(put.write().name()));
        return byName != null
                ? byName
                : rewrites.lasting().excuse(put -> history.storedDocuments().hasSetCount(put, shown.read()));
    }

    private boolean isExcused(long error, Documents.Shown shown, History history) {
        Set<Long> errors = excusedErrors(shown.read(), history);
        if (errors.contains(error)) {
            return true;
        }
        boolean isSumKept = history.documents().changesOf(shown.read().key()).stream()
                .filter(change -> change.kind() == DocumentChange.Kind.DELETE)
                .filter(delete -> history.storedDocuments()
                        .isUninformed(delete, shown.read().answeredNanos()))
                .flatMapToLong(delete -> forgottenSums(delete, shown, history))
                .anyMatch(sum -> errors.contains(error - sum));
        if (isSumKept) {
            history.tally().excused(getClass(), Excuse.MEMORY_EXCEEDED);
        }
        return isSumKept || isSetByMisledPut(shown, history);
    }

    private boolean isSetByMisledPut(Documents.Shown shown, History history) {
        Read read = shown.read();
        List<DocumentChange> all = history.documents().changesOf(read.key());
        return all.stream()
                .filter(put -> shown.content().items().contains(put.write().name())
                        && history.storedDocuments().hasSetCount(put, read))
                .flatMap(put -> all.stream().filter(put::hasSeen))
                .anyMatch(change -> change.amount() > 0 && RepeatedChanges.excuses(getClass(), change, read, history));
    }

    /** Takes only the increments whose names are gone, so that none may count twice. */
    private static LongStream forgottenSums(DocumentChange delete, Documents.Shown shown, History history) {
        BitSet named = shown.content().changes();
        List<DocumentChange> removed = history
                .documents()
                .changesOf(shown.read().key())
                .stream()
                .filter(change -> change.amount() > 0 && delete.hasSeen(change))
                .filter(change -> !named.get(change.write().number()))
                .toList();
        return history.ledger()
                .forgetting()
                .sumsForgottenBefore(delete, removed, shown.read().answeredNanos());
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

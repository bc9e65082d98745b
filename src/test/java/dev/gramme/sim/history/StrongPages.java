package dev.gramme.sim.history;

import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.ring.Key;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * Records a page of a strong bucket as a read of each key that it covers, so that its names, values and omissions must
 * all be linearizable. An omission is excused only while a delete of the key is undecided. Expiry counts as such a
 * delete, because it too is decided by the next get.
 */
public final class StrongPages {
    private static final StrongOperation.Condition PRESENT =
            new StrongOperation.Condition(" of its name", value -> !value.isEmpty());

    private StrongPages() {}

    /** Call it when the page arrives. */
    public static void record(ListedPage page, Function<GetOutcome.Read, Set<String>> namesIn, History history) {
        history.add(page);
        for (Key key : history.strongOperations().keySet().stream()
                .filter(page::covers)
                .toList()) {
            ListOutcome.Entry entry = page.page().entries().stream()
                    .filter(each -> each.name().equals(key.fullName()))
                    .findAny()
                    .orElse(null);
            boolean isExcused = entry == null
                    && hasUndecidedDelete(history.strongOperations().get(key), page.invokedNanos());
            if (history.tally().judges(StrongPages.class, isExcused ? Excuse.UNDECIDED_DELETE : null)) {
                Set<String> value =
                        entry == null ? Set.of() : entry.value() == null ? null : namesIn.apply(entry.value());
                StrongOperation read = new StrongOperation(
                        "page through " + page.asked(),
                        StrongOperation.Kind.READ,
                        entry == null ? StrongOperation.Condition.NONE : PRESENT,
                        page.invokedNanos());
                read.sent();
                read.answered(StrongOperation.Result.DONE, value, page.answeredNanos());
                history.add(key, read);
            }
        }
    }

    private static boolean hasUndecidedDelete(List<StrongOperation> operations, long sinceNanos) {
        long replacedNanos = operations.stream()
                .filter(each -> each.endedNanos() < sinceNanos
                        && !each.changesNothing()
                        && each.kind() != StrongOperation.Kind.PATCH)
                .mapToLong(StrongOperation::invokedNanos)
                .max()
                .orElse(0);
        return operations.stream().filter(StrongOperation::mayHaveActed).anyMatch(each -> switch (each.kind()) {
            case DELETE -> each.endedNanos() >= sinceNanos;
            case PUT_BRIEF -> each.endedNanos() >= (each.changesNothing() ? sinceNanos : replacedNanos);
            case READ, PUT, PATCH -> false;
        });
    }
}

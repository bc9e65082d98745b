package dev.gramme.sim.checks.history;

import dev.gramme.model.ring.Key;
import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.history.FinalState;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.Linearization;
import dev.gramme.sim.history.Losses;
import dev.gramme.sim.history.ProposedWrites;
import dev.gramme.sim.history.StrongOperation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Checks that each key of a strong bucket behaves like a single copy: conditions hold, reads see every write that ended
 * before them, a request that is refused or has failed does nothing, and a repeated one acts once.
 */
public final class StrongKeysAreLinearizable implements Checker {
    @Override
    public List<String> violations(History history, List<FinalState> finalStates) {
        List<String> violations = new ArrayList<>();
        history.strongOperations()
                .forEach((key, operations) ->
                        violation(key, operations, history).ifPresent(found -> violations.add(key + ": " + found)));
        return violations;
    }

    /** A key loses its guarantees together with its votes, and has them again once its owners agree. */
    private Optional<String> violation(Key key, List<StrongOperation> operations, History history) {
        OptionalLong lostNanos = history.losses().votesLostNanos(key);
        if (lostNanos.isEmpty()) {
            history.tally().judged(getClass(), operations.size());
            return violationOfOrder(key, operations, history);
        }
        long soundNanos = history.losses().soundSinceNanos(key);
        Optional<StrongOperation> restart = operations.stream()
                .filter(each -> each.invokedNanos() >= soundNanos && each.hasReplacedValue())
                .min(Comparator.comparingLong(StrongOperation::endedNanos));
        long restartedNanos = restart.map(StrongOperation::endedNanos).orElse(Losses.NEVER);
        for (StrongOperation each : operations) {
            boolean isExcused = each.invokedNanos() > lostNanos.getAsLong() && each.invokedNanos() <= restartedNanos;
            history.tally().judges(getClass(), isExcused ? Excuse.COPIES_LOST : null);
        }
        List<StrongOperation> before = operations.stream()
                .flatMap(each -> each.asOf(lostNanos.getAsLong()).stream())
                .toList();
        return violationOfOrder(key, before, history)
                .or(() -> restart.flatMap(
                                first -> violationOfOrder(key, from(first, key, operations, history), history))
                        .map("after it has recovered its votes, "::concat));
    }

    /**
     * Returns the history that begins with the write {@code first}. The key may have forgotten any earlier write, so
     * one that is still in flight may act again, whatever its client was told.
     */
    private static List<StrongOperation> from(
            StrongOperation first, Key key, List<StrongOperation> operations, History history) {
        long soundNanos = history.losses().soundSinceNanos(key);
        List<StrongOperation> later = new ArrayList<>(List.of(first.withoutPast()));
        operations.stream()
                .filter(each -> each.invokedNanos() > first.endedNanos())
                .forEach(later::add);
        for (StrongOperation write : operations) {
            if (write.equals(first)
                    || write.kind() == StrongOperation.Kind.READ
                    || write.invokedNanos() > first.endedNanos()) {
                continue;
            }
            later.removeIf(other -> other.isRefusedOver(write));
            if ((write.mayHaveActed() && write.endedNanos() >= first.invokedNanos())
                    || (write.invokedNanos() < soundNanos
                            && history.shortenedWindows().mayBeInFlightSince(key, write.name(), soundNanos))) {
                later.add(write.asOf(write.invokedNanos()).orElseThrow());
            }
        }
        return later;
    }

    /** The proposals only help to find an order. Whether there is none is decided by the clients' view alone. */
    private Optional<String> violationOfOrder(Key key, List<StrongOperation> operations, History history) {
        ProposedWrites proposed = history.proposedWrites(key);
        List<StrongOperation> all = history.strongOperations().getOrDefault(key, operations);
        if (Linearization.violation(proposed.narrow(operations, all)).isEmpty()) {
            return Optional.empty();
        }
        List<StrongOperation> withRepeats = withRepeats(key, operations, history);
        return Linearization.violation(proposed.narrow(withRepeats, all))
                .flatMap(found -> Linearization.violation(withRepeats));
    }

    /** Lets each write act again whose retry window was ended by a jump of the time. */
    private List<StrongOperation> withRepeats(Key key, List<StrongOperation> operations, History history) {
        List<StrongOperation> all = new ArrayList<>(operations);
        for (StrongOperation write : operations) {
            if (write.mayHaveActed() && history.shortenedWindows().excuse(key, write.name()) instanceof Excuse excuse) {
                history.tally().excused(getClass(), excuse);
                all.removeIf(other -> other.equals(write) || other.isRefusedOver(write));
                all.addAll(write.actingTwice());
            }
        }
        return all;
    }
}

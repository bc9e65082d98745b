package dev.gramme.sim.checks.history;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.history.FinalState;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.Holdings;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the cluster has in the end all records that one batch has written beneath a key, or none, whatever their
 * client was told. A disk that is lost may have been the only one with a batch, and have passed on only a part of it.
 */
public final class BatchesAreStoredWhole implements Checker {
    /** Of the keys beneath which one batch writes, and nothing else. */
    public static final String PREFIX = "batch";

    @Override
    public List<String> violations(History history, List<FinalState> finalStates) {
        SortedMap<Bytes, SortedMap<Key, Boolean>> isStored = new TreeMap<>();
        for (FinalState state : finalStates) {
            if (state.key().name().startsWith(Bytes.utf8(PREFIX))) {
                isStored.computeIfAbsent(state.key().name(), key -> new TreeMap<>())
                        .put(state.key(), !state.merged().isEmpty());
            }
        }
        return isStored.values().stream()
                .filter(batch -> history.tally().judges(getClass(), excuse(batch.keySet(), history)))
                .filter(batch -> batch.containsValue(true) && batch.containsValue(false))
                .map(batch -> "only a part of a batch is stored: " + batch)
                .toList();
    }

    private static @Nullable Excuse excuse(Set<Key> batch, History history) {
        return history.writes().stream()
                .filter(write -> batch.contains(write.key()))
                .flatMap(write -> write.attempts().stream())
                .map(attempt -> history.losses()
                        .excuseForLosing(
                                Holdings.withAnyKey(batch::contains),
                                attempt.acknowledged() ? attempt.w() : 1,
                                attempt.invokedNanos(),
                                attempt.answeredNanos()))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }
}

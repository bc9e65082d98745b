package dev.gramme.storage;

import dev.gramme.model.version.VersionSet;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/** The states that a test has written, one after the other, to judge what a failure leaves of them. */
final class WrittenStates {
    private record Write(long number, VersionSet state) {}

    private final Map<String, List<Write>> writes = new TreeMap<>();
    private long last;
    /** The number of the last write that is certainly fsynced, and all before it. */
    private long fsynced;

    void wrote(String key, VersionSet state) {
        writes.computeIfAbsent(key, k -> new ArrayList<>()).add(new Write(++last, state));
    }

    /** All writes so far are fsynced. */
    void fsynced() {
        fsynced = last;
    }

    /**
     * Judges what a failure has left, and goes on from there.
     *
     * @return a sentence for each key whose state can't be: a later one was fsynced, or came before something else that
     *     is there
     */
    List<String> check(Function<String, VersionSet> read) {
        Map<String, VersionSet> found = new HashMap<>();
        writes.keySet().forEach(key -> found.put(key, read.apply(key)));
        long reached = fsynced;
        for (Map.Entry<String, List<Write>> key : writes.entrySet()) {
            for (Write write : key.getValue()) {
                boolean isThere = !write.state.isEmpty() && write.state.equals(found.get(key.getKey()));
                reached = isThere ? Math.max(reached, write.number) : reached;
            }
        }
        List<String> wrong = new ArrayList<>();
        for (Map.Entry<String, List<Write>> key : writes.entrySet()) {
            VersionSet state = found.get(key.getKey());
            if (!isPossible(key.getValue(), state, reached)) {
                wrong.add(key.getKey() + " is " + state.context() + "; up to " + fsynced + " was fsynced, and "
                        + reached
                        + " is there, of "
                        + key.getValue().stream()
                                .map(write -> write.number + " " + write.state.context())
                                .toList());
            }
        }
        writes.clear();
        found.forEach((key, state) -> wrote(key, state));
        fsynced();
        return wrong;
    }

    /** Whether the key has {@code state} when the log has all writes up to {@code reached}. */
    private static boolean isPossible(List<Write> writes, VersionSet state, long reached) {
        boolean isPossible = state.isEmpty();
        for (Write write : writes) {
            if (write.state.equals(state)) {
                isPossible = true;
            } else if (write.number <= reached) {
                isPossible = false;
            }
        }
        return isPossible;
    }
}

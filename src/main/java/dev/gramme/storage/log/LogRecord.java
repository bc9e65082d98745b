package dev.gramme.storage.log;

import dev.gramme.protocol.core.Mutation;
import dev.gramme.storage.record.MemtableEntry;
import java.util.ArrayList;
import java.util.List;

/**
 * Mutations that become durable together.
 *
 * @param states one for each {@link Mutation.SetState}, in order; encoded once for the memtable, the cache and the log
 */
public record LogRecord(List<Mutation> mutations, List<MemtableEntry> states) {
    public static LogRecord of(List<Mutation> mutations) {
        List<MemtableEntry> states = new ArrayList<>(mutations.size());
        for (Mutation mutation : mutations) {
            if (mutation instanceof Mutation.SetState set) {
                states.add(MemtableEntry.of(set.state()));
            }
        }
        return new LogRecord(mutations, states);
    }
}

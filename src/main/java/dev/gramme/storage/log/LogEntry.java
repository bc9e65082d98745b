package dev.gramme.storage.log;

import dev.gramme.protocol.core.Mutation;
import dev.gramme.storage.file.MemtableEntry;
import java.util.ArrayList;
import java.util.List;

/**
 * One atomic entry of the commit log: mutations that become durable together. A large state may come with a
 * <em>delta</em>, its difference from the key's previous state (the <em>base</em>), which is then logged in its place.
 *
 * @param states one for each {@link Mutation.SetState}, in order; encoded once for the memtable, the cache and the log
 */
public record LogEntry(List<Mutation> mutations, List<MemtableEntry> states) {
    public static LogEntry of(List<Mutation> mutations) {
        List<MemtableEntry> states = new ArrayList<>(mutations.size());
        for (int i = 0; i < mutations.size(); i++) {
            if (mutations.get(i) instanceof Mutation.SetState set) {
                states.add(MemtableEntry.sharing(set.state()));
            }
        }
        return new LogEntry(mutations, states);
    }

    /** Whether memory can show a part of it. A purge changes a fence and several keys. */
    public boolean hasParts() {
        return mutations.size() != 1 || mutations.getFirst() instanceof Mutation.Purge;
    }

    public boolean hasDeltas() {
        for (int i = 0; i < mutations.size(); i++) {
            if (mutations.get(i) instanceof Mutation.SetState set && set.delta() != null) {
                return true;
            }
        }
        return false;
    }

    /** Returns the entry with whole states in place of deltas. */
    public LogEntry whole() {
        List<Mutation> whole = mutations.stream()
                .map(each -> each instanceof Mutation.SetState set
                        ? new Mutation.SetState(set.partition(), set.key(), set.state())
                        : each)
                .toList();
        return new LogEntry(whole, states);
    }
}

package dev.gramme.storage.log;

import dev.gramme.model.encoding.Slices;
import dev.gramme.protocol.core.Mutation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * The entries that the {@link CommitLog} has yet to write, the oldest first. The log's lock guards it, but any thread
 * may read {@link #mutations} and {@link #bytes}.
 */
final class LogQueue {
    private static final int MAX_GROUP_BYTES = 4 << 20;

    /**
     * An encoded log entry. It does not refer to its mutations, or their values would take memory twice.
     *
     * @param dropsPartition whether the next checkpoint can delete a file once this entry is durable
     */
    record Entry(
            Slices encoded,
            int mutations,
            int bytes,
            boolean mustBeFsynced,
            boolean dropsPartition,
            PersistCallback done) {
        static Entry of(LogEntry logEntry, PersistCallback done) {
            List<Mutation> mutations = logEntry.mutations();
            return new Entry(
                    MutationCodec.encode(logEntry),
                    mutations.size(),
                    MutationCodec.sizeHint(mutations),
                    Mutation.mustBeFsynced(mutations),
                    logEntry.states().isEmpty()
                            && mutations.stream().anyMatch(Mutation.DropPartition.class::isInstance),
                    done);
        }
    }

    private final ArrayDeque<Entry> entries = new ArrayDeque<>();
    private volatile int mutations;
    private volatile long bytes;
    private int drops;
    private long removed;

    void add(Entry entry) {
        entries.add(entry);
        count(entry, 1);
    }

    /** Returns the entries for the next frame, at least one. They stay until they are {@linkplain #remove removed}. */
    List<Entry> firstGroup() {
        List<Entry> group = new ArrayList<>(entries.size());
        long groupBytes = 0;
        for (Entry entry : entries) {
            groupBytes += entry.bytes();
            if (groupBytes > MAX_GROUP_BYTES && !group.isEmpty()) {
                break;
            }
            group.add(entry);
        }
        return group;
    }

    /** Removes so many of the oldest entries. */
    void remove(int count) {
        for (int i = 0; i < count; i++) {
            count(entries.remove(), -1);
        }
        removed += count;
    }

    /** Removes and returns all entries, which will never be written. They don't count as {@link #removed}. */
    List<Entry> abandon() {
        List<Entry> all = List.copyOf(entries);
        entries.clear();
        all.forEach(entry -> count(entry, -1));
        return all;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // The caller holds the log's lock.
    private void count(Entry entry, int sign) {
        mutations += sign * entry.mutations();
        bytes += sign * (long) entry.bytes();
        drops += entry.dropsPartition() ? sign : 0;
    }

    boolean isEmpty() {
        return entries.isEmpty();
    }

    /** How many entries were removed since the start. */
    long removed() {
        return removed;
    }

    int mutations() {
        return mutations;
    }

    long bytes() {
        return bytes;
    }

    boolean dropsPartition() {
        return drops > 0;
    }
}

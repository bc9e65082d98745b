package dev.gramme.storage.hint;

import dev.gramme.protocol.core.Mutation;
import dev.gramme.storage.log.PersistCallback;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * Tracks the partitions in which a crash could bring back a hint that has been dropped. Tombstones must not be purged
 * there, because the old hint could resurrect a deleted value.
 *
 * <p>A hint that is dropped or replaced is gone for readers at once, even if the commit log refuses the change, for
 * example on a full disk. But the disk then still has the old hint, until a checkpoint that began later has ended.
 *
 * <p>The partition's data loop adds changes. The log's thread, or that loop, reports their outcomes.
 */
public final class ReappearingHints {
    /** By partition, changes of hints whose outcome is still open. */
    private final AtomicIntegerArray pending;
    /** By partition, those of them that drop a hint. */
    private final AtomicIntegerArray pendingDrops;
    /** By partition, changes that the log refused, and that the file may not have. */
    private final AtomicIntegerArray refused;

    ReappearingHints(int partitions) {
        this.pending = new AtomicIntegerArray(partitions);
        this.pendingDrops = new AtomicIntegerArray(partitions);
        this.refused = new AtomicIntegerArray(partitions);
    }

    /**
     * Follows the changes of hints in a log entry. Returns the callback to use for it, which calls {@code done} in the
     * end.
     */
    public PersistCallback follow(List<Mutation> logEntry, PersistCallback done) {
        List<Mutation> hints =
                logEntry.stream().filter(ReappearingHints::isOfHint).toList();
        hints.forEach(this::begin);
        return outcome -> {
            hints.forEach(hint -> end(hint, outcome == PersistCallback.Outcome.DURABLE));
            done.persisted(outcome);
        };
    }

    public static boolean isOfHint(Mutation mutation) {
        return mutation instanceof Mutation.SetHint || mutation instanceof Mutation.DropHint;
    }

    private void begin(Mutation hint) {
        pending.incrementAndGet(hint.partition());
        if (hint instanceof Mutation.DropHint) {
            pendingDrops.incrementAndGet(hint.partition());
        }
    }

    private void end(Mutation hint, boolean durable) {
        int partition = hint.partition();
        if (!durable) {
            // Counted as refused before it stops being pending. Otherwise another thread could see neither, and allow a
            // purge.
            refused.incrementAndGet(partition);
        }
        if (hint instanceof Mutation.DropHint) {
            pendingDrops.decrementAndGet(partition);
        }
        pending.decrementAndGet(partition);
    }

    /**
     * Whether a crash could bring back a hint of the partition. A pending change that sets a hint does not count,
     * because that hint is still there, and holds the purge up by itself.
     */
    boolean isPossible(int partition) {
        return pendingDrops.get(partition) > 0 || refused.get(partition) > 0;
    }

    /** Whether a checkpoint is needed to rule that out. */
    public boolean needCheckpoint() {
        for (int partition = 0; partition < refused.length(); partition++) {
            if (refused.get(partition) > 0) {
                return true;
            }
        }
        return false;
    }

    /**
     * Call this before a checkpoint begins. Returns how many refused changes it settles, by partition, for {@link
     * #checkpointed}. It settles none of a partition that has pending changes. Say that a hint is still queued for the
     * log, and its drop was refused: the hint then goes to a segment that this checkpoint keeps, and a replay would
     * bring it back.
     */
    public SortedMap<Integer, Integer> beforeCheckpoint() {
        SortedMap<Integer, Integer> settled = new TreeMap<>();
        for (int partition = 0; partition < refused.length(); partition++) {
            int count = refused.get(partition);
            if (count > 0 && pending.get(partition) == 0) {
                settled.put(partition, count);
            }
        }
        return settled;
    }

    /** The checkpoint has ended: the file has all changes, and the log before it is never replayed. */
    public void checkpointed(SortedMap<Integer, Integer> settled) {
        settled.forEach((partition, count) -> refused.addAndGet(partition, -count));
    }
}

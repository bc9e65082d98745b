package dev.gramme.storage.partition.due;

import dev.gramme.storage.file.IndexKeys;
import dev.gramme.storage.sstable.DeadlineCause;
import dev.gramme.storage.sstable.Deadlines;
import dev.gramme.storage.sstable.EntryCursor;
import dev.gramme.storage.sstable.Snapshot;
import dev.gramme.storage.sstable.Sstable;
import dev.gramme.storage.sstable.SstableEntry;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Walks over those {@linkplain Deadlines.Slices slices} of one SSTable's purge times or stub times in which a key may
 * be due, so that a search reads what has become due, and not the whole index.
 *
 * <p>A deadline that has passed stays in its SSTable until a merge, even when a newer SSTable has replaced it. So the
 * walk looks each due key up in the newer SSTables, and notes the earliest deadline of the slice that none of them
 * replaces. Later searches skip the slice until that time.
 */
public final class DueSlices implements EntryCursor {
    /** About a block. Beyond that, a lookup is cheaper than stepping through the entries. */
    private static final int MAX_STEPS = 128;

    private final Sstable sstable;
    private final Deadlines.Slices slices;
    private final List<NewerSstable> newer;
    private final byte[] index;
    private final byte[] from;
    private final long wallMillis;
    private final ArrayDeque<SstableEntry> entries = new ArrayDeque<>();
    private int nextSlice;

    /** Continues after the slice that was read last, whose successor begins with {@link #following}. */
    private @Nullable EntryCursor cursor;

    private @Nullable SstableEntry following;

    private DueSlices(Sstable sstable, List<Sstable> newer, byte[] from, DeadlineCause cause, long wallMillis) {
        this.sstable = sstable;
        this.slices = sstable.slices(cause);
        this.newer = newer.stream().map(NewerSstable::new).toList();
        this.index = Deadlines.indexByToken(cause);
        this.from = from;
        this.wallMillis = wallMillis;
        this.nextSlice = slices.of(tokenOf(from));
    }

    /** Implements {@link SearchedPartition#deadlines} for a partition's file. */
    public static EntryCursor of(Snapshot file, byte[] from, DeadlineCause cause, long wallMillis) {
        // Only the purge and stub times have slices. Any other index is read entry by entry.
        if (!cause.isIndexedByToken()) {
            return file.mayBeDue(cause, wallMillis) ? file.cursor(from) : EMPTY;
        }
        List<Sstable> sstables = file.sstables();
        List<EntryCursor> due = new ArrayList<>();
        for (int i = 0; i < sstables.size(); i++) {
            if (sstables.get(i).mayBeDue(cause, wallMillis)) {
                due.add(new DueSlices(sstables.get(i), sstables.subList(0, i), from, cause, wallMillis));
            }
        }
        return file.merged(due);
    }

    @Override
    public @Nullable SstableEntry next() {
        for (; entries.isEmpty() && nextSlice < slices.count(); nextSlice++) {
            if (slices.earliestMillis(nextSlice) <= wallMillis) {
                read(nextSlice);
            } else {
                // The slice is skipped, so the next one that is read needs a new cursor.
                cursor = null;
            }
        }
        return entries.poll();
    }

    /**
     * Reads the whole slice, even if the page begins or ends within it, because the earliest deadline that is noted
     * must hold for all of it. A replaced deadline becomes a removal: the slice of the newer SSTable may be skipped,
     * and then nothing else would keep the key from being reported as due.
     */
    private void read(int slice) {
        EntryCursor stored = cursor;
        if (stored == null) {
            byte[] token =
                    ByteBuffer.allocate(Long.BYTES).putLong(slices.first(slice)).array();
            stored = sstable.cursor(Deadlines.key(index, token), /* backwards= */ false);
            cursor = stored;
            following = stored.next();
        }
        long earliest = Long.MAX_VALUE;
        for (; following instanceof SstableEntry entry && isIn(slice, entry); following = stored.next()) {
            long millis = entry.isRemoval() ? Long.MAX_VALUE : Deadlines.millisOf(entry.value());
            boolean isReplaced = millis <= wallMillis && newer.stream().anyMatch(other -> other.has(entry.key()));
            earliest = isReplaced ? earliest : Math.min(earliest, millis);
            if (Arrays.compareUnsigned(entry.key(), from) >= 0) {
                entries.add(
                        isReplaced ? new SstableEntry(entry.key(), SstableEntry.Kind.REMOVAL, entry.value()) : entry);
            }
        }
        slices.setEarliestMillis(slice, earliest);
    }

    private boolean isIn(int slice, SstableEntry entry) {
        return IndexKeys.startsWith(entry.key(), index)
                && (slice + 1 == slices.count()
                        || Long.compareUnsigned(tokenOf(entry.key()), slices.first(slice + 1)) < 0);
    }

    private long tokenOf(byte[] key) {
        // The first page of a search begins at the bare prefix of the index, which has no token.
        return key.length == index.length ? 0 : ByteBuffer.wrap(key).getLong(index.length);
    }

    /** Looks up keys in ascending order. */
    private final class NewerSstable {
        private final Sstable other;
        private @Nullable EntryCursor rest;
        private @Nullable SstableEntry head;

        NewerSstable(Sstable other) {
            this.other = other;
        }

        boolean has(byte[] key) {
            if (!other.mayContain(tokenOf(key))) {
                return false;
            }
            for (int steps = 0;
                    rest == null || (head != null && Arrays.compareUnsigned(head.key(), key) < 0);
                    steps++) {
                if (rest == null || steps == MAX_STEPS) {
                    rest = other.cursor(key, /* backwards= */ false);
                }
                head = rest.next();
            }
            return head != null && Arrays.equals(head.key(), key);
        }
    }
}

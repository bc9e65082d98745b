package dev.gramme.storage.partition;

import dev.gramme.model.version.VersionSet;
import dev.gramme.storage.file.IndexKeys;
import dev.gramme.storage.file.MemtableEntry;
import dev.gramme.storage.memory.PackedMap;
import dev.gramme.storage.run.Deadlines;
import dev.gramme.storage.run.EntryCursor;
import dev.gramme.storage.run.RunEntry;
import dev.gramme.storage.run.Section;
import dev.gramme.storage.run.Snapshot;
import java.util.Arrays;
import java.util.NavigableSet;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds one page of a partition's keys whose {@linkplain Deadlines deadline} has passed: the time from which a key is
 * deleted or expired. The partition's file has an index of these times; for the recent writes in the memtable they are
 * computed from the states. It serves {@link PurgeSearch} and {@link ExpirySearch}. Call {@link #searchFile} first and
 * {@link #searchMemtable} second, so that the memtable's newer entries override those of the file. Either may end the
 * page early, when it has found or read enough.
 */
final class DueKeys {
    /** The most bytes that one page examines in the file, and again in the memtable. */
    private static final int MAX_BYTES = 512 << 10;
    /** The fixed cost of examining a key, expressed in bytes read. */
    private static final int KEY_BYTES = 16;

    private final byte[] first;
    private final byte[] prefix;
    private final int maxKeys;
    /** The kind of deadline to look for: a purge, or the expiry time in one attribute of a table. */
    private final int cause;

    private final long wallMillis;
    private final NavigableSet<byte[]> due = new TreeSet<>(Arrays::compareUnsigned);
    private byte @Nullable [] last;

    /** Searches the keys from {@code first} on that begin with {@code prefix}. */
    DueKeys(byte[] first, byte[] prefix, int maxKeys, int cause, long wallMillis) {
        this.first = first;
        this.prefix = prefix;
        this.maxKeys = maxKeys;
        this.cause = cause;
        this.wallMillis = wallMillis;
    }

    void searchFile(@Nullable Snapshot file, Section section) {
        if (file == null || !file.mayBeDue(cause, wallMillis)) {
            return;
        }
        long bytes = 0;
        EntryCursor entries = file.cursor(section.key(first), false);
        for (RunEntry entry = entries.next(); entry != null; entry = entries.next()) {
            byte[] key = entry.name();
            bytes += KEY_BYTES + key.length + entry.value().length;
            if (!offer(key, entry.isRemoval() ? null : entry.value(), bytes)) {
                return;
            }
        }
    }

    /**
     * @param entries of the memtable, from {@code first} on
     * @param state returns an entry's state; null if it certainly has no deadline
     */
    void searchMemtable(
            Iterable<PackedMap.Entry> entries,
            Function<PackedMap.Entry, @Nullable MemtableEntry> state,
            Function<VersionSet, byte @Nullable []> deadlines) {
        long bytes = 0;
        for (PackedMap.Entry entry : entries) {
            MemtableEntry newest = isInPage(entry.key()) ? state.apply(entry) : null;
            bytes += KEY_BYTES + entry.key().length + (newest == null ? 0 : newest.bytes().length);
            if (!offer(entry.key(), newest == null ? null : deadlines.apply(newest.state()), bytes)) {
                return;
            }
        }
    }

    private boolean isInPage(byte[] key) {
        return IndexKeys.startsWith(key, prefix) && (last == null || Arrays.compareUnsigned(key, last) <= 0);
    }

    /** Returns whether the source, which has looked at {@code bytes} by now, should continue. */
    private boolean offer(byte[] key, byte @Nullable [] deadlines, long bytes) {
        if (!isInPage(key)) {
            return false;
        }
        if (deadlines != null && Deadlines.isDue(deadlines, cause, wallMillis)) {
            due.add(key);
        } else {
            due.remove(key);
        }
        // Either limit moves the page's end down, and keys beyond it are left for the next page.
        if (bytes >= MAX_BYTES) {
            last = key;
            due.tailSet(key, false).clear();
        }
        if (due.size() > maxKeys) {
            due.removeLast();
            last = due.last();
        }
        return true;
    }

    SortedSet<byte[]> keys() {
        return due;
    }

    /** The key with which the page ends; null if the search has reached its end. */
    byte @Nullable [] last() {
        return last;
    }
}

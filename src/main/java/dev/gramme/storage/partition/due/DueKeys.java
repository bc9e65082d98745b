package dev.gramme.storage.partition.due;

import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.storage.file.IndexKeys;
import dev.gramme.storage.sstable.DeadlineCause;
import dev.gramme.storage.sstable.Deadlines;
import dev.gramme.storage.sstable.EntryCursor;
import dev.gramme.storage.sstable.SstableEntry;
import java.util.Arrays;
import java.util.Iterator;
import java.util.NavigableSet;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds one page of a partition's keys whose {@linkplain Deadlines deadline} has passed: the time from which a key is
 * deleted or expired. The partition's file has an index of these times; for the recent writes in the memtable they are
 * computed from the states. It serves {@link DueSearch}. Call {@link #searchFile} first and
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
    /** The kind of deadline to look for: a purge, a stub, or the expiry time in one attribute of a table. */
    private final DeadlineCause cause;

    private final long wallMillis;
    private final NavigableSet<byte[]> due = new TreeSet<>(Arrays::compareUnsigned);
    private byte @Nullable [] last;

    /** Searches the keys from {@code first} on that begin with {@code prefix}. */
    DueKeys(byte[] first, byte[] prefix, int maxKeys, DeadlineCause cause, long wallMillis) {
        this.first = first;
        this.prefix = prefix;
        this.maxKeys = maxKeys;
        this.cause = cause;
        this.wallMillis = wallMillis;
    }

    /** @param index the bytes with which the entries of the index begin, ahead of their keys */
    void searchFile(SearchedPartition partition, byte[] index) {
        long bytes = 0;
        EntryCursor entries = partition.deadlines(Deadlines.key(index, first), cause, wallMillis);
        while (entries.next() instanceof SstableEntry entry && IndexKeys.startsWith(entry.key(), index)) {
            byte[] key = Arrays.copyOfRange(entry.key(), index.length, entry.key().length);
            bytes += KEY_BYTES + key.length + entry.value().length;
            if (!offer(key, entry.isRemoval() ? null : entry.value(), bytes)) {
                return;
            }
        }
    }

    /** @param changes from {@code first} on */
    void searchMemtable(Iterator<SearchedPartition.Recent> changes, Function<VersionSet, byte @Nullable []> deadlines) {
        long bytes = 0;
        while (changes.hasNext()) {
            SearchedPartition.Recent change = changes.next();
            VersionSet state = isInPage(change.key()) ? change.state().get() : null;
            bytes += KEY_BYTES + change.key().length + (state == null ? 0 : StateCodec.sizeHint(state));
            if (!offer(change.key(), state == null ? null : deadlines.apply(state), bytes)) {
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
            // The file may have offered this key as due, and the memtable's newer state overrides that.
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

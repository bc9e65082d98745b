package dev.gramme.storage.sstable;

import dev.gramme.storage.file.IndexKeys;
import dev.gramme.storage.file.MemtableEntry;
import dev.gramme.storage.file.StateKeys;
import java.util.Arrays;
import java.util.Iterator;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A few megabytes of states and removals, which a {@link FileRewrite} collects in memory and then writes to the new
 * partition file as one SSTable. The writer needs the keys both in token order and in the order of bucket and name.
 * A {@code rowKey} is a key as {@link StateKeys} encodes it, token first. Not thread-safe.
 */
public final class Batch implements Changes {
    /** About the memory of an entry's objects. */
    private static final int ENTRY_BYTES = 160;

    private final SortedMap<byte[], MemtableEntry> byToken = new TreeMap<>(Arrays::compareUnsigned);
    private final SortedMap<byte[], byte[]> byName = new TreeMap<>(Arrays::compareUnsigned);
    private long bytes;

    public void put(byte[] rowKey, MemtableEntry entry) {
        byToken.put(rowKey, entry);
        byName.put(IndexKeys.ofRowKey(rowKey), rowKey);
        bytes += ENTRY_BYTES + 2L * rowKey.length + entry.bytes().length;
    }

    /** The memory that the batch takes. */
    long bytes() {
        return bytes;
    }

    @Override
    public Iterator<byte[]> byToken(int readAheadBytes) {
        return byToken.keySet().iterator();
    }

    @Override
    public Iterator<byte[]> byName(boolean withSortKey) {
        return byName.values().stream()
                .filter(rowKey -> StateKeys.hasSortKey(rowKey) == withSortKey)
                .iterator();
    }

    @Override
    public @Nullable MemtableEntry get(byte[] rowKey, int maxBytes) {
        // The entries are whole objects in memory already, so cutting one to maxBytes would save nothing.
        return byToken.get(rowKey);
    }
}

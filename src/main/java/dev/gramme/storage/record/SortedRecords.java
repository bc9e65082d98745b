package dev.gramme.storage.record;

import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.replica.StoreBrokenException;
import org.h2.mvstore.MVMap;
import org.jspecify.annotations.Nullable;

/**
 * The states of keys with a sort key, in a map of their own by {@link IndexKeys}. So a page of them lies in
 * neighbouring pages of the file. The map by token has only their headers, for Merkle trees and for scans by token.
 */
public final class SortedRecords {
    private static final String MAP = "sorted";

    private final RecordFile file;
    private final LargeStates largeStates;
    /** Null until the file has its first such key. */
    private volatile @Nullable RecordMap records;

    SortedRecords(RecordFile file, LargeStates largeStates) {
        this.file = file;
        this.largeStates = largeStates;
        this.records = file.hasMap(MAP) ? open() : null;
    }

    private RecordMap open() {
        return new RecordMap(file.file(), file.map(MAP), largeStates);
    }

    /** The entries; null if the file has never had one. */
    public @Nullable MVMap<byte[], byte[]> entries() {
        RecordMap map = records;
        return map == null ? null : map.entries();
    }

    public long size() {
        MVMap<byte[], byte[]> entries = entries();
        return entries == null ? 0 : entries.sizeAsLong();
    }

    /** The state; null if there is none. */
    public @Nullable VersionSet read(byte[] indexKey) {
        RecordMap map = records;
        byte[] record = map == null ? null : map.get(indexKey);
        return map == null || record == null ? null : map.decode(indexKey, record);
    }

    /** The state that belongs to a header in the map by token. */
    VersionSet behind(byte[] key, byte[] header) {
        byte[] indexKey = IndexKeys.ofRecord(key);
        RecordMap map = records;
        byte[] record = map == null ? null : map.get(indexKey);
        if (map == null || record == null || !RecordFormat.isHeaderOf(file.file(), key, header, record)) {
            throw new StoreBrokenException(
                    "the file " + file.file() + " lacks the state of the key " + RecordFormat.hex(key));
        }
        return map.decode(indexKey, record);
    }

    /**
     * A cursor before {@code first}, or before the key that follows it in this direction; null if there are no keys.
     */
    public @Nullable RecordCursor cursor(byte[] first, boolean backwards) {
        RecordMap map = records;
        return map == null ? null : new RecordCursor(file.file(), map.cursor(first, backwards), map::decode);
    }

    void put(byte[] indexKey, MemtableEntry entry) {
        RecordMap map = records;
        if (map == null) {
            map = open();
            records = map;
        }
        map.put(indexKey, entry);
    }
}

package dev.gramme.storage.partition.files;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.VersionSet;
import dev.gramme.storage.file.MemtableEntry;
import dev.gramme.storage.file.StateKeys;
import dev.gramme.storage.sstable.Batch;
import dev.gramme.storage.sstable.Changes;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/** Writes SSTables to a file directly, without the memtable or the log. */
public final class ForgedSstables {
    private ForgedSstables() {}

    public static void add(PartitionFiles files, int partition, Map<Key, MemtableEntry> states) {
        Batch batch = new Batch();
        states.forEach((key, entry) -> batch.put(StateKeys.of(key), entry));
        files.writer().flush(partition, revision -> batch);
        files.known().changedUnseen(partition);
    }

    /** Adds a key that the key index lacks. */
    public static void addWithoutName(PartitionFiles files, int partition, Key key, VersionSet state) {
        files.writer().flush(partition, revision -> new Changes() {
            @Override
            public Iterator<byte[]> byToken(int readAheadBytes) {
                return List.of(StateKeys.of(key)).iterator();
            }

            @Override
            public Iterator<byte[]> byName(boolean withSortKey) {
                return Collections.emptyIterator();
            }

            @Override
            public MemtableEntry get(byte[] rowKey, int maxBytes) {
                return MemtableEntry.of(state);
            }
        });
    }
}

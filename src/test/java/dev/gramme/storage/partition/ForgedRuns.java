package dev.gramme.storage.partition;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.VersionSet;
import dev.gramme.storage.record.MemtableEntry;
import dev.gramme.storage.record.RecordKeys;
import dev.gramme.storage.run.Changes;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;

/** Writes runs as only a fault in memory would. */
public final class ForgedRuns {
    private ForgedRuns() {}

    /** Adds a key that the key index lacks. */
    public static void addWithoutName(PartitionFiles files, int partition, Key key, VersionSet state) {
        files.writer().flush(partition, revision -> new Changes() {
            @Override
            public Iterator<byte[]> byToken() {
                return List.of(RecordKeys.of(key)).iterator();
            }

            @Override
            public Iterator<byte[]> byName(boolean withSortKey) {
                return Collections.emptyIterator();
            }

            @Override
            public MemtableEntry get(byte[] record, int maxBytes) {
                return MemtableEntry.of(state);
            }
        });
    }
}

package dev.gramme.protocol.index;

import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.outbox.EntryState;
import java.util.BitSet;

/**
 * Names the <em>markers</em>: hidden keys that record when a {@link Pass} last built or checked a secondary index for
 * one partition. An index is complete once each partition has a marker, or is {@linkplain EmptyPartitions covered} by
 * one. A marker is stored and replicated like an entry of the index, and must lie in the partition that it is about. So
 * its key is the first of "0", "1", "2", ... that hashes into that partition. Its sort key is the name of the hidden
 * bucket that holds the index's entries.
 */
public final class PassMarkers {
    private static final String BUCKET = Entries.HIDDEN;

    /** By partition. */
    private final Bytes[] names;

    /** @param partitions the number of partitions in the ring */
    public PassMarkers(int partitions) {
        names = new Bytes[partitions];
        for (int number = 0, found = 0; found < partitions; number++) {
            Key key = Key.of(BUCKET, String.valueOf(number));
            int partition = key.token().partition(partitions);
            if (names[partition] == null) {
                names[partition] = key.name();
                found++;
            }
        }
    }

    /** @param hidden the bucket of an index */
    public Key of(String hidden, int partition) {
        return Key.of(BUCKET, new FullName(names[partition], Bytes.utf8(hidden)), names.length);
    }

    /** Returns the partitions in which the index is built, as far as the state of this partition's marker tells. */
    public static BitSet builtBy(int partition, VersionSet marker) {
        EntryState state = EntryState.of(marker);
        BitSet built = MarkerValue.of(state).covered();
        built.set(partition, state.isPresent());
        return built;
    }

    /** Returns all markers of a partition. */
    KeyRange all(int partition) {
        return KeyRange.ofRecords(BUCKET, names[partition], Bytes.EMPTY, /* to= */ null, /* backwards= */ false);
    }

    /** Returns the bucket of the index to which an entry or a marker belongs. */
    static String indexOf(Key entry) {
        return isMarker(entry) ? entry.sort().text() : entry.bucket();
    }

    public static boolean isMarker(Key entry) {
        return entry.bucket().equals(BUCKET);
    }
}

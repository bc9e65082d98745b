package dev.gramme.protocol.changes;

import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.FieldCodec;
import dev.gramme.protocol.outbox.EntryState;
import java.util.List;

/**
 * The entry in the outbox that says that a key has changed.
 *
 * @param isDeferred whether it waits for the end of a ring change in which most of the key's owners depart. They may
 *     answer a reader without the write, so the key is announced a second time
 */
record Notice(Key key, boolean isDeferred) {
    /**
     * Whether an entry of the outbox is a notice. Its bucket serves only as that mark; the changed key's bucket is in
     * its name.
     */
    static boolean isOne(Key entry) {
        return entry.bucket().equals(ChangeStream.PAGES);
    }

    /**
     * Whether the entry is a notice about this bucket that a flush must wait for. Only a final flush waits for deferred
     * ones, because any other would then last as long as the ring change.
     */
    static boolean isDueFor(Key entry, String bucket, boolean isFinalFlush) {
        return isOne(entry)
                && of(entry) instanceof Notice(Key key, boolean isDeferred)
                && (isFinalFlush || !isDeferred)
                && key.bucket().equals(bucket);
    }

    static Notice of(Key entry) {
        ByteReader in = new ByteReader(entry.name());
        return new Notice(FieldCodec.readKey(in), in.remaining() > 0);
    }

    /** The name of the entry is the encoded key, followed by one byte if the notice is deferred. */
    Key entry() {
        ByteWriter name = FieldCodec.writeKey(new ByteWriter(64), key);
        return new Key(ChangeStream.PAGES, (isDeferred ? name.flag(true) : name).toBytes());
    }

    /** Returns what the outbox stores with a notice: when it was added, and {@link #sinceMillis}. */
    static EntryState state(long wallMillis, long sinceMillis) {
        Bytes since = new ByteWriter(Long.BYTES).varint(sinceMillis).toBytes();
        return new EntryState(
                HybridLogicalClock.firstOf(wallMillis), /* isPresent= */ true, /* expiresMillis= */ 0, since);
    }

    /** The key was not deleted, and has not expired, before this time. It is 0 in a notice of an earlier release. */
    static long sinceMillis(EntryState state) {
        return state.projection().isEmpty() ? 0 : new ByteReader(state.projection()).varint("a time");
    }

    /**
     * Returns that time for a change. A write may arrive long after it was made, and the key may have been deleted
     * right after it. A renewal or a revision keeps the time of its write, however old, so it counts from now.
     */
    static long sinceMillis(VersionSet before, VersionSet after, long wallMillis) {
        List<Dot> known = before.siblings().stream().map(Version::dot).toList();
        boolean hasNewWrite = after.siblings().stream().anyMatch(sibling -> !known.contains(sibling.dot()));
        return hasNewWrite || after.unexpired(wallMillis).values().isEmpty()
                ? HybridLogicalClock.millis(after.latestTime())
                : wallMillis;
    }
}

package dev.gramme.protocol.changes;

import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.ring.Key;
import dev.gramme.protocol.codec.FieldCodec;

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
}

package dev.gramme.runtime;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.encoding.MalformedException;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.codec.MessageCodec;
import dev.gramme.protocol.message.Message;
import java.util.ArrayList;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Encodes bucket properties for the disk, as the same message by which nodes exchange them. */
final class PersistedBuckets {
    private PersistedBuckets() {}

    static byte[] encode(SortedMap<String, BucketProperties> buckets) {
        return MessageCodec.encode(new Message.BucketTable(new ArrayList<>(buckets.values())))
                .array();
    }

    /** @throws StartRefusedException if the bytes are not bucket properties */
    static SortedMap<String, BucketProperties> decode(byte @Nullable [] blob) {
        SortedMap<String, BucketProperties> buckets = new TreeMap<>();
        if (blob == null) {
            return buckets;
        }
        try {
            if (MessageCodec.decode(Bytes.of(blob)) instanceof Message.BucketTable table) {
                table.buckets().forEach(b -> buckets.put(b.bucket(), b));
                return Collections.unmodifiableSortedMap(buckets);
            }
            throw new StartRefusedException(
                    "the data directory's bucket properties can't be read: they hold another kind of message");
        } catch (MalformedException e) {
            throw new StartRefusedException(
                    "the data directory's bucket properties can't be read: " + e.getMessage()
                            + ". If a newer version of the program wrote them, start that version",
                    e);
        }
    }
}

package dev.gramme.transport;

import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.codec.MessageCodec;
import dev.gramme.protocol.message.BulkPiece;
import dev.gramme.protocol.message.Message;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the messages for all peers. A write sends the same message object to several replicas in a row, so the last
 * such encoding is remembered and reused. Any thread.
 */
final class MessageEncoder {
    private record Encoded(Message message, Bytes bytes) {}

    /** It holds the largest piece of a bulk copy while there are clients. A large array costs fresh pages of memory. */
    private static final int MAX_SCRATCH_BYTES = 512 << 10;

    private volatile @Nullable Encoded last;
    /** A buffer that is reused for the next message; null while a thread uses it. */
    private final AtomicReference<@Nullable ByteWriter> scratch = new AtomicReference<>();

    Bytes encode(Message message) {
        if (!(message instanceof Message.ReplicaPut)) {
            return encodeNew(message);
        }
        Encoded known = last;
        if (known == null || known.message != message) {
            known = new Encoded(message, encodeNew(message));
            last = known;
        }
        return known.bytes;
    }

    private Bytes encodeNew(Message message) {
        if ((message instanceof BulkPiece || message instanceof Message.StatesPage)
                && MessageCodec.sizeHint(message) > MAX_SCRATCH_BYTES) {
            // These would outgrow the scratch array, in several steps.
            return MessageCodec.encode(message);
        }
        ByteWriter taken = scratch.getAndSet(null);
        ByteWriter out = taken == null ? new ByteWriter(4 << 10) : taken.clear();
        MessageCodec.encode(message, out);
        Bytes encoded = out.toBytes();
        if (out.size() <= MAX_SCRATCH_BYTES) {
            scratch.set(out);
        }
        return encoded;
    }

    /** Lets go of the last message, which may be large. */
    void forget() {
        last = null;
    }
}

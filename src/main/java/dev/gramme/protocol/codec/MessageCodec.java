package dev.gramme.protocol.codec;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.encoding.MalformedException;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.message.Message;

/**
 * Converts the messages between nodes to bytes and back. This is the entry point for other packages;
 * {@link MessageEncoder} and {@link MessageDecoder} do the work.
 *
 * <p>A <i>format</i> is a numbered revision of the wire protocol, and each member announces the newest one that it
 * understands. An encoded message consists of the number of the oldest format that can express it, its
 * {@link MessageType}, and its fields. Equal messages have equal bytes. The ordinals of the enum constants inside
 * messages are part of the format too. The package description says what may change, and how nodes with different
 * versions work together.
 */
public final class MessageCodec {
    /** The newest format that this version understands. */
    public static final int FORMAT = 16;

    /** The newest format of the first release. Every member understands it. */
    public static final int RELEASED_FORMAT = 5;

    private MessageCodec() {}

    public static Bytes encode(Message message) {
        ByteWriter out = new ByteWriter(sizeHint(message));
        encode(message, out);
        return out.toBytes();
    }

    /** Appends {@code message} to {@code out}, without a copy. */
    public static void encode(Message message, ByteWriter out) {
        MessageEncoder.encode(message, out);
    }

    /**
     * Returns the oldest format that can express {@code message}. A node that does not understand it must not be sent
     * the message.
     */
    public static int formatOf(Message message) {
        return MessageFormats.of(message);
    }

    /** Returns the format that every member must understand while a bucket has these properties; 0 for any. */
    public static int formatFor(BucketProperties bucket) {
        return MessageFormats.requiredBy(bucket);
    }

    /** Estimates how many bytes {@code message} takes. */
    public static int sizeHint(Message message) {
        return MessageSizes.of(message);
    }

    /**
     * @throws UnsupportedMessageException if the message is newer than this version
     * @throws MalformedException if the bytes are not a message
     */
    public static Message decode(Bytes bytes) {
        return decode(new ByteReader(bytes));
    }

    /** Does the same as {@link #decode(Bytes)} with everything that {@code in} has left. */
    public static Message decode(ByteReader in) {
        return MessageDecoder.decode(in);
    }
}

package dev.gramme.protocol.codec;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.encoding.MalformedException;
import dev.gramme.model.encoding.SliceWriter;
import dev.gramme.model.encoding.Slices;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.message.Message;
import org.jspecify.annotations.Nullable;

/**
 * Converts the messages between nodes to bytes and back. This is the entry point for other packages;
 * {@link MessageTypes} says how each message is handled.
 *
 * <p>Each member announces the newest format that it understands. An encoded message consists of the number of the
 * oldest format that can express it, its {@link MessageType}, and its fields. Equal messages have equal bytes. The
 * ordinals of the enum constants inside messages are part of the format too. The package description says what may
 * change, and how nodes with different versions work together.
 */
public final class MessageCodec {
    /** The newest format that this version understands. */
    public static final int FORMAT = 19;

    /** The newest format of the first release. Every member understands it. */
    public static final int RELEASED_FORMAT = 5;

    /** Takes the parts of a large message straight from the frames that carry them. */
    public interface Fragments {
        /**
         * Returns the message that this fragment completes; null if it completes none.
         *
         * @param header the fragment without its part
         * @param part valid only during the call
         */
        @Nullable
        Message add(Message.Fragment header, ByteReader part);
    }

    private MessageCodec() {}

    public static Bytes encode(Message message) {
        ByteWriter out = new ByteWriter(sizeHint(message));
        encode(message, out);
        return out.toBytes();
    }

    /** Encodes the message without copying its large values. */
    public static Slices slices(Message message) {
        SliceWriter out = new SliceWriter();
        encode(message, out);
        return out.toSlices();
    }

    /** Encodes a {@link Message.Fragment} with a range of an encoded message, without copying that. */
    public static Slices fragment(long number, Lane lane, Slices whole, int from, int to) {
        Bytes empty = encode(new Message.Fragment(number, lane.ordinal(), whole.size(), from, Bytes.EMPTY));
        // That encoding ends with one byte for the length of the empty part. Replace it by the real length, and append
        // the range.
        ByteWriter header = new ByteWriter(2 * empty.size()).raw(empty.array(), 0, empty.size() - 1);
        return whole.rangeBehind(header.count(to - from).toBytes(), from, to);
    }

    /** Appends {@code message} to {@code out}, without a copy. */
    public static void encode(Message message, ByteWriter out) {
        MessageType<?> type = MessageTypes.of(message);
        int format = type.formatOf(message);
        type.writeFields(out.u8(format).u8(type.number()), format, message);
    }

    /**
     * Returns the oldest format that can express {@code message}. A node that does not understand it must not be sent
     * the message.
     */
    public static int formatOf(Message message) {
        return MessageTypes.of(message).formatOf(message);
    }

    /** Returns the format that every member must understand while a bucket has these properties; 0 for any. */
    public static int formatFor(BucketProperties bucket) {
        return MessageFormats.requiredBy(bucket);
    }

    /** Estimates how many bytes {@code message} takes. */
    public static int sizeHint(Message message) {
        return MessageTypes.of(message).sizeOf(message);
    }

    /** Returns the lane in which {@code message} waits if its encoding has this size. */
    public static Lane laneOf(Message message, int sizeBytes) {
        return MessageTypes.of(message).lane().forSize(sizeBytes);
    }

    /**
     * @throws UnsupportedMessageException if the message is newer than this version
     * @throws MalformedException unless the bytes are exactly one message, in the oldest format that can express it
     */
    public static Message decode(Bytes bytes) {
        return decode(new ByteReader(bytes));
    }

    /** Does the same as {@link #decode(Bytes)} with everything that {@code in} has left. */
    public static Message decode(ByteReader in) {
        return decode(in, null);
    }

    /** @param fragments if given, a fragment goes there, and yields the message that it completes or else its header */
    public static Message decode(ByteReader in, @Nullable Fragments fragments) {
        int format = in.u8("the format's version");
        int number = in.u8("the message's type");
        if (format > FORMAT) {
            throw new UnsupportedMessageException("a message of type " + number + " in format " + format
                    + "; this version supports formats up to " + FORMAT);
        }
        if (format < Formats.FIRST) {
            throw in.malformed("a message of format " + format + ", which does not exist");
        }
        MessageType<?> type = MessageTypes.numbered(number);
        if (type == null) {
            throw new UnsupportedMessageException("a message of unknown type " + number + " in format " + format);
        }
        // A fragment in any other format is malformed, which the ordinary path below reports.
        if (fragments != null && type.messageClass() == Message.Fragment.class && format == Formats.FRAGMENTS) {
            return LinkCodec.joinFragment(in, fragments);
        }
        Message message = type.reader().read(in, format);
        // end() tests this too. Testing it first only saves building the text for every message.
        if (in.remaining() > 0) {
            in.end("a message of type " + number);
        }
        int needed = type.formatOf(message);
        // A message must come in the oldest format that can express it, or equal messages could have different bytes.
        if (needed != format) {
            throw in.malformed(
                    "a message of type " + number + " in format " + format + ", which needs format " + needed);
        }
        return message;
    }
}

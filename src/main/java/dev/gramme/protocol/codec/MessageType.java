package dev.gramme.protocol.codec;

import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.protocol.message.Message;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/**
 * Everything that is needed to send and receive one type of message: a row of {@link MessageTypes}.
 *
 * @param number the second byte of the encoded message
 * @param messageClass a record, or a sealed interface whose codec tells its records apart
 * @param firstFormat the format that introduced the type
 * @param size estimates the encoded size in bytes, to size buffers and to count bytes in flight
 * @param laterFormats returns the format that a message's contents need, which counts if it is later than the first
 */
record MessageType<M extends Message>(
        int number,
        Class<M> messageClass,
        int firstFormat,
        Lane lane,
        Writer<M> writer,
        Reader<M> reader,
        ToIntFunction<M> size,
        ToIntFunction<M> laterFormats) {

    /** Enough for nearly every message without values, and the size of a type that declares none. */
    static final int SMALL_BYTES = 192;

    /** Writes the fields that a message has in {@code format}. */
    interface Writer<M> {
        void write(ByteWriter out, int format, M message);
    }

    /**
     * Mirrors a {@link Writer}. Many readers read in the arguments of a constructor, which Java evaluates from left to
     * right, so the order of those arguments is the order on the wire.
     */
    interface Reader<M> {
        M read(ByteReader in, int format);
    }

    /** A row that still needs its codec. */
    record Builder<M extends Message>(int number, Class<M> messageClass, int firstFormat, Lane lane) {
        MessageType<M> codec(Writer<M> writer, Reader<M> reader) {
            return new MessageType<>(
                    number, messageClass, firstFormat, lane, writer, reader, m -> SMALL_BYTES, m -> firstFormat);
        }

        /** For a message that has the same fields in every format. */
        MessageType<M> codec(BiConsumer<ByteWriter, M> writer, Function<ByteReader, M> reader) {
            return codec((out, format, m) -> writer.accept(out, m), (in, format) -> reader.apply(in));
        }
    }

    static <M extends Message> Builder<M> row(int number, Class<M> messageClass, int firstFormat, Lane lane) {
        return new Builder<>(number, messageClass, firstFormat, lane);
    }

    MessageType<M> withSize(ToIntFunction<M> estimate) {
        return new MessageType<>(number, messageClass, firstFormat, lane, writer, reader, estimate, laterFormats);
    }

    MessageType<M> withLaterFormats(ToIntFunction<M> ofContents) {
        return new MessageType<>(number, messageClass, firstFormat, lane, writer, reader, size, ofContents);
    }

    int formatOf(Message message) {
        return Math.max(firstFormat, laterFormats.applyAsInt(messageClass.cast(message)));
    }

    int sizeOf(Message message) {
        return size.applyAsInt(messageClass.cast(message));
    }

    void writeFields(ByteWriter out, int format, Message message) {
        writer.write(out, format, messageClass.cast(message));
    }
}

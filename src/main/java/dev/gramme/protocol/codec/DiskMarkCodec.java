package dev.gramme.protocol.codec;

import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.protocol.message.DiskMark;
import dev.gramme.protocol.message.Message;

/** Encodes a {@link DiskMark}, and the message that carries two of them. */
public final class DiskMarkCodec {
    public static final int MIN_MARK_BYTES = 10;

    private DiskMarkCodec() {}

    public static void writeMark(ByteWriter out, DiskMark mark) {
        out.varint(mark.generation()).int64(mark.bootId()).varint(mark.count());
    }

    public static DiskMark readMark(ByteReader in) {
        return new DiskMark(in.varint("a generation"), in.int64("a run id"), in.varint("a count"));
    }

    static void write(ByteWriter out, Message.DiskMarks marks) {
        out.int64(marks.bootId()).int64(marks.receiverBootId());
        writeMark(out, marks.own());
        writeMark(out, marks.remembered());
        out.flag(marks.isSaved()).flag(marks.isAnswer());
    }

    static Message.DiskMarks read(ByteReader in) {
        return new Message.DiskMarks(
                in.int64("a run id"),
                in.int64("a run id"),
                readMark(in),
                readMark(in),
                in.flag("saved"),
                in.flag("an answer"));
    }
}

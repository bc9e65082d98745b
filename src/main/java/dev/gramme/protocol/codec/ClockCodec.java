package dev.gramme.protocol.codec;

import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.protocol.message.Message;

/** Encodes the messages by which members compare their clocks. */
final class ClockCodec {
    private ClockCodec() {}

    static void write(ByteWriter out, Message.Clock message) {
        switch (message) {
            case Message.ClockRequest m -> out.u8(MessageType.CLOCK_REQUEST).int64(m.sentNanos());
            case Message.ClockReply m -> {
                out.u8(MessageType.CLOCK_REPLY).int64(m.sentNanos()).int64(m.clockMillis());
                out.int64(m.timeMillis()).int64(m.doubtMillis()).flag(m.isAgreed());
            }
        }
    }

    static Message.ClockRequest readRequest(ByteReader in) {
        return new Message.ClockRequest(in.int64("a request's time"));
    }

    static Message.ClockReply readReply(ByteReader in) {
        return new Message.ClockReply(
                in.int64("a request's time"),
                in.int64("a clock"),
                in.int64("a time"),
                in.int64("a doubt"),
                in.flag("agreed"));
    }
}

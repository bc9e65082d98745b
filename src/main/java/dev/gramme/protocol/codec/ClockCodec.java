package dev.gramme.protocol.codec;

import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.protocol.message.Message;

/**
 * Encodes the messages by which members compare their clocks. A reply repeats the request's time, from which the asker
 * gets the round trip. It also has the clock of the sender's machine, the time that the sender uses, how much later
 * that may be (its <i>doubt</i>), and whether it goes back to a majority of the members' clocks.
 */
final class ClockCodec {
    private ClockCodec() {}

    static void writeRequest(ByteWriter out, Message.ClockRequest m) {
        out.int64(m.sentNanos());
    }

    static Message.ClockRequest readRequest(ByteReader in) {
        return new Message.ClockRequest(in.int64("a request's time"));
    }

    static void writeReply(ByteWriter out, Message.ClockReply m) {
        out.int64(m.sentNanos()).int64(m.clockMillis());
        out.int64(m.timeMillis()).int64(m.doubtMillis()).flag(m.isAgreed());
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

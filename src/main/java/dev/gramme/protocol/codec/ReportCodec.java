package dev.gramme.protocol.codec;

import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.cluster.NodeLoad;

/**
 * Encodes the messages by which nodes ask each other for their load and for reports, announce the error on which they
 * stop, and probe a link. A probe and its reply may be padded, to find out whether the link carries large messages too.
 */
final class ReportCodec {
    private ReportCodec() {}

    static void writeLoadRequest(ByteWriter out, Message.LoadRequest m) {
        out.varint(m.id());
    }

    static Message.LoadRequest readLoadRequest(ByteReader in) {
        return new Message.LoadRequest(FieldCodec.readId(in));
    }

    static void writeLoadReport(ByteWriter out, Message.LoadReport m) {
        NodeLoad.write(out.varint(m.id()), m.load());
    }

    static Message.LoadReport readLoadReport(ByteReader in) {
        return new Message.LoadReport(FieldCodec.readId(in), NodeLoad.read(in));
    }

    static void writeRequest(ByteWriter out, Message.ReportRequest m) {
        out.varint(m.id()).text(m.topic());
    }

    static Message.ReportRequest readRequest(ByteReader in) {
        return new Message.ReportRequest(FieldCodec.readId(in), in.text("a topic"));
    }

    static void writeReport(ByteWriter out, Message.Report m) {
        out.varint(m.id()).bytes(m.json());
    }

    static Message.Report readReport(ByteReader in) {
        return new Message.Report(FieldCodec.readId(in), in.bytes("a report"));
    }

    static void writeProbe(ByteWriter out, Message.LinkProbe m) {
        out.flag(m.wantsLargeReply()).flag(m.followsLoss()).bytes(m.padding());
    }

    static Message.LinkProbe readProbe(ByteReader in) {
        return new Message.LinkProbe(in.flag("the size of the reply"), in.flag("a loss"), in.bytes("padding"));
    }

    static void writeProbeReply(ByteWriter out, Message.LinkProbeReply m) {
        out.int64(m.bootId()).flag(m.serves()).bytes(m.padding());
    }

    static Message.LinkProbeReply readProbeReply(ByteReader in) {
        return new Message.LinkProbeReply(in.int64("a boot id"), in.flag("serving"), in.bytes("padding"));
    }

    static void writeFatalError(ByteWriter out, Message.FatalError m) {
        out.text(m.error());
    }

    static Message.FatalError readFatalError(ByteReader in) {
        return new Message.FatalError(in.text("an error"));
    }
}

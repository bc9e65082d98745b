package dev.gramme.protocol.codec;

import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.version.Content;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.StateDelta;

/**
 * Encodes the messages of gets and puts: those to a coordinator, and those from it to the replicas. A field that an
 * older format lacks is read as 0, which means that the sender does not know the receiver's boot, that the put is no
 * offer with a time limit, or that the quorum is sloppy and names no ring.
 */
final class QuorumCodec {
    private QuorumCodec() {}

    static void writeForward(ByteWriter out, int format, Message.CoordinatePut m) {
        CommandCodec.writeCommand(out.varint(m.id()), format, m.command());
        FieldCodec.writeFence(out, format, m.fence());
        if (format >= Formats.BOOT_IDS) {
            out.int64(m.bootId());
        }
        if (format >= Formats.OFFERS) {
            out.int64(m.offerEndMillis());
        }
    }

    static Message.CoordinatePut readForward(ByteReader in, int format) {
        return new Message.CoordinatePut(
                FieldCodec.readId(in),
                CommandCodec.readCommand(in, format),
                FieldCodec.readFence(in, format),
                format >= Formats.BOOT_IDS ? in.int64("a boot id") : 0,
                format >= Formats.OFFERS ? in.int64("the end of an offer") : 0);
    }

    static void writeDeclined(ByteWriter out, Message.Declined m) {
        out.varint(m.id()).flag(m.isSlow()).flag(m.mayHaveActed());
    }

    static Message.Declined readDeclined(ByteReader in) {
        return new Message.Declined(FieldCodec.readId(in), in.flag("is slow"), in.flag("may have acted"));
    }

    static int payloadBytes(PutCommand command) {
        return StateCodec.sizeHint(CommandCodec.contentOf(command.action())) + CommandCodec.stateBytes(command);
    }

    static void writeForwardReply(ByteWriter out, int format, Message.CoordinatePutReply m) {
        CommandCodec.writeOutcome(out.varint(m.id()), format, m.outcome());
    }

    static Message.CoordinatePutReply readForwardReply(ByteReader in, int format) {
        return new Message.CoordinatePutReply(FieldCodec.readId(in), CommandCodec.readOutcome(in, format));
    }

    static int returnedBytes(PutOutcome outcome) {
        return outcome instanceof PutOutcome.Written written && written.returnedValue() instanceof Content value
                ? StateCodec.sizeHint(value)
                : 0;
    }

    static void writePut(ByteWriter out, int format, Message.ReplicaPut m) {
        FieldCodec.writeKey(out.varint(m.id()), m.key());
        StateCodec.write(out, m.state());
        FieldCodec.writeNodeOrNone(out, m.hintFor());
        FieldCodec.writeFence(out, format, m.fence());
        writeStrictRing(out, format, m.ring());
        if (format >= Formats.DOCUMENT_DELTAS) {
            out.optional(m.delta(), delta -> StateDeltas.write(out, delta));
        }
    }

    static int payloadBytes(Message.ReplicaPut m) {
        return m.delta() instanceof StateDelta delta ? StateDeltas.sizeHint(delta) : StateCodec.sizeHint(m.state());
    }

    static Message.ReplicaPut readPut(ByteReader in, int format) {
        return new Message.ReplicaPut(
                FieldCodec.readId(in),
                FieldCodec.readKey(in),
                StateCodec.read(in),
                FieldCodec.readNodeOrNone(in),
                FieldCodec.readFence(in, format),
                readStrictRing(in, format),
                format >= Formats.DOCUMENT_DELTAS && in.flag("whether a delta follows") ? StateDeltas.read(in) : null);
    }

    static void writePutReply(ByteWriter out, Message.ReplicaPutReply m) {
        out.varint(m.id()).u8(m.status().ordinal());
    }

    static Message.ReplicaPutReply readPutReply(ByteReader in) {
        return new Message.ReplicaPutReply(FieldCodec.readId(in), FieldCodec.readStatus(in));
    }

    static void writeGet(ByteWriter out, int format, Message.ReplicaGet m) {
        FieldCodec.writeKey(out.varint(m.id()), m.key()).int64(m.knownDigest());
        writeStrictRing(out, format, m.ring());
    }

    static Message.ReplicaGet readGet(ByteReader in, int format) {
        return new Message.ReplicaGet(
                FieldCodec.readId(in), FieldCodec.readKey(in), in.int64("known digest"), readStrictRing(in, format));
    }

    static void writeGetReply(ByteWriter out, int format, Message.ReplicaGetReply m) {
        out.varint(m.id()).u8(m.status().ordinal());
        StateCodec.write(out.flag(m.unchanged()).flag(m.hinted()), m.state());
        FieldCodec.writeFence(out, format, m.fence());
        FieldCodec.writeFence(out, format, m.purgedFence());
    }

    static Message.ReplicaGetReply readGetReply(ByteReader in, int format) {
        return new Message.ReplicaGetReply(
                FieldCodec.readId(in),
                FieldCodec.readStatus(in),
                in.flag("same"),
                in.flag("hinted"),
                StateCodec.read(in),
                FieldCodec.readFence(in, format),
                FieldCodec.readFence(in, format));
    }

    static void writeDigest(ByteWriter out, int format, Message.ReplicaDigest m) {
        out.varint(m.id()).int64(m.digest());
        FieldCodec.writeFence(out, format, m.fence());
        FieldCodec.writeFence(out, format, m.purgedFence());
    }

    static Message.ReplicaDigest readDigest(ByteReader in, int format) {
        return new Message.ReplicaDigest(
                FieldCodec.readId(in),
                in.int64("a digest"),
                FieldCodec.readFence(in, format),
                FieldCodec.readFence(in, format));
    }

    private static void writeStrictRing(ByteWriter out, int format, long ring) {
        if (format >= Formats.STRICT_RINGS) {
            out.varint(ring);
        }
    }

    private static long readStrictRing(ByteReader in, int format) {
        return format >= Formats.STRICT_RINGS ? in.varint("a ring's version") : 0;
    }
}

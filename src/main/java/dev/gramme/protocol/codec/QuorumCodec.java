package dev.gramme.protocol.codec;

import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.version.Content;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.StateDelta;

/** Encodes the messages of gets and puts: those to a coordinator, and those from it to the replicas. */
final class QuorumCodec {
    private QuorumCodec() {}

    static void writeForward(ByteWriter out, Message.CoordinatePut m) {
        CommandCodec.writeCommand(out.varint(m.id()), m.command());
        out.fence(m.fence());
        out.int64(m.bootId());
        out.int64(m.offerEndMillis());
    }

    static Message.CoordinatePut readForward(ByteReader in) {
        return new Message.CoordinatePut(
                FieldCodec.readId(in),
                CommandCodec.readCommand(in),
                in.fence("a fence"),
                in.int64("a boot id"),
                in.int64("the end of an offer"));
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

    static void writeForwardReply(ByteWriter out, Message.CoordinatePutReply m) {
        CommandCodec.writeOutcome(out.varint(m.id()), m.outcome());
    }

    static Message.CoordinatePutReply readForwardReply(ByteReader in) {
        return new Message.CoordinatePutReply(FieldCodec.readId(in), CommandCodec.readOutcome(in));
    }

    static int returnedBytes(PutOutcome outcome) {
        return outcome instanceof PutOutcome.Written written && written.returnedValue() instanceof Content value
                ? StateCodec.sizeHint(value)
                : 0;
    }

    static void writePut(ByteWriter out, Message.ReplicaPut m) {
        FieldCodec.writeKey(out.varint(m.id()), m.key());
        StateCodec.write(out, m.state());
        FieldCodec.writeNodeOrNone(out, m.hintFor());
        out.fence(m.fence());
        out.varint(m.ring());
        out.optional(m.delta(), delta -> StateDeltas.write(out, delta));
        out.flag(m.replacedDigest() != 0);
        if (m.replacedDigest() != 0) {
            out.int64(m.replacedDigest());
        }
    }

    static int payloadBytes(Message.ReplicaPut m) {
        return m.delta() instanceof StateDelta delta ? StateDeltas.sizeHint(delta) : StateCodec.sizeHint(m.state());
    }

    static Message.ReplicaPut readPut(ByteReader in) {
        return new Message.ReplicaPut(
                FieldCodec.readId(in),
                FieldCodec.readKey(in),
                StateCodec.read(in),
                FieldCodec.readNodeOrNone(in),
                in.fence("a fence"),
                in.varint("a ring's version"),
                in.flag("whether a delta follows") ? StateDeltas.read(in) : null,
                in.flag("whether a digest follows") ? in.int64("the replaced digest") : 0);
    }

    static void writePutReply(ByteWriter out, Message.ReplicaPutReply m) {
        out.varint(m.id()).u8(m.status().ordinal());
    }

    static Message.ReplicaPutReply readPutReply(ByteReader in) {
        return new Message.ReplicaPutReply(FieldCodec.readId(in), FieldCodec.readStatus(in));
    }

    static void writeGet(ByteWriter out, Message.ReplicaGet m) {
        FieldCodec.writeKey(out.varint(m.id()), m.key()).int64(m.knownDigest());
        out.varint(m.ring());
    }

    static Message.ReplicaGet readGet(ByteReader in) {
        return new Message.ReplicaGet(
                FieldCodec.readId(in), FieldCodec.readKey(in), in.int64("known digest"), in.varint("a ring's version"));
    }

    static void writeGetReply(ByteWriter out, Message.ReplicaGetReply m) {
        out.varint(m.id()).u8(m.status().ordinal());
        StateCodec.write(out.flag(m.unchanged()).flag(m.hinted()), m.state());
        out.fence(m.fence());
        out.fence(m.purgedFence());
    }

    static Message.ReplicaGetReply readGetReply(ByteReader in) {
        return new Message.ReplicaGetReply(
                FieldCodec.readId(in),
                FieldCodec.readStatus(in),
                in.flag("same"),
                in.flag("hinted"),
                StateCodec.read(in),
                in.fence("a fence"),
                in.fence("a fence"));
    }

    static void writeDigest(ByteWriter out, Message.ReplicaDigest m) {
        out.varint(m.id()).int64(m.digest());
        out.fence(m.fence());
        out.fence(m.purgedFence());
    }

    static Message.ReplicaDigest readDigest(ByteReader in) {
        return new Message.ReplicaDigest(
                FieldCodec.readId(in), in.int64("a digest"), in.fence("a fence"), in.fence("a fence"));
    }
}

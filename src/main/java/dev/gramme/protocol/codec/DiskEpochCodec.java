package dev.gramme.protocol.codec;

import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.cluster.DiskEpoch;

/**
 * Encodes a {@link DiskEpoch}, and the message by which nodes detect a rolled-back disk. That carries two epochs: the
 * sender's own, and the one that it remembers of the receiver.
 */
public final class DiskEpochCodec {
    /** A generation of one byte, a boot id, and a count of one byte. */
    public static final int MIN_EPOCH_BYTES = 10;

    private DiskEpochCodec() {}

    public static void writeEpoch(ByteWriter out, DiskEpoch epoch) {
        out.varint(epoch.generation()).int64(epoch.bootId()).varint(epoch.count());
    }

    public static DiskEpoch readEpoch(ByteReader in) {
        return new DiskEpoch(in.varint("a generation"), in.int64("a boot id"), in.varint("a count"));
    }

    static void write(ByteWriter out, Message.DiskEpochs epochs) {
        out.int64(epochs.bootId()).int64(epochs.receiverBootId());
        writeEpoch(out, epochs.own());
        writeEpoch(out, epochs.remembered());
        out.flag(epochs.isSaved()).flag(epochs.isAnswer());
    }

    static Message.DiskEpochs read(ByteReader in) {
        return new Message.DiskEpochs(
                in.int64("a boot id"),
                in.int64("a boot id"),
                readEpoch(in),
                readEpoch(in),
                in.flag("saved"),
                in.flag("an answer"));
    }
}

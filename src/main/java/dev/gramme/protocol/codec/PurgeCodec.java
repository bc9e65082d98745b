package dev.gramme.protocol.codec;

import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.protocol.message.KeyDigest;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.PurgeReply;
import dev.gramme.protocol.message.PurgeRequest;
import java.util.List;

/**
 * Encodes the messages of <i>purge rounds</i>, which remove old tombstones from a partition. The round's leader asks
 * the owners to confirm some keys ({@code Ask}, answered by {@code Keys}), has all nodes adopt a new fence
 * ({@code Raise}), and has the owners drop the keys ({@code Commit}); {@code Done} answers the last two. A <i>fence</i>
 * is a number that grows with each purge, and {@code Outdated} refuses a write whose fence is too low.
 *
 * <p>The caller handles their type and id. Each {@code read} method must mirror its {@code write} method.
 */
final class PurgeCodec {
    /** An empty bucket and name, a digest. */
    private static final int MIN_ENTRY_BYTES = 10;

    private static final int SMALL_BYTES = 64;

    private PurgeCodec() {}

    static int sizeHint(List<KeyDigest> keys) {
        int size = SMALL_BYTES;
        for (KeyDigest each : keys) {
            size += MIN_ENTRY_BYTES + each.key().bucket().length() + each.key().sizeBytes();
        }
        return size;
    }

    static void writeOutdated(ByteWriter out, Message.Outdated m) {
        out.count(m.partition()).varint(m.fence()).varint(m.purgedFence());
    }

    static Message.Outdated readOutdated(long id, ByteReader in) {
        return new Message.Outdated(
                id, FieldCodec.readPartition(in), in.varint("a fence"), in.varint("a purged fence"));
    }

    static void writeAsk(ByteWriter out, PurgeRequest.Ask m) {
        FieldCodec.writeDigests(out.count(m.partition()).int64(m.ring()), m.keys());
    }

    static PurgeRequest.Ask readAsk(long id, ByteReader in) {
        return new PurgeRequest.Ask(id, FieldCodec.readPartition(in), in.int64("hash of the ring"), readKeys(in));
    }

    static void writeKeys(ByteWriter out, PurgeReply.Keys m) {
        out.u8(m.status().ordinal()).varint(m.fence()).varint(m.purgedFence()).int64(m.runId());
        out.list(m.keys(), out::count);
    }

    static PurgeReply.Keys readKeys(long id, ByteReader in) {
        return new PurgeReply.Keys(
                id,
                FieldCodec.readStatus(in),
                in.varint("a fence"),
                in.varint("a purged fence"),
                in.int64("a run id"),
                RepairCodec.readNumbers(in));
    }

    static void writeRaise(ByteWriter out, int format, PurgeRequest.Raise m) {
        out.count(m.partition())
                .int64(m.ring())
                .varint(m.fence())
                .varint(m.purgedFence())
                .int64(m.runId());
        if (format >= Formats.INTERNAL_PURGES) {
            out.flag(m.isInternal());
        }
    }

    static PurgeRequest.Raise readRaise(long id, ByteReader in, int format) {
        return new PurgeRequest.Raise(
                id,
                FieldCodec.readPartition(in),
                in.int64("hash of the ring"),
                in.varint("a fence"),
                in.varint("a purged fence"),
                in.int64("a run id"),
                format >= Formats.INTERNAL_PURGES && in.flag("an internal purge"));
    }

    static void writeCommit(ByteWriter out, PurgeRequest.Commit m) {
        FieldCodec.writeDigests(out.count(m.partition()).int64(m.ring()).varint(m.fence()), m.keys());
    }

    static PurgeRequest.Commit readCommit(long id, ByteReader in) {
        return new PurgeRequest.Commit(
                id, FieldCodec.readPartition(in), in.int64("hash of the ring"), in.varint("a fence"), readKeys(in));
    }

    static void writeDone(ByteWriter out, PurgeReply.Done m) {
        out.u8(m.status().ordinal()).varint(m.fence()).flag(m.committed());
    }

    static PurgeReply.Done readDone(long id, ByteReader in) {
        return new PurgeReply.Done(id, FieldCodec.readStatus(in), in.varint("a fence"), in.flag("committed"));
    }

    static void writeInquiry(ByteWriter out, PurgeRequest.Inquiry m) {
        out.count(m.partition()).varint(m.fence());
    }

    static PurgeRequest.Inquiry readInquiry(long id, ByteReader in) {
        return new PurgeRequest.Inquiry(id, FieldCodec.readPartition(in), in.varint("a fence"));
    }

    static void writeTestimony(ByteWriter out, PurgeReply.Testimony m) {
        out.u8(m.knowledge().ordinal());
    }

    static PurgeReply.Testimony readTestimony(long id, ByteReader in) {
        return new PurgeReply.Testimony(id, FieldCodec.readConstant(in, "knowledge", PurgeReply.Knowledge.values()));
    }

    private static List<KeyDigest> readKeys(ByteReader in) {
        return in.list("keys", MIN_ENTRY_BYTES, () -> new KeyDigest(FieldCodec.readKey(in), in.int64("digest")));
    }
}

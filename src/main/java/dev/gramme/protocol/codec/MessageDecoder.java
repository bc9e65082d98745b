package dev.gramme.protocol.codec;

import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.message.IntactReply;
import dev.gramme.protocol.message.IntactRequest;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.NodeLoad;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.message.WitnessRequest;

/**
 * Reads a message for {@link MessageCodec}, as {@link MessageEncoder} has written it. The bytes are not trusted: they
 * must be exactly one message, in the oldest format that can express it.
 *
 * <p>Many cases read their fields in the arguments of a constructor. This relies on Java evaluating arguments from left
 * to right, so their order is the order on the wire.
 *
 * <p>A <i>format</i> is a numbered revision of the wire protocol. Later formats add fields, which are read only if the
 * message's format has them. The strings passed to the reader name the field in error messages.
 */
final class MessageDecoder {
    /**
     * The first release sends each message in the oldest format that can express it, as this version does. So formats
     * older than that release are still in use.
     */
    private static final int OLDEST_FORMAT = 1;

    private MessageDecoder() {}

    static Message decode(ByteReader in) {
        int format = in.u8("the format's version");
        int type = in.u8("the message's type");
        if (format > MessageCodec.FORMAT) {
            throw unsupported(format, type);
        }
        if (format < OLDEST_FORMAT) {
            throw in.malformed("a message of format " + format + ", which does not exist");
        }
        Message message = readFields(in, format, type);
        in.end("a message of type " + type);
        if (MessageFormats.of(message) != format) {
            throw in.malformed("a message of type " + type + " in format " + format + ", which needs format "
                    + MessageFormats.of(message));
        }
        return message;
    }

    private static Message readFields(ByteReader in, int format, int type) {
        return switch (type) {
            case MessageType.COORDINATE_PUT ->
                new Message.CoordinatePut(
                        FieldCodec.readId(in),
                        CommandCodec.readPut(in, format),
                        FieldCodec.readFence(in, format),
                        format >= Formats.RUN_IDS ? in.int64("a run id") : 0);
            case MessageType.COORDINATE_PUT_REPLY ->
                new Message.CoordinatePutReply(FieldCodec.readId(in), CommandCodec.readOutcome(in, format));
            case MessageType.REPLICA_PUT ->
                new Message.ReplicaPut(
                        FieldCodec.readId(in),
                        FieldCodec.readKey(in),
                        StateCodec.read(in),
                        FieldCodec.readNodeOrNone(in),
                        FieldCodec.readFence(in, format),
                        readStrictRing(in, format));
            case MessageType.REPLICA_PUT_REPLY ->
                new Message.ReplicaPutReply(FieldCodec.readId(in), FieldCodec.readStatus(in));
            case MessageType.REPLICA_GET ->
                new Message.ReplicaGet(
                        FieldCodec.readId(in),
                        FieldCodec.readKey(in),
                        in.int64("known digest"),
                        readStrictRing(in, format));
            case MessageType.OUTDATED -> PurgeCodec.readOutdated(FieldCodec.readId(in), in);
            case MessageType.REPLICA_GET_REPLY -> readGetReply(in, format);
            case MessageType.REQUESTS -> new Message.Requests(BundleCodec.read(in, Message.KeyRequest.class));
            case MessageType.REPLIES -> new Message.Replies(BundleCodec.read(in, Message.KeyReply.class));
            case MessageType.VOTE_REQUEST -> StrongCodec.readRequest(FieldCodec.readId(in), in);
            case MessageType.VOTE -> StrongCodec.readVote(FieldCodec.readId(in), in);
            case MessageType.PULL_PARTITION -> TransferCodec.readPullPartition(FieldCodec.readId(in), in, format);
            case MessageType.WITNESS_REQUEST ->
                new WitnessRequest(FieldCodec.readId(in), FieldCodec.readPartition(in), in.int64("a ring"));

            case MessageType.INTACT_REQUEST -> new IntactRequest(FieldCodec.readId(in), FieldCodec.readPartition(in));
            case MessageType.INTACT_REPLY -> new IntactReply(FieldCodec.readId(in), FieldCodec.readStatus(in));
            case MessageType.BULK_REQUEST -> TransferCodec.readBulkRequest(FieldCodec.readId(in), in);
            case MessageType.BULK_PIECE -> TransferCodec.readBulkPiece(FieldCodec.readId(in), in);
            case MessageType.PULL_KEYS -> TransferCodec.readPullKeys(FieldCodec.readId(in), in);
            case MessageType.STATES_PAGE -> TransferCodec.readPage(FieldCodec.readId(in), in, format);
            case MessageType.TREE_NODES -> RepairCodec.readTreeNodes(FieldCodec.readId(in), in, format);
            case MessageType.TREE_HASHES -> RepairCodec.readTreeHashes(FieldCodec.readId(in), in, format);
            case MessageType.LEAF_KEYS -> RepairCodec.readLeafKeys(FieldCodec.readId(in), in);
            case MessageType.LEAF_DIGESTS -> RepairCodec.readLeafDigests(FieldCodec.readId(in), in);
            case MessageType.REPAIR_STATES -> RepairCodec.readRepairStates(FieldCodec.readId(in), in);
            case MessageType.LEAF_STATES -> RepairCodec.readLeafStates(FieldCodec.readId(in), in);
            case MessageType.PURGE_ASK -> PurgeCodec.readAsk(FieldCodec.readId(in), in);
            case MessageType.PURGE_KEYS -> PurgeCodec.readKeys(FieldCodec.readId(in), in);
            case MessageType.PURGE_RAISE -> PurgeCodec.readRaise(FieldCodec.readId(in), in, format);
            case MessageType.PURGE_COMMIT -> PurgeCodec.readCommit(FieldCodec.readId(in), in);
            case MessageType.PURGE_INQUIRY -> PurgeCodec.readInquiry(FieldCodec.readId(in), in);
            case MessageType.PURGE_TESTIMONY -> PurgeCodec.readTestimony(FieldCodec.readId(in), in);
            case MessageType.PURGE_DONE -> PurgeCodec.readDone(FieldCodec.readId(in), in);
            case MessageType.LIST_KEYS -> ListCodec.readKeys(FieldCodec.readId(in), in, format);
            case MessageType.KEY_PAGE -> ListCodec.readKeyPage(FieldCodec.readId(in), in, format);
            case MessageType.LIST_BUCKETS -> ListCodec.readBuckets(FieldCodec.readId(in), in);
            case MessageType.BUCKET_PAGE -> ListCodec.readBucketPage(FieldCodec.readId(in), in);
            case MessageType.ASK_DOTS -> ListCodec.readDots(FieldCodec.readId(in), in);
            case MessageType.LAST_DOTS -> ListCodec.readLastDots(FieldCodec.readId(in), in);
            case MessageType.INDEX_REQUEST -> IndexCodec.readRequest(FieldCodec.readId(in), in);
            case MessageType.INDEX_REPLY -> IndexCodec.readReply(FieldCodec.readId(in), in);
            case MessageType.SHARD -> ShardCodec.read(in);
            case MessageType.TRANSACTION -> TransactionCodec.read(in);
            case MessageType.PING -> new Message.Ping(readSequence(in), GossipCodec.read(in));
            case MessageType.ACK -> new Message.Ack(readSequence(in), GossipCodec.read(in));
            case MessageType.PING_REQUEST ->
                new Message.PingRequest(readSequence(in), FieldCodec.readNode(in), GossipCodec.read(in));
            case MessageType.NACK -> new Message.Nack(readSequence(in), GossipCodec.read(in));
            case MessageType.RUMOURS -> new Message.Rumours(GossipCodec.read(in));
            case MessageType.EXCHANGE -> GossipCodec.readExchange(in, format);
            case MessageType.BUCKET_TABLE -> BucketTableCodec.readBuckets(in, format);
            case MessageType.CLOCK_REQUEST -> ClockCodec.readRequest(in);
            case MessageType.CLOCK_REPLY -> ClockCodec.readReply(in);
            case MessageType.POD_POLL -> PodCodec.read(in);
            case MessageType.DISK_MARKS -> DiskMarkCodec.read(in);
            case MessageType.REFUSAL -> GossipCodec.readRefusal(in);
            case MessageType.FRAGMENT ->
                new Message.Fragment(
                        in.varint("a message's number"),
                        in.u8("a lane"),
                        in.count("a message's size", Integer.MAX_VALUE),
                        in.count("an offset", Integer.MAX_VALUE),
                        in.bytes("a fragment"));
            case MessageType.PROGRESS -> new Message.Progress(FieldCodec.readId(in));
            case MessageType.REPORT_REQUEST -> new Message.ReportRequest(FieldCodec.readId(in), in.text("a topic"));
            case MessageType.REPORT -> new Message.Report(FieldCodec.readId(in), in.bytes("a report"));
            case MessageType.LOAD_REQUEST -> new Message.LoadRequest(FieldCodec.readId(in));
            case MessageType.LOAD_REPORT -> new Message.LoadReport(FieldCodec.readId(in), NodeLoad.read(in));
            default -> throw unsupported(format, type);
        };
    }

    private static Message readGetReply(ByteReader in, int format) {
        long id = FieldCodec.readId(in);
        ReplicaStatus status = FieldCodec.readStatus(in);
        boolean same = in.flag("same");
        boolean hinted = in.flag("hinted");
        VersionSet state = StateCodec.read(in);
        return new Message.ReplicaGetReply(
                id, status, same, hinted, state, FieldCodec.readFence(in, format), FieldCodec.readFence(in, format));
    }

    private static long readSequence(ByteReader in) {
        return in.varint("sequence");
    }

    private static long readStrictRing(ByteReader in, int format) {
        return format >= Formats.STRICT_RINGS ? in.varint("a ring's version") : 0;
    }

    private static UnsupportedMessageException unsupported(int format, int type) {
        return new UnsupportedMessageException(
                format > MessageCodec.FORMAT
                        ? "a message of type " + type + " in format " + format
                                + "; this version supports formats up to " + MessageCodec.FORMAT
                        : "a message of unknown type " + type + " in format " + format);
    }
}

package dev.gramme.protocol.codec;

import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.protocol.message.BulkPiece;
import dev.gramme.protocol.message.BulkRequest;
import dev.gramme.protocol.message.IndexReply;
import dev.gramme.protocol.message.IndexRequest;
import dev.gramme.protocol.message.IntactReply;
import dev.gramme.protocol.message.IntactRequest;
import dev.gramme.protocol.message.ListReply;
import dev.gramme.protocol.message.ListRequest;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.NodeLoad;
import dev.gramme.protocol.message.PurgeReply;
import dev.gramme.protocol.message.PurgeRequest;
import dev.gramme.protocol.message.RepairRequest;
import dev.gramme.protocol.message.ShardMessage;
import dev.gramme.protocol.message.TransactionMessage;
import dev.gramme.protocol.message.TreeReply;
import dev.gramme.protocol.message.Vote;
import dev.gramme.protocol.message.VoteRequest;
import dev.gramme.protocol.message.WitnessRequest;

/**
 * Writes a message for {@link MessageCodec}: its format, its {@link MessageType}, and its fields. Each case has its
 * mirror image in {@link MessageDecoder}, and the two must be changed together.
 *
 * <p>A <i>format</i> is a numbered revision of the wire protocol. Each message is written in the oldest one that can
 * express it, without the fields that later ones have added. Two such fields recur: <i>fences</i>, which tell how
 * recent data is compared with the purges of tombstones, and the version of the ring whose owners a strict quorum
 * counts.
 */
final class MessageEncoder {
    private MessageEncoder() {}

    static void encode(Message message, ByteWriter out) {
        int format = MessageFormats.of(message);
        out.u8(format);
        switch (message) {
            case Message.CoordinatePut m -> {
                CommandCodec.writePut(begin(out, MessageType.COORDINATE_PUT, m.id()), format, m.command());
                writeFences(out, format, m.fence());
                if (format >= Formats.RUN_IDS) {
                    out.int64(m.runId());
                }
            }
            case Message.CoordinatePutReply m ->
                CommandCodec.writeOutcome(begin(out, MessageType.COORDINATE_PUT_REPLY, m.id()), format, m.outcome());
            case Message.ReplicaPut m -> {
                FieldCodec.writeKey(begin(out, MessageType.REPLICA_PUT, m.id()), m.key());
                StateCodec.write(out, m.state());
                FieldCodec.writeNodeOrNone(out, m.hintFor());
                writeFences(out, format, m.fence());
                writeStrictRing(out, format, m.ring());
            }
            case Message.ReplicaPutReply m ->
                begin(out, MessageType.REPLICA_PUT_REPLY, m.id()).u8(m.status().ordinal());
            case Message.Outdated m -> PurgeCodec.writeOutdated(begin(out, MessageType.OUTDATED, m.id()), m);
            case Message.ReplicaGet m -> {
                FieldCodec.writeKey(begin(out, MessageType.REPLICA_GET, m.id()), m.key())
                        .int64(m.knownDigest());
                writeStrictRing(out, format, m.ring());
            }
            case Message.ReplicaGetReply m -> {
                begin(out, MessageType.REPLICA_GET_REPLY, m.id()).u8(m.status().ordinal());
                StateCodec.write(out.flag(m.unchanged()).flag(m.hinted()), m.state());
                writeFences(out, format, m.fence(), m.purgedFence());
            }
            case Message.Requests m -> BundleCodec.write(out.u8(MessageType.REQUESTS), m.all());
            case Message.Replies m -> BundleCodec.write(out.u8(MessageType.REPLIES), m.all());
            case VoteRequest m -> StrongCodec.writeRequest(begin(out, MessageType.VOTE_REQUEST, m.id()), m);
            case Vote m -> StrongCodec.writeVote(begin(out, MessageType.VOTE, m.id()), m);
            case Message.PullPartition m -> {
                TransferCodec.writePullPartition(begin(out, MessageType.PULL_PARTITION, m.id()), m);
                writeFences(out, format, m.purgedFence());
                if (format >= Formats.BULK_COPIES) {
                    out.list(m.knownLeaves(), out::int64);
                }
            }
            case WitnessRequest m ->
                begin(out, MessageType.WITNESS_REQUEST, m.id())
                        .count(m.partition())
                        .int64(m.ring());
            case BulkRequest m -> TransferCodec.writeBulkRequest(begin(out, MessageType.BULK_REQUEST, m.id()), m);
            case BulkPiece m -> TransferCodec.writeBulkPiece(begin(out, MessageType.BULK_PIECE, m.id()), m);
            case IntactRequest m ->
                begin(out, MessageType.INTACT_REQUEST, m.id()).count(m.partition());
            case IntactReply m ->
                begin(out, MessageType.INTACT_REPLY, m.id()).u8(m.status().ordinal());
            case Message.PullKeys m -> TransferCodec.writePullKeys(begin(out, MessageType.PULL_KEYS, m.id()), m);
            case Message.StatesPage m -> {
                TransferCodec.writePage(begin(out, MessageType.STATES_PAGE, m.id()), m);
                writeFences(out, format, m.fence(), m.purgedFence());
            }
            case RepairRequest.TreeNodes m -> {
                RepairCodec.writeTreeNodes(begin(out, MessageType.TREE_NODES, m.id()), m);
                writeFences(out, format, m.purgedFence());
            }
            case TreeReply.TreeHashes m -> {
                RepairCodec.writeTreeHashes(begin(out, MessageType.TREE_HASHES, m.id()), m);
                writeFences(out, format, m.purgedFence());
            }
            case RepairRequest.LeafKeys m -> RepairCodec.writeLeafKeys(begin(out, MessageType.LEAF_KEYS, m.id()), m);
            case TreeReply.LeafDigests m ->
                RepairCodec.writeLeafDigests(begin(out, MessageType.LEAF_DIGESTS, m.id()), m);
            case RepairRequest.RepairStates m ->
                RepairCodec.writeRepairStates(begin(out, MessageType.REPAIR_STATES, m.id()), m);
            case RepairRequest.LeafStates m ->
                RepairCodec.writeLeafStates(begin(out, MessageType.LEAF_STATES, m.id()), m);
            case PurgeRequest.Ask m -> PurgeCodec.writeAsk(begin(out, MessageType.PURGE_ASK, m.id()), m);
            case PurgeReply.Keys m -> PurgeCodec.writeKeys(begin(out, MessageType.PURGE_KEYS, m.id()), m);
            case PurgeRequest.Raise m -> PurgeCodec.writeRaise(begin(out, MessageType.PURGE_RAISE, m.id()), format, m);
            case PurgeRequest.Commit m -> PurgeCodec.writeCommit(begin(out, MessageType.PURGE_COMMIT, m.id()), m);
            case PurgeRequest.Inquiry m -> PurgeCodec.writeInquiry(begin(out, MessageType.PURGE_INQUIRY, m.id()), m);
            case PurgeReply.Testimony m ->
                PurgeCodec.writeTestimony(begin(out, MessageType.PURGE_TESTIMONY, m.id()), m);
            case PurgeReply.Done m -> PurgeCodec.writeDone(begin(out, MessageType.PURGE_DONE, m.id()), m);
            case ListRequest.Keys m -> ListCodec.writeKeys(begin(out, MessageType.LIST_KEYS, m.id()), m);
            case ListReply.Keys m -> ListCodec.writeKeyPage(begin(out, MessageType.KEY_PAGE, m.id()), format, m);
            case ListRequest.Buckets m -> ListCodec.writeBuckets(begin(out, MessageType.LIST_BUCKETS, m.id()), m);
            case ListReply.Buckets m -> ListCodec.writeBucketPage(begin(out, MessageType.BUCKET_PAGE, m.id()), m);
            case ListRequest.Dots m -> ListCodec.writeDots(begin(out, MessageType.ASK_DOTS, m.id()), m);
            case ListReply.Dots m -> ListCodec.writeLastDots(begin(out, MessageType.LAST_DOTS, m.id()), m);
            case IndexRequest m -> IndexCodec.write(begin(out, MessageType.INDEX_REQUEST, m.id()), m);
            case IndexReply m -> IndexCodec.write(begin(out, MessageType.INDEX_REPLY, m.id()), m);
            case ShardMessage m -> ShardCodec.write(out.u8(MessageType.SHARD), m);
            case TransactionMessage m -> TransactionCodec.write(out.u8(MessageType.TRANSACTION), m);
            case Message.Ping m -> GossipCodec.write(begin(out, MessageType.PING, m.sequence()), m.gossip());
            case Message.Ack m -> GossipCodec.write(begin(out, MessageType.ACK, m.sequence()), m.gossip());
            case Message.PingRequest m ->
                GossipCodec.write(
                        FieldCodec.writeNode(begin(out, MessageType.PING_REQUEST, m.sequence()), m.target()),
                        m.gossip());
            case Message.Nack m -> GossipCodec.write(begin(out, MessageType.NACK, m.sequence()), m.gossip());
            case Message.Rumours m -> GossipCodec.write(out.u8(MessageType.RUMOURS), m.gossip());
            case Message.Exchange m -> GossipCodec.writeExchange(out.u8(MessageType.EXCHANGE), format, m);
            case Message.BucketTable m -> BucketTableCodec.writeBuckets(out.u8(MessageType.BUCKET_TABLE), format, m);
            case Message.Clock m -> ClockCodec.write(out, m);
            case Message.PodPoll m -> PodCodec.write(out.u8(MessageType.POD_POLL), m);
            case Message.DiskMarks m -> DiskMarkCodec.write(out.u8(MessageType.DISK_MARKS), m);
            case Message.Refusal m -> GossipCodec.writeRefusal(out.u8(MessageType.REFUSAL), m);
            case Message.Fragment m ->
                begin(out, MessageType.FRAGMENT, m.number())
                        .u8(m.lane())
                        .count(m.totalBytes())
                        .count(m.offset())
                        .bytes(m.part());
            case Message.Progress m -> begin(out, MessageType.PROGRESS, m.id());
            case Message.ReportRequest m ->
                begin(out, MessageType.REPORT_REQUEST, m.id()).text(m.topic());
            case Message.Report m -> begin(out, MessageType.REPORT, m.id()).bytes(m.json());
            case Message.LoadRequest m -> begin(out, MessageType.LOAD_REQUEST, m.id());
            case Message.LoadReport m -> NodeLoad.write(begin(out, MessageType.LOAD_REPORT, m.id()), m.load());
        }
    }

    /** Writes the type, and the id or sequence number with which most messages begin. */
    private static ByteWriter begin(ByteWriter out, int type, long id) {
        return out.u8(type).varint(id);
    }

    private static void writeStrictRing(ByteWriter out, int format, long ring) {
        if (format >= Formats.STRICT_RINGS) {
            out.varint(ring);
        }
    }

    private static void writeFences(ByteWriter out, int format, long... fences) {
        if (format >= Formats.FENCES) {
            for (long fence : fences) {
                out.varint(fence);
            }
        }
    }
}

package dev.gramme.protocol.codec;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.encoding.MalformedException;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.message.BulkPiece;
import dev.gramme.protocol.message.BulkRequest;
import dev.gramme.protocol.message.IndexReply;
import dev.gramme.protocol.message.IndexRequest;
import dev.gramme.protocol.message.ListReply;
import dev.gramme.protocol.message.ListRequest;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.NodeLoad;
import dev.gramme.protocol.message.PurgeReply;
import dev.gramme.protocol.message.PurgeRequest;
import dev.gramme.protocol.message.RepairRequest;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.message.ShardMessage;
import dev.gramme.protocol.message.TransactionMessage;
import dev.gramme.protocol.message.TreeReply;
import dev.gramme.protocol.message.Vote;
import dev.gramme.protocol.message.VoteRequest;

/**
 * Encodes messages: the number of the oldest format that can express the message, its type, and its fields in the order
 * of the record. Equal messages have equal bytes.
 *
 * <p>The numbers of the types, and the ordinals of the enum constants inside messages, are part of the format. The
 * package description says what may change.
 */
public final class MessageCodec {
    /** The newest format that this version understands. */
    public static final int FORMAT = 15;

    /** The newest format of the first release. Every member understands it. */
    public static final int RELEASED_FORMAT = 5;

    /**
     * The first release sends each message in the oldest format that can express it, as this version does. So formats
     * older than that release are still in use.
     */
    private static final int OLDEST_FORMAT = 1;

    private static final int COORDINATE_PUT = 1;
    private static final int COORDINATE_PUT_REPLY = 2;
    private static final int REPLICA_PUT = 3;
    private static final int REPLICA_PUT_REPLY = 4;
    private static final int REPLICA_GET = 5;
    private static final int REPLICA_GET_REPLY = 6;
    // 7 was used before the first release.
    private static final int BUCKET_TABLE = 8;
    private static final int REFUSAL = 9;
    private static final int PULL_PARTITION = 10;
    private static final int PULL_KEYS = 11;
    private static final int STATES_PAGE = 12;
    private static final int PING = 13;
    private static final int ACK = 14;
    private static final int PING_REQUEST = 15;
    private static final int NACK = 16;
    private static final int RUMOURS = 17;
    private static final int EXCHANGE = 18;
    private static final int TREE_NODES = 19;
    private static final int TREE_HASHES = 20;
    private static final int LEAF_KEYS = 21;
    private static final int LEAF_DIGESTS = 22;
    private static final int REPAIR_STATES = 23;
    private static final int OUTDATED = 24;
    private static final int PURGE_ASK = 25;
    private static final int PURGE_KEYS = 26;
    private static final int PURGE_RAISE = 27;
    private static final int PURGE_COMMIT = 28;
    private static final int PURGE_DONE = 29;
    private static final int LIST_KEYS = 30;
    private static final int KEY_PAGE = 31;
    private static final int LIST_BUCKETS = 32;
    private static final int BUCKET_PAGE = 33;
    private static final int ASK_DOTS = 34;
    private static final int LAST_DOTS = 35;
    private static final int LEAF_STATES = 36;
    private static final int LOAD_REQUEST = 37;
    private static final int LOAD_REPORT = 38;
    private static final int VOTE_REQUEST = 39;
    private static final int VOTE = 40;
    static final int REQUESTS = 41;
    static final int REPLIES = 42;
    private static final int INDEX_REQUEST = 43;
    private static final int INDEX_REPLY = 44;
    private static final int FRAGMENT = 45;
    private static final int PROGRESS = 46;
    private static final int REPORT_REQUEST = 47;
    private static final int REPORT = 48;
    private static final int SHARD = 50;
    private static final int BULK_REQUEST = 53;
    private static final int BULK_PIECE = 54;
    private static final int TRANSACTION = 55;
    private static final int POD_POLL = 60;

    private MessageCodec() {}

    public static Bytes encode(Message message) {
        ByteWriter out = new ByteWriter(sizeHint(message));
        encode(message, out);
        return out.toBytes();
    }

    /** Appends {@code message} to {@code out}, without a copy. */
    public static void encode(Message message, ByteWriter out) {
        int format = formatOf(message);
        out.u8(format);
        switch (message) {
            case Message.CoordinatePut m -> {
                CommandCodec.writePut(begin(out, COORDINATE_PUT, m.id()), format, m.command());
                writeFences(out, format, m.fence());
                if (format >= Formats.RUN_IDS) {
                    out.int64(m.runId());
                }
            }
            case Message.CoordinatePutReply m ->
                CommandCodec.writeOutcome(begin(out, COORDINATE_PUT_REPLY, m.id()), format, m.outcome());
            case Message.ReplicaPut m -> {
                FieldCodec.writeKey(begin(out, REPLICA_PUT, m.id()), m.key());
                StateCodec.write(out, m.state());
                FieldCodec.writeNodeOrNone(out, m.hintFor());
                writeFences(out, format, m.fence());
                writeStrictRing(out, format, m.ring());
            }
            case Message.ReplicaPutReply m ->
                begin(out, REPLICA_PUT_REPLY, m.id()).u8(m.status().ordinal());
            case Message.Outdated m -> PurgeCodec.writeOutdated(begin(out, OUTDATED, m.id()), m);
            case Message.ReplicaGet m -> {
                FieldCodec.writeKey(begin(out, REPLICA_GET, m.id()), m.key()).int64(m.knownDigest());
                writeStrictRing(out, format, m.ring());
            }
            case Message.ReplicaGetReply m -> {
                begin(out, REPLICA_GET_REPLY, m.id()).u8(m.status().ordinal());
                StateCodec.write(out.flag(m.unchanged()).flag(m.hinted()), m.state());
                writeFences(out, format, m.fence(), m.purgedFence());
            }
            case Message.Requests m -> BundleCodec.write(out.u8(REQUESTS), m.all());
            case Message.Replies m -> BundleCodec.write(out.u8(REPLIES), m.all());
            case VoteRequest m -> StrongCodec.writeRequest(begin(out, VOTE_REQUEST, m.id()), m);
            case Vote m -> StrongCodec.writeVote(begin(out, VOTE, m.id()), m);
            case Message.PullPartition m -> {
                TransferCodec.writePullPartition(begin(out, PULL_PARTITION, m.id()), m);
                writeFences(out, format, m.purgedFence());
                if (format >= Formats.BULK_COPIES) {
                    out.list(m.knownLeaves(), out::int64);
                }
            }
            case BulkRequest m -> TransferCodec.writeBulkRequest(begin(out, BULK_REQUEST, m.id()), m);
            case BulkPiece m -> TransferCodec.writeBulkPiece(begin(out, BULK_PIECE, m.id()), m);
            case Message.PullKeys m -> TransferCodec.writePullKeys(begin(out, PULL_KEYS, m.id()), m);
            case Message.StatesPage m -> {
                TransferCodec.writePage(begin(out, STATES_PAGE, m.id()), m);
                writeFences(out, format, m.fence(), m.purgedFence());
            }
            case RepairRequest.TreeNodes m -> {
                RepairCodec.writeTreeNodes(begin(out, TREE_NODES, m.id()), m);
                writeFences(out, format, m.purgedFence());
            }
            case TreeReply.TreeHashes m -> {
                RepairCodec.writeTreeHashes(begin(out, TREE_HASHES, m.id()), m);
                writeFences(out, format, m.purgedFence());
            }
            case RepairRequest.LeafKeys m -> RepairCodec.writeLeafKeys(begin(out, LEAF_KEYS, m.id()), m);
            case TreeReply.LeafDigests m -> RepairCodec.writeLeafDigests(begin(out, LEAF_DIGESTS, m.id()), m);
            case RepairRequest.RepairStates m -> RepairCodec.writeRepairStates(begin(out, REPAIR_STATES, m.id()), m);
            case RepairRequest.LeafStates m -> RepairCodec.writeLeafStates(begin(out, LEAF_STATES, m.id()), m);
            case PurgeRequest.Ask m -> PurgeCodec.writeAsk(begin(out, PURGE_ASK, m.id()), m);
            case PurgeReply.Keys m -> PurgeCodec.writeKeys(begin(out, PURGE_KEYS, m.id()), m);
            case PurgeRequest.Raise m -> PurgeCodec.writeRaise(begin(out, PURGE_RAISE, m.id()), format, m);
            case PurgeRequest.Commit m -> PurgeCodec.writeCommit(begin(out, PURGE_COMMIT, m.id()), m);
            case PurgeReply.Done m -> PurgeCodec.writeDone(begin(out, PURGE_DONE, m.id()), m);
            case ListRequest.Keys m -> ListCodec.writeKeys(begin(out, LIST_KEYS, m.id()), m);
            case ListReply.Keys m -> ListCodec.writeKeyPage(begin(out, KEY_PAGE, m.id()), format, m);
            case ListRequest.Buckets m -> ListCodec.writeBuckets(begin(out, LIST_BUCKETS, m.id()), m);
            case ListReply.Buckets m -> ListCodec.writeBucketPage(begin(out, BUCKET_PAGE, m.id()), m);
            case ListRequest.Dots m -> ListCodec.writeDots(begin(out, ASK_DOTS, m.id()), m);
            case ListReply.Dots m -> ListCodec.writeLastDots(begin(out, LAST_DOTS, m.id()), m);
            case IndexRequest m -> IndexCodec.write(begin(out, INDEX_REQUEST, m.id()), m);
            case IndexReply m -> IndexCodec.write(begin(out, INDEX_REPLY, m.id()), m);
            case ShardMessage m -> ShardCodec.write(out.u8(SHARD), m);
            case TransactionMessage m -> TransactionCodec.write(out.u8(TRANSACTION), m);
            case Message.Ping m -> GossipCodec.write(begin(out, PING, m.sequence()), m.gossip());
            case Message.Ack m -> GossipCodec.write(begin(out, ACK, m.sequence()), m.gossip());
            case Message.PingRequest m ->
                GossipCodec.write(FieldCodec.writeNode(begin(out, PING_REQUEST, m.sequence()), m.target()), m.gossip());
            case Message.Nack m -> GossipCodec.write(begin(out, NACK, m.sequence()), m.gossip());
            case Message.Rumours m -> GossipCodec.write(out.u8(RUMOURS), m.gossip());
            case Message.Exchange m -> GossipCodec.writeExchange(out.u8(EXCHANGE), format, m);
            case Message.BucketTable m -> BucketTableAndRefusalCodec.writeBuckets(out.u8(BUCKET_TABLE), format, m);
            case Message.PodPoll m -> PodCodec.write(out.u8(POD_POLL), m);
            case Message.Refusal m -> BucketTableAndRefusalCodec.writeRefusal(out.u8(REFUSAL), m);
            case Message.Fragment m ->
                begin(out, FRAGMENT, m.number())
                        .u8(m.lane())
                        .count(m.totalBytes())
                        .count(m.offset())
                        .bytes(m.part());
            case Message.Progress m -> begin(out, PROGRESS, m.id());
            case Message.ReportRequest m -> begin(out, REPORT_REQUEST, m.id()).text(m.topic());
            case Message.Report m -> begin(out, REPORT, m.id()).bytes(m.json());
            case Message.LoadRequest m -> begin(out, LOAD_REQUEST, m.id());
            case Message.LoadReport m -> NodeLoad.write(begin(out, LOAD_REPORT, m.id()), m.load());
        }
    }

    /**
     * Returns the oldest format that can express {@code message}. A node that does not understand it must not be sent
     * the message.
     */
    public static int formatOf(Message message) {
        return MessageFormats.of(message);
    }

    /** Returns the format that every member must understand while a bucket has these properties; 0 for any. */
    public static int formatFor(BucketProperties bucket) {
        if (bucket.indexes().isAnyComposite()) {
            return Formats.COMPOSITE_INDEXES;
        }
        if (bucket.hasResetQuorum()) {
            return Formats.DEFAULT_QUORUMS;
        }
        if (!bucket.endedStreams().isEmpty()) {
            return Formats.ENDED_STREAMS;
        }
        if (bucket.stream() != null) {
            return Formats.CHANGES;
        }
        int ofPolicy = switch (bucket.policy()) {
            case MERGE -> Formats.DOCUMENTS;
            case STRONG -> Formats.STRONG_BUCKETS;
            case SIBLINGS, LAST_WRITE_WINS -> 0;
        };
        int ofRecords = bucket.hasRecords() ? Formats.RECORDS : 0;
        int ofIndexes = bucket.indexes().isAnyOverArray() ? Formats.ARRAY_INDEXES : Formats.INDEXES;
        return Math.max(
                bucket.isLocal() ? Formats.SITES : ofPolicy,
                bucket.indexes().wereAny() || bucket.table() != null ? ofIndexes : ofRecords);
    }

    /** Estimates how many bytes {@code message} takes. */
    public static int sizeHint(Message message) {
        return MessageSizes.of(message);
    }

    private static void writeStrictRing(ByteWriter out, int format, long ring) {
        if (format >= Formats.STRICT_RINGS) {
            out.varint(ring);
        }
    }

    private static long readStrictRing(ByteReader in, int format) {
        return format >= Formats.STRICT_RINGS ? in.varint("a ring's version") : 0;
    }

    private static void writeFences(ByteWriter out, int format, long... fences) {
        if (format >= Formats.FENCES) {
            for (long fence : fences) {
                out.varint(fence);
            }
        }
    }

    static long readFence(ByteReader in, int format) {
        return format >= Formats.FENCES ? in.varint("a fence") : 0;
    }

    /**
     * @throws UnsupportedMessageException if the message is newer than this version
     * @throws MalformedException if the bytes are not a message
     */
    public static Message decode(Bytes bytes) {
        return decode(new ByteReader(bytes));
    }

    /** Does the same as {@link #decode(Bytes)} with everything that {@code in} has left. */
    public static Message decode(ByteReader in) {
        int format = in.u8("the format's version");
        int type = in.u8("the message's type");
        if (format > FORMAT) {
            throw unsupported(format, type);
        }
        if (format < OLDEST_FORMAT) {
            throw in.malformed("a message of format " + format + ", which does not exist");
        }
        Message message = switch (type) {
            case COORDINATE_PUT ->
                new Message.CoordinatePut(
                        readId(in),
                        CommandCodec.readPut(in, format),
                        readFence(in, format),
                        format >= Formats.RUN_IDS ? in.int64("a run id") : 0);
            case COORDINATE_PUT_REPLY ->
                new Message.CoordinatePutReply(readId(in), CommandCodec.readOutcome(in, format));
            case REPLICA_PUT ->
                new Message.ReplicaPut(
                        readId(in),
                        FieldCodec.readKey(in),
                        StateCodec.read(in),
                        FieldCodec.readNodeOrNone(in),
                        readFence(in, format),
                        readStrictRing(in, format));
            case REPLICA_PUT_REPLY -> new Message.ReplicaPutReply(readId(in), FieldCodec.readStatus(in));
            case REPLICA_GET ->
                new Message.ReplicaGet(
                        readId(in), FieldCodec.readKey(in), in.int64("known digest"), readStrictRing(in, format));
            case OUTDATED -> PurgeCodec.readOutdated(readId(in), in);
            case REPLICA_GET_REPLY -> readGetReply(in, format);
            case REQUESTS -> new Message.Requests(BundleCodec.read(in, Message.KeyRequest.class));
            case REPLIES -> new Message.Replies(BundleCodec.read(in, Message.KeyReply.class));
            case VOTE_REQUEST -> StrongCodec.readRequest(readId(in), in);
            case VOTE -> StrongCodec.readVote(readId(in), in);
            case PULL_PARTITION -> TransferCodec.readPullPartition(readId(in), in, format);
            case BULK_REQUEST -> TransferCodec.readBulkRequest(readId(in), in);
            case BULK_PIECE -> TransferCodec.readBulkPiece(readId(in), in);
            case PULL_KEYS -> TransferCodec.readPullKeys(readId(in), in);
            case STATES_PAGE -> TransferCodec.readPage(readId(in), in, format);
            case TREE_NODES -> RepairCodec.readTreeNodes(readId(in), in, format);
            case TREE_HASHES -> RepairCodec.readTreeHashes(readId(in), in, format);
            case LEAF_KEYS -> RepairCodec.readLeafKeys(readId(in), in);
            case LEAF_DIGESTS -> RepairCodec.readLeafDigests(readId(in), in);
            case REPAIR_STATES -> RepairCodec.readRepairStates(readId(in), in);
            case LEAF_STATES -> RepairCodec.readLeafStates(readId(in), in);
            case PURGE_ASK -> PurgeCodec.readAsk(readId(in), in);
            case PURGE_KEYS -> PurgeCodec.readKeys(readId(in), in);
            case PURGE_RAISE -> PurgeCodec.readRaise(readId(in), in, format);
            case PURGE_COMMIT -> PurgeCodec.readCommit(readId(in), in);
            case PURGE_DONE -> PurgeCodec.readDone(readId(in), in);
            case LIST_KEYS -> ListCodec.readKeys(readId(in), in, format);
            case KEY_PAGE -> ListCodec.readKeyPage(readId(in), in, format);
            case LIST_BUCKETS -> ListCodec.readBuckets(readId(in), in);
            case BUCKET_PAGE -> ListCodec.readBucketPage(readId(in), in);
            case ASK_DOTS -> ListCodec.readDots(readId(in), in);
            case LAST_DOTS -> ListCodec.readLastDots(readId(in), in);
            case INDEX_REQUEST -> IndexCodec.readRequest(readId(in), in);
            case INDEX_REPLY -> IndexCodec.readReply(readId(in), in);
            case SHARD -> ShardCodec.read(in);
            case TRANSACTION -> TransactionCodec.read(in);
            case PING -> new Message.Ping(readSequence(in), GossipCodec.read(in));
            case ACK -> new Message.Ack(readSequence(in), GossipCodec.read(in));
            case PING_REQUEST ->
                new Message.PingRequest(readSequence(in), FieldCodec.readNode(in), GossipCodec.read(in));
            case NACK -> new Message.Nack(readSequence(in), GossipCodec.read(in));
            case RUMOURS -> new Message.Rumours(GossipCodec.read(in));
            case EXCHANGE -> GossipCodec.readExchange(in, format);
            case BUCKET_TABLE -> BucketTableAndRefusalCodec.readBuckets(in, format);
            case POD_POLL -> PodCodec.read(in);
            case REFUSAL -> BucketTableAndRefusalCodec.readRefusal(in);
            case FRAGMENT ->
                new Message.Fragment(
                        in.varint("a message's number"),
                        in.u8("a lane"),
                        in.count("a message's size", Integer.MAX_VALUE),
                        in.count("an offset", Integer.MAX_VALUE),
                        in.bytes("a fragment"));
            case PROGRESS -> new Message.Progress(readId(in));
            case REPORT_REQUEST -> new Message.ReportRequest(readId(in), in.text("a topic"));
            case REPORT -> new Message.Report(readId(in), in.bytes("a report"));
            case LOAD_REQUEST -> new Message.LoadRequest(readId(in));
            case LOAD_REPORT -> new Message.LoadReport(readId(in), NodeLoad.read(in));
            default -> throw unsupported(format, type);
        };
        in.end("a message of type " + type);
        if (formatOf(message) != format) {
            throw in.malformed(
                    "a message of type " + type + " in format " + format + ", which needs format " + formatOf(message));
        }
        return message;
    }

    private static UnsupportedMessageException unsupported(int format, int type) {
        return new UnsupportedMessageException(
                format > FORMAT
                        ? "a message of type " + type + " in format " + format
                                + "; this version supports formats up to " + FORMAT
                        : "a message of unknown type " + type + " in format " + format);
    }

    private static ByteWriter begin(ByteWriter out, int type, long id) {
        return out.u8(type).varint(id);
    }

    static long readId(ByteReader in) {
        return in.varint("request id");
    }

    private static long readSequence(ByteReader in) {
        return in.varint("sequence");
    }

    private static Message readGetReply(ByteReader in, int format) {
        long id = readId(in);
        ReplicaStatus status = FieldCodec.readStatus(in);
        boolean same = in.flag("same");
        boolean hinted = in.flag("hinted");
        VersionSet state = StateCodec.read(in);
        return new Message.ReplicaGetReply(
                id, status, same, hinted, state, readFence(in, format), readFence(in, format));
    }
}

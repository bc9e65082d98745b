package dev.gramme.protocol.codec;

import static dev.gramme.protocol.codec.Lane.BY_SIZE;
import static dev.gramme.protocol.codec.Lane.MEMBERS;
import static dev.gramme.protocol.codec.Lane.TRANSFERS;
import static dev.gramme.protocol.codec.MessageType.SMALL_BYTES;
import static dev.gramme.protocol.codec.MessageType.row;

import dev.gramme.model.ring.Key;
import dev.gramme.protocol.message.FilePiece;
import dev.gramme.protocol.message.FileRequest;
import dev.gramme.protocol.message.IndexReply;
import dev.gramme.protocol.message.IndexRequest;
import dev.gramme.protocol.message.IntactReply;
import dev.gramme.protocol.message.IntactRequest;
import dev.gramme.protocol.message.ListReply;
import dev.gramme.protocol.message.ListRequest;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.PurgeReply;
import dev.gramme.protocol.message.PurgeRequest;
import dev.gramme.protocol.message.RepairRequest;
import dev.gramme.protocol.message.ShardMessage;
import dev.gramme.protocol.message.TransactionMessage;
import dev.gramme.protocol.message.TreeReply;
import dev.gramme.protocol.message.Vote;
import dev.gramme.protocol.message.VoteRequest;
import dev.gramme.protocol.message.WitnessRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The table of all messages, with one {@link MessageType} for each, like Cassandra's {@code Verb}. Numbers are never
 * changed or reused, and that includes 7, which was used before the first release.
 */
public final class MessageTypes {
    /** The most frequent messages come first, because {@link #of} searches in this order. */
    private static final MessageType<?>[] ROWS = {
        // Gets and puts
        row(3, Message.ReplicaPut.class, BY_SIZE, QuorumCodec::writePut, QuorumCodec::readPut)
                .withSize(m -> SMALL_BYTES + QuorumCodec.payloadBytes(m)),
        row(4, Message.ReplicaPutReply.class, BY_SIZE, QuorumCodec::writePutReply, QuorumCodec::readPutReply),
        row(5, Message.ReplicaGet.class, BY_SIZE, QuorumCodec::writeGet, QuorumCodec::readGet),
        row(6, Message.ReplicaGetReply.class, BY_SIZE, QuorumCodec::writeGetReply, QuorumCodec::readGetReply)
                .withSize(m -> SMALL_BYTES + StateCodec.sizeHint(m.state())),
        row(112, Message.ReplicaDigest.class, BY_SIZE, QuorumCodec::writeDigest, QuorumCodec::readDigest),
        row(1, Message.CoordinatePut.class, BY_SIZE, QuorumCodec::writeForward, QuorumCodec::readForward)
                .withSize(m -> SMALL_BYTES + QuorumCodec.payloadBytes(CommandCodec.layoutOf(m.command()))),
        row(2, Message.CoordinatePutReply.class, BY_SIZE, QuorumCodec::writeForwardReply, QuorumCodec::readForwardReply)
                .withSize(m -> SMALL_BYTES + QuorumCodec.returnedBytes(m.outcome())),
        row(80, Message.Declined.class, BY_SIZE, QuorumCodec::writeDeclined, QuorumCodec::readDeclined),
        row(39, VoteRequest.class, BY_SIZE, StrongCodec::writeRequest, StrongCodec::readRequest)
                .withSize(m -> SMALL_BYTES + StrongCodec.payloadBytes(m)),
        row(40, Vote.class, BY_SIZE, StrongCodec::writeVote, StrongCodec::readVote)
                .withSize(m -> SMALL_BYTES + StateCodec.sizeHint(m.state())),
        row(41, Message.Requests.class, BY_SIZE, BundleCodec::writeRequests, BundleCodec::readRequests)
                .withSize(BundleCodec::sizeHint),
        row(42, Message.Replies.class, BY_SIZE, BundleCodec::writeReplies, BundleCodec::readReplies),

        // Indexes, change streams and transactions
        row(43, IndexRequest.class, BY_SIZE, IndexCodec::writeRequest, IndexCodec::readRequest)
                .withSize(IndexCodec::sizeHint),
        row(44, IndexReply.class, BY_SIZE, IndexCodec::writeReply, IndexCodec::readReply),
        row(50, ShardMessage.class, BY_SIZE, ShardCodec::write, ShardCodec::read)
                .withSize(ShardCodec::sizeHint),
        row(55, TransactionMessage.class, BY_SIZE, TransactionCodec::write, TransactionCodec::read),

        // Listings
        row(30, ListRequest.Keys.class, BY_SIZE, ListCodec::writeKeys, ListCodec::readKeys),
        row(31, ListReply.Keys.class, BY_SIZE, ListCodec::writeKeysReply, ListCodec::readKeysReply)
                .withSize(ListCodec::sizeHint),
        row(117, ListRequest.Steady.class, BY_SIZE, ListCodec::writeSteady, ListCodec::readSteady),
        row(118, Message.CoordinatePage.class, BY_SIZE, ListCodec::writeForward, ListCodec::readForward),
        row(119, ListRequest.Survey.class, BY_SIZE, ListCodec::writeSurvey, ListCodec::readSurvey)
                .withSize(m -> SMALL_BYTES + Short.BYTES * m.partitions().size()),
        row(120, ListReply.Survey.class, BY_SIZE, ListCodec::writeSurveyed, ListCodec::readSurveyed)
                .withSize(ListCodec::sizeHint),
        row(32, ListRequest.Buckets.class, BY_SIZE, ListCodec::writeBuckets, ListCodec::readBuckets),
        row(33, ListReply.Buckets.class, BY_SIZE, ListCodec::writeBucketPage, ListCodec::readBucketPage)
                .withSize(ListCodec::sizeHint),
        row(123, ListRequest.Sorted.class, BY_SIZE, ListCodec::writeSorted, ListCodec::readSorted),
        row(124, ListReply.Sorted.class, BY_SIZE, ListCodec::writePositions, ListCodec::readPositions)
                .withSize(ListCodec::sizeHint),
        row(150, ListRequest.Hinted.class, BY_SIZE, ListCodec::writeHinted, ListCodec::readHinted),
        row(151, ListReply.Hinted.class, BY_SIZE, ListCodec::writeHints, ListCodec::readHints)
                .withSize(ListCodec::sizeHint),
        row(34, ListRequest.Dots.class, BY_SIZE, ListCodec::writeDots, ListCodec::readDots),
        row(35, ListReply.Dots.class, BY_SIZE, ListCodec::writeLastDots, ListCodec::readLastDots)
                .withSize(ListCodec::sizeHint),

        // Links. A fragment is never queued: it travels in the lane of its message.
        row(45, Message.Fragment.class, BY_SIZE, LinkCodec::writeFragment, LinkCodec::readFragment)
                .withSize(m -> SMALL_BYTES + m.part().size()),
        row(46, Message.Progress.class, BY_SIZE, LinkCodec::writeProgress, LinkCodec::readProgress),

        // Membership and metadata
        row(13, Message.Ping.class, MEMBERS, GossipCodec::writePing, GossipCodec::readPing),
        row(14, Message.Ack.class, MEMBERS, GossipCodec::writeAck, GossipCodec::readAck),
        row(15, Message.PingRequest.class, MEMBERS, GossipCodec::writePingRequest, GossipCodec::readPingRequest),
        row(16, Message.Nack.class, MEMBERS, GossipCodec::writeNack, GossipCodec::readNack),
        row(17, Message.Rumours.class, MEMBERS, GossipCodec::writeRumours, GossipCodec::readRumours),
        row(18, Message.Sync.class, MEMBERS, GossipCodec::writeSync, GossipCodec::readSync)
                .withSize(m ->
                        SMALL_BYTES + (m.buckets() == null ? 0 : m.buckets().sizeBytes())),
        row(8, Message.CataloguePage.class, MEMBERS, CatalogueCodec::writeBuckets, CatalogueCodec::readBuckets),
        row(9, Message.Refusal.class, MEMBERS, GossipCodec::writeRefusal, GossipCodec::readRefusal),
        row(60, Message.PodPoll.class, MEMBERS, PodCodec::write, PodCodec::read),
        row(
                125,
                Message.EvictionQuestion.class,
                MEMBERS,
                GossipCodec::writeEvictionQuestion,
                GossipCodec::readEvictionQuestion),
        row(
                126,
                Message.EvictionAnswer.class,
                MEMBERS,
                GossipCodec::writeEvictionAnswer,
                GossipCodec::readEvictionAnswer),
        row(137, Message.StoragePoll.class, MEMBERS, GossipCodec::writeStoragePoll, GossipCodec::readStoragePoll)
                .withSize(m -> SMALL_BYTES
                        + Integer.BYTES * m.sender().partitionBytes().size()),
        row(138, Message.VersionReport.class, MEMBERS, GossipCodec::writeVersionReport, GossipCodec::readVersionReport),
        row(64, Message.ClockRequest.class, MEMBERS, ClockCodec::writeRequest, ClockCodec::readRequest),
        row(65, Message.ClockReply.class, MEMBERS, ClockCodec::writeReply, ClockCodec::readReply),
        row(73, Message.DiskEpochs.class, MEMBERS, DiskEpochCodec::write, DiskEpochCodec::read),

        // Transfers
        row(
                        10,
                        Message.PullPartition.class,
                        TRANSFERS,
                        TransferCodec::writePullPartition,
                        TransferCodec::readPullPartition)
                .withSize(m -> SMALL_BYTES + Long.BYTES * m.knownLeaves().size()),
        row(11, Message.PullKeys.class, TRANSFERS, TransferCodec::writePullKeys, TransferCodec::readPullKeys),
        row(12, Message.StatesPage.class, TRANSFERS, TransferCodec::writePage, TransferCodec::readPage)
                .withSize(TransferCodec::sizeHint),
        row(53, FileRequest.class, TRANSFERS, TransferCodec::writeFileRequest, TransferCodec::readFileRequest),
        row(54, FilePiece.class, TRANSFERS, TransferCodec::writeFilePiece, TransferCodec::readFilePiece)
                .withSize(TransferCodec::sizeHint),

        // Anti-entropy and damage
        row(19, RepairRequest.TreeNodes.class, TRANSFERS, RepairCodec::writeTreeNodes, RepairCodec::readTreeNodes),
        row(20, TreeReply.TreeHashes.class, TRANSFERS, RepairCodec::writeTreeHashes, RepairCodec::readTreeHashes)
                .withSize(RepairCodec::sizeHint),
        row(21, RepairRequest.LeafKeys.class, TRANSFERS, RepairCodec::writeLeafKeys, RepairCodec::readLeafKeys),
        row(22, TreeReply.LeafDigests.class, TRANSFERS, RepairCodec::writeLeafDigests, RepairCodec::readLeafDigests)
                .withSize(RepairCodec::sizeHint),
        row(
                23,
                RepairRequest.RepairStates.class,
                TRANSFERS,
                RepairCodec::writeRepairStates,
                RepairCodec::readRepairStates),
        row(36, RepairRequest.LeafStates.class, TRANSFERS, RepairCodec::writeLeafStates, RepairCodec::readLeafStates),
        row(61, IntactRequest.class, BY_SIZE, RepairCodec::writeIntactRequest, RepairCodec::readIntactRequest),
        row(62, IntactReply.class, BY_SIZE, RepairCodec::writeIntactReply, RepairCodec::readIntactReply),
        row(76, WitnessRequest.class, TRANSFERS, RepairCodec::writeWitnessRequest, RepairCodec::readWitnessRequest),
        row(
                        91,
                        Message.AbsenceRequest.class,
                        BY_SIZE,
                        RepairCodec::writeAbsenceRequest,
                        RepairCodec::readAbsenceRequest)
                .withSize(m ->
                        SMALL_BYTES + m.keys().stream().mapToInt(Key::sizeBytes).sum()),

        // Purges
        row(24, Message.Outdated.class, BY_SIZE, PurgeCodec::writeOutdated, PurgeCodec::readOutdated),
        row(25, PurgeRequest.Ask.class, TRANSFERS, PurgeCodec::writeAsk, PurgeCodec::readAsk)
                .withSize(m -> PurgeCodec.sizeHint(m.keys())),
        row(26, PurgeReply.Keys.class, BY_SIZE, PurgeCodec::writeKeys, PurgeCodec::readKeys),
        row(27, PurgeRequest.Raise.class, TRANSFERS, PurgeCodec::writeRaise, PurgeCodec::readRaise),
        row(28, PurgeRequest.Commit.class, TRANSFERS, PurgeCodec::writeCommit, PurgeCodec::readCommit)
                .withSize(m -> PurgeCodec.sizeHint(m.keys())),
        row(29, PurgeReply.Done.class, BY_SIZE, PurgeCodec::writeDone, PurgeCodec::readDone),
        row(67, PurgeRequest.Inquiry.class, TRANSFERS, PurgeCodec::writeInquiry, PurgeCodec::readInquiry),
        row(68, PurgeReply.PurgeStatus.class, BY_SIZE, PurgeCodec::writePurgeStatus, PurgeCodec::readPurgeStatus),

        // Reports
        row(106, Message.FatalError.class, MEMBERS, ReportCodec::writeFatalError, ReportCodec::readFatalError),
        row(37, Message.LoadRequest.class, BY_SIZE, ReportCodec::writeLoadRequest, ReportCodec::readLoadRequest),
        row(38, Message.LoadReport.class, BY_SIZE, ReportCodec::writeLoadReport, ReportCodec::readLoadReport),
        row(47, Message.ReportRequest.class, BY_SIZE, ReportCodec::writeRequest, ReportCodec::readRequest),
        row(48, Message.Report.class, BY_SIZE, ReportCodec::writeReport, ReportCodec::readReport)
                .withSize(m -> SMALL_BYTES + m.json().size()),
        row(127, Message.LinkProbe.class, BY_SIZE, ReportCodec::writeProbe, ReportCodec::readProbe)
                .withSize(m -> SMALL_BYTES + m.padding().size()),
        row(128, Message.LinkProbeReply.class, BY_SIZE, ReportCodec::writeProbeReply, ReportCodec::readProbeReply)
                .withSize(m -> SMALL_BYTES + m.padding().size()),
    };

    private static final @Nullable MessageType<?>[] BY_NUMBER = new MessageType<?>[1 << Byte.SIZE];

    static {
        for (MessageType<?> type : ROWS) {
            BY_NUMBER[type.number()] = type;
        }
    }

    private MessageTypes() {}

    public static List<MessageType<?>> all() {
        return List.of(ROWS);
    }

    public static MessageType<?> of(Message message) {
        for (MessageType<?> type : ROWS) {
            if (type.messageClass().isInstance(message)) {
                return type;
            }
        }
        throw new IllegalArgumentException(message.getClass().getName() + " has no row in MessageTypes");
    }

    /** @param number an unsigned byte */
    public static @Nullable MessageType<?> numbered(int number) {
        return BY_NUMBER[number];
    }
}

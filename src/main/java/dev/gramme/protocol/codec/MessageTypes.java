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
final class MessageTypes {
    /** The most frequent messages come first, because {@link #of} searches in this order. */
    private static final MessageType<?>[] ROWS = {
        // Gets and puts
        row(3, Message.ReplicaPut.class, Formats.FIRST, BY_SIZE)
                .codec(QuorumCodec::writePut, QuorumCodec::readPut)
                .withSize(m -> SMALL_BYTES + QuorumCodec.payloadBytes(m))
                .withLaterFormats(MessageFormats::of),
        row(4, Message.ReplicaPutReply.class, Formats.FIRST, BY_SIZE)
                .codec(QuorumCodec::writePutReply, QuorumCodec::readPutReply)
                .withLaterFormats(m -> MessageFormats.ofStatus(m.status())),
        row(5, Message.ReplicaGet.class, Formats.FIRST, BY_SIZE)
                .codec(QuorumCodec::writeGet, QuorumCodec::readGet)
                .withLaterFormats(MessageFormats::of),
        row(6, Message.ReplicaGetReply.class, Formats.FIRST, BY_SIZE)
                .codec(QuorumCodec::writeGetReply, QuorumCodec::readGetReply)
                .withSize(m -> SMALL_BYTES + StateCodec.sizeHint(m.state()))
                .withLaterFormats(MessageFormats::of),
        row(112, Message.ReplicaDigest.class, Formats.DIGEST_READS, BY_SIZE)
                .codec(QuorumCodec::writeDigest, QuorumCodec::readDigest),
        row(1, Message.CoordinatePut.class, Formats.FIRST, BY_SIZE)
                .codec(QuorumCodec::writeForward, QuorumCodec::readForward)
                .withSize(m -> SMALL_BYTES + QuorumCodec.payloadBytes(CommandCodec.layoutOf(m.command())))
                .withLaterFormats(MessageFormats::of),
        row(2, Message.CoordinatePutReply.class, Formats.FIRST, BY_SIZE)
                .codec(QuorumCodec::writeForwardReply, QuorumCodec::readForwardReply)
                .withSize(m -> SMALL_BYTES + QuorumCodec.returnedBytes(m.outcome()))
                .withLaterFormats(m -> MessageFormats.ofOutcome(m.outcome())),
        row(80, Message.Declined.class, Formats.OFFERS, BY_SIZE)
                .codec(QuorumCodec::writeDeclined, QuorumCodec::readDeclined),
        row(39, VoteRequest.class, Formats.STRONG_BUCKETS, BY_SIZE)
                .codec(StrongCodec::writeRequest, StrongCodec::readRequest)
                .withSize(m -> SMALL_BYTES + StrongCodec.payloadBytes(m))
                .withLaterFormats(MessageFormats::of),
        row(40, Vote.class, Formats.STRONG_BUCKETS, BY_SIZE)
                .codec(StrongCodec::writeVote, StrongCodec::readVote)
                .withSize(m -> SMALL_BYTES + StateCodec.sizeHint(m.state()))
                .withLaterFormats(MessageFormats::of),
        row(41, Message.Requests.class, Formats.RECORDS, BY_SIZE)
                .codec(BundleCodec::writeRequests, BundleCodec::readRequests)
                .withSize(BundleCodec::sizeHint)
                .withLaterFormats(m -> MessageFormats.ofBundle(m.all())),
        row(42, Message.Replies.class, Formats.RECORDS, BY_SIZE)
                .codec(BundleCodec::writeReplies, BundleCodec::readReplies)
                .withLaterFormats(m -> MessageFormats.ofBundle(m.all())),

        // Indexes, change streams and transactions
        row(43, IndexRequest.class, Formats.INDEXES, BY_SIZE)
                .codec(IndexCodec::writeRequest, IndexCodec::readRequest)
                .withSize(IndexCodec::sizeHint),
        row(44, IndexReply.class, Formats.INDEXES, BY_SIZE).codec(IndexCodec::writeReply, IndexCodec::readReply),
        row(50, ShardMessage.class, Formats.CHANGES, BY_SIZE)
                .codec(ShardCodec::write, ShardCodec::read)
                .withSize(ShardCodec::sizeHint)
                .withLaterFormats(MessageFormats::of),
        row(55, TransactionMessage.class, Formats.HEARTBEATS, BY_SIZE)
                .codec(TransactionCodec::write, TransactionCodec::read),

        // Listings
        row(30, ListRequest.Keys.class, Formats.LISTINGS, BY_SIZE)
                .codec(ListCodec::writeKeys, ListCodec::readKeys)
                .withLaterFormats(MessageFormats::of),
        row(31, ListReply.Keys.class, Formats.LISTINGS, BY_SIZE)
                .codec(ListCodec::writeKeyPage, ListCodec::readKeyPage)
                .withSize(ListCodec::sizeHint)
                .withLaterFormats(MessageFormats::of),
        row(117, ListRequest.Steady.class, Formats.STRONG_PAGES, BY_SIZE)
                .codec(ListCodec::writeSteady, ListCodec::readSteady),
        row(118, Message.CoordinatePage.class, Formats.STRONG_PAGES, BY_SIZE)
                .codec(ListCodec::writeForward, ListCodec::readForward),
        row(119, ListRequest.Survey.class, Formats.SURVEYS, BY_SIZE)
                .codec(ListCodec::writeSurvey, ListCodec::readSurvey)
                .withSize(m -> SMALL_BYTES + Short.BYTES * m.partitions().size()),
        row(120, ListReply.Survey.class, Formats.SURVEYS, BY_SIZE)
                .codec(ListCodec::writeSurveyed, ListCodec::readSurveyed)
                .withSize(ListCodec::sizeHint),
        row(32, ListRequest.Buckets.class, Formats.LISTINGS, BY_SIZE)
                .codec(ListCodec::writeBuckets, ListCodec::readBuckets),
        row(33, ListReply.Buckets.class, Formats.LISTINGS, BY_SIZE)
                .codec(ListCodec::writeBucketPage, ListCodec::readBucketPage)
                .withSize(ListCodec::sizeHint),
        row(123, ListRequest.Sorted.class, Formats.SORTED_LISTINGS, BY_SIZE)
                .codec(ListCodec::writeSorted, ListCodec::readSorted),
        row(124, ListReply.Sorted.class, Formats.SORTED_LISTINGS, BY_SIZE)
                .codec(ListCodec::writePositions, ListCodec::readPositions)
                .withSize(ListCodec::sizeHint),
        row(34, ListRequest.Dots.class, Formats.LAST_DOTS, BY_SIZE).codec(ListCodec::writeDots, ListCodec::readDots),
        row(35, ListReply.Dots.class, Formats.LAST_DOTS, BY_SIZE)
                .codec(ListCodec::writeLastDots, ListCodec::readLastDots)
                .withSize(ListCodec::sizeHint),

        // Links. A fragment is never queued: it travels in the lane of its message.
        row(45, Message.Fragment.class, Formats.FRAGMENTS, BY_SIZE)
                .codec(LinkCodec::writeFragment, LinkCodec::readFragment)
                .withSize(m -> SMALL_BYTES + m.part().size()),
        row(46, Message.Progress.class, Formats.FRAGMENTS, BY_SIZE)
                .codec(LinkCodec::writeProgress, LinkCodec::readProgress),

        // Membership and metadata
        row(13, Message.Ping.class, Formats.FIRST, MEMBERS).codec(GossipCodec::writePing, GossipCodec::readPing),
        row(14, Message.Ack.class, Formats.FIRST, MEMBERS)
                .codec(GossipCodec::writeAck, GossipCodec::readAck)
                .withLaterFormats(m -> m.hasUnsavedBuckets() ? Formats.UNSAVED_BUCKETS : Formats.FIRST),
        row(15, Message.PingRequest.class, Formats.FIRST, MEMBERS)
                .codec(GossipCodec::writePingRequest, GossipCodec::readPingRequest),
        row(16, Message.Nack.class, Formats.FIRST, MEMBERS).codec(GossipCodec::writeNack, GossipCodec::readNack),
        row(17, Message.Rumours.class, Formats.FIRST, MEMBERS)
                .codec(GossipCodec::writeRumours, GossipCodec::readRumours),
        row(18, Message.Sync.class, Formats.FIRST, MEMBERS)
                .codec(GossipCodec::writeSync, GossipCodec::readSync)
                .withSize(m ->
                        SMALL_BYTES + (m.buckets() == null ? 0 : m.buckets().sizeBytes()))
                .withLaterFormats(MessageFormats::ofSync),
        row(8, Message.CataloguePage.class, Formats.FIRST, MEMBERS)
                .codec(CatalogueCodec::writeBuckets, CatalogueCodec::readBuckets)
                .withLaterFormats(MessageFormats::ofBuckets),
        row(9, Message.Refusal.class, Formats.FIRST, MEMBERS)
                .codec(GossipCodec::writeRefusal, GossipCodec::readRefusal),
        row(60, Message.PodPoll.class, Formats.FOLLOWING, MEMBERS)
                .codec(PodCodec::write, PodCodec::read)
                .withLaterFormats(PodCodec::formatOf),
        row(125, Message.EvictionQuestion.class, Formats.EVICTIONS, MEMBERS)
                .codec(GossipCodec::writeEvictionQuestion, GossipCodec::readEvictionQuestion),
        row(126, Message.EvictionAnswer.class, Formats.EVICTIONS, MEMBERS)
                .codec(GossipCodec::writeEvictionAnswer, GossipCodec::readEvictionAnswer),
        row(137, Message.StoragePoll.class, Formats.STORAGE_REPORTS, MEMBERS)
                .codec(GossipCodec::writeStoragePoll, GossipCodec::readStoragePoll)
                .withSize(m -> SMALL_BYTES
                        + Integer.BYTES * m.sender().partitionBytes().size()),
        row(64, Message.ClockRequest.class, Formats.CLOCKS, MEMBERS)
                .codec(ClockCodec::writeRequest, ClockCodec::readRequest),
        row(65, Message.ClockReply.class, Formats.CLOCKS, MEMBERS).codec(ClockCodec::writeReply, ClockCodec::readReply),
        row(73, Message.DiskEpochs.class, Formats.DISK_EPOCHS, MEMBERS)
                .codec(DiskEpochCodec::write, DiskEpochCodec::read),

        // Transfers
        row(10, Message.PullPartition.class, Formats.FIRST, TRANSFERS)
                .codec(TransferCodec::writePullPartition, TransferCodec::readPullPartition)
                .withSize(m -> SMALL_BYTES + Long.BYTES * m.knownLeaves().size())
                .withLaterFormats(MessageFormats::of),
        row(11, Message.PullKeys.class, Formats.FIRST, TRANSFERS)
                .codec(TransferCodec::writePullKeys, TransferCodec::readPullKeys),
        row(12, Message.StatesPage.class, Formats.FIRST, TRANSFERS)
                .codec(TransferCodec::writePage, TransferCodec::readPage)
                .withSize(TransferCodec::sizeHint)
                .withLaterFormats(MessageFormats::of),
        row(53, FileRequest.class, Formats.FILE_TRANSFERS, TRANSFERS)
                .codec(TransferCodec::writeFileRequest, TransferCodec::readFileRequest),
        row(54, FilePiece.class, Formats.FILE_TRANSFERS, TRANSFERS)
                .codec(TransferCodec::writeFilePiece, TransferCodec::readFilePiece)
                .withSize(TransferCodec::sizeHint),

        // Anti-entropy and damage
        row(19, RepairRequest.TreeNodes.class, Formats.EXCHANGES, TRANSFERS)
                .codec(RepairCodec::writeTreeNodes, RepairCodec::readTreeNodes)
                .withLaterFormats(MessageFormats::of),
        row(20, TreeReply.TreeHashes.class, Formats.EXCHANGES, TRANSFERS)
                .codec(RepairCodec::writeTreeHashes, RepairCodec::readTreeHashes)
                .withSize(RepairCodec::sizeHint)
                .withLaterFormats(MessageFormats::of),
        row(21, RepairRequest.LeafKeys.class, Formats.EXCHANGES, TRANSFERS)
                .codec(RepairCodec::writeLeafKeys, RepairCodec::readLeafKeys),
        row(22, TreeReply.LeafDigests.class, Formats.EXCHANGES, TRANSFERS)
                .codec(RepairCodec::writeLeafDigests, RepairCodec::readLeafDigests)
                .withSize(RepairCodec::sizeHint)
                .withLaterFormats(m -> MessageFormats.ofStatus(m.status())),
        row(23, RepairRequest.RepairStates.class, Formats.EXCHANGES, TRANSFERS)
                .codec(RepairCodec::writeRepairStates, RepairCodec::readRepairStates),
        row(36, RepairRequest.LeafStates.class, Formats.LEAF_STATES, TRANSFERS)
                .codec(RepairCodec::writeLeafStates, RepairCodec::readLeafStates),
        row(61, IntactRequest.class, Formats.LOST_PARTITIONS, BY_SIZE)
                .codec(RepairCodec::writeIntactRequest, RepairCodec::readIntactRequest),
        row(62, IntactReply.class, Formats.LOST_PARTITIONS, BY_SIZE)
                .codec(RepairCodec::writeIntactReply, RepairCodec::readIntactReply),
        row(76, WitnessRequest.class, Formats.WITNESSES, TRANSFERS)
                .codec(RepairCodec::writeWitnessRequest, RepairCodec::readWitnessRequest),
        row(91, Message.AbsenceRequest.class, Formats.ABSENCE_REQUESTS, BY_SIZE)
                .codec(RepairCodec::writeAbsenceRequest, RepairCodec::readAbsenceRequest)
                .withSize(m ->
                        SMALL_BYTES + m.keys().stream().mapToInt(Key::sizeBytes).sum()),

        // Purges
        row(24, Message.Outdated.class, Formats.FENCES, BY_SIZE)
                .codec(PurgeCodec::writeOutdated, PurgeCodec::readOutdated),
        row(25, PurgeRequest.Ask.class, Formats.FENCES, TRANSFERS)
                .codec(PurgeCodec::writeAsk, PurgeCodec::readAsk)
                .withSize(m -> PurgeCodec.sizeHint(m.keys())),
        row(26, PurgeReply.Keys.class, Formats.FENCES, BY_SIZE).codec(PurgeCodec::writeKeys, PurgeCodec::readKeys),
        row(27, PurgeRequest.Raise.class, Formats.FENCES, TRANSFERS)
                .codec(PurgeCodec::writeRaise, PurgeCodec::readRaise)
                .withLaterFormats(MessageFormats::of),
        row(28, PurgeRequest.Commit.class, Formats.FENCES, TRANSFERS)
                .codec(PurgeCodec::writeCommit, PurgeCodec::readCommit)
                .withSize(m -> PurgeCodec.sizeHint(m.keys())),
        row(29, PurgeReply.Done.class, Formats.FENCES, BY_SIZE).codec(PurgeCodec::writeDone, PurgeCodec::readDone),
        row(67, PurgeRequest.Inquiry.class, Formats.PURGE_WITNESSES, TRANSFERS)
                .codec(PurgeCodec::writeInquiry, PurgeCodec::readInquiry),
        row(68, PurgeReply.PurgeStatus.class, Formats.PURGE_WITNESSES, BY_SIZE)
                .codec(PurgeCodec::writePurgeStatus, PurgeCodec::readPurgeStatus),

        // Reports
        row(106, Message.FatalError.class, Formats.FATAL_ERROR, MEMBERS)
                .codec(ReportCodec::writeFatalError, ReportCodec::readFatalError),
        row(37, Message.LoadRequest.class, Formats.LOADS, BY_SIZE)
                .codec(ReportCodec::writeLoadRequest, ReportCodec::readLoadRequest),
        row(38, Message.LoadReport.class, Formats.LOADS, BY_SIZE)
                .codec(ReportCodec::writeLoadReport, ReportCodec::readLoadReport),
        row(47, Message.ReportRequest.class, Formats.REPORTS, BY_SIZE)
                .codec(ReportCodec::writeRequest, ReportCodec::readRequest),
        row(48, Message.Report.class, Formats.REPORTS, BY_SIZE)
                .codec(ReportCodec::writeReport, ReportCodec::readReport)
                .withSize(m -> SMALL_BYTES + m.json().size()),
        row(127, Message.LinkProbe.class, Formats.LINK_PROBES, BY_SIZE)
                .codec(ReportCodec::writeProbe, ReportCodec::readProbe)
                .withSize(m -> SMALL_BYTES + m.padding().size()),
        row(128, Message.LinkProbeReply.class, Formats.LINK_PROBES, BY_SIZE)
                .codec(ReportCodec::writeProbeReply, ReportCodec::readProbeReply)
                .withSize(m -> SMALL_BYTES + m.padding().size()),
    };

    private static final @Nullable MessageType<?>[] BY_NUMBER = new MessageType<?>[1 << Byte.SIZE];

    static {
        for (MessageType<?> type : ROWS) {
            BY_NUMBER[type.number()] = type;
        }
    }

    private MessageTypes() {}

    static List<MessageType<?>> all() {
        return List.of(ROWS);
    }

    static MessageType<?> of(Message message) {
        for (MessageType<?> type : ROWS) {
            if (type.messageClass().isInstance(message)) {
                return type;
            }
        }
        throw new IllegalArgumentException(message.getClass().getName() + " has no row in MessageTypes");
    }

    /** @param number an unsigned byte */
    static @Nullable MessageType<?> numbered(int number) {
        return BY_NUMBER[number];
    }
}

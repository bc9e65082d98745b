package dev.gramme.protocol.message;

import dev.gramme.model.access.AccessKeyTable;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.request.KeyCommand;
import dev.gramme.model.request.KeyPage;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.ClusterVersion;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.message.cluster.DiskEpoch;
import dev.gramme.protocol.message.cluster.Gossip;
import dev.gramme.protocol.message.cluster.IdentityReport;
import dev.gramme.protocol.message.cluster.MemberDescriptor;
import dev.gramme.protocol.message.cluster.NodeLoad;
import dev.gramme.protocol.message.cluster.PodStatus;
import dev.gramme.protocol.message.cluster.RingSnapshot;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A message from one node to another. Messages travel one way; a reply carries the {@code id} of its request, which the
 * requesting node chose. The nested interfaces group the messages by the part of the receiver that handles them: one of
 * its data loops, or its control plane.
 *
 * <p>A put is {@link CoordinatePut}, if it is forwarded, and then {@link ReplicaPut}; a get is {@link ReplicaGet}.
 * {@link Ping} and the records after it are the gossip protocol. Larger families of messages have files of their own.
 *
 * <p>A message says under which fence its data was read or written, and a node refuses data from before its last purge,
 * which could bring a deleted value back. Each message has a row in {@code MessageTypes}.
 */
public sealed interface Message
        permits Message.KeyRequest,
                Message.KeyReply,
                Message.PartitionRequest,
                Message.Control,
                Message.ReportMessage,
                Message.Fragment,
                IndexRequest,
                ShardMessage,
                TransactionMessage {

    /** A request about one key, handled by the loop that owns the key's partition. */
    sealed interface KeyRequest extends Message permits CoordinatePut, ReplicaPut, ReplicaGet, VoteRequest, Requests {
        long id();

        Key key();
    }

    /**
     * A reply to a request about keys or a partition. The requester has encoded the number of its loop in the id, so
     * the reply finds its way back to that loop.
     */
    sealed interface KeyReply extends Message
            permits CoordinatePutReply,
                    Declined,
                    ReplicaPutReply,
                    Outdated,
                    Progress,
                    ReplicaGetReply,
                    ReplicaDigest,
                    Vote,
                    StatesPage,
                    IntactReply,
                    FilePiece,
                    TreeReply,
                    PurgeReply,
                    ListReply,
                    IndexReply,
                    Replies {
        long id();
    }

    /** A request about one partition, handled by the loop that owns it. */
    sealed interface PartitionRequest extends Message
            permits TransferRequest,
                    IntactRequest,
                    FileRequest,
                    WitnessRequest,
                    AbsenceRequest,
                    RepairRequest,
                    PurgeRequest,
                    CoordinatePage,
                    ListRequest {

        long id();

        int partition();
    }

    /**
     * Asks an owner to merge a majority's pages of a strong bucket. The answer is a {@link ListReply.Keys} in which
     * the decided keys have a state.
     */
    record CoordinatePage(long id, int partition, KeyRange range, int maxKeys) implements PartitionRequest {
        public ListReply refusal() {
            return new ListReply.Keys(id, ReplicaStatus.NOT_OWNER, KeyPage.EMPTY, PurgeFence.NONE);
        }
    }

    /** A request from a new owner of a partition to an owner that holds it. */
    sealed interface TransferRequest extends PartitionRequest {}

    /** A message between members, handled by the control plane. */
    sealed interface Control extends Message {}

    /**
     * Asks for a node's status, or answers that question. With {@code --follow}, a cluster scales itself to the number
     * of nodes in a Kubernetes StatefulSet or a file, and its nodes poll each other to coordinate that.
     *
     * @param round numbers the asking node's polls; an answer repeats it
     */
    record PodPoll(long round, boolean isAnswer, PodStatus sender) implements Control {}

    /** The poll before a member is evicted, or rejoins, without an operator. */
    sealed interface EvictionPoll extends Control {}

    /** @param obstacle why the previous poll changed nothing, so that every node can tell operators */
    record EvictionQuestion(long round, long ringVersion, NodeId member, String obstacle) implements EvictionPoll {}

    record EvictionAnswer(long round, Consent consent, long freeBytes) implements EvictionPoll {
        /** The order of the constants is part of the wire format. */
        public enum Consent {
            GIVEN,
            /** The node has another ring than the question names, or a change is in progress. */
            OTHER_RING,
            /** It runs without {@code --evict-after}. */
            NO_SETTING,
            /** It has not found the member down for the whole period. */
            TOO_EARLY,
            /** It is rebuilding partitions, for which it may need the absent member. */
            INCOMPLETE,
            /** It is the evicted member, and must hand off its data before it rejoins. */
            NOT_EMPTY
        }
    }

    /**
     * Tells the cluster version that the sender has saved, and asks for the receiver's unless it is an answer.
     *
     * @param consents whether the sender has run long enough for the version to rise by itself, and does not hold it
     */
    record VersionReport(long bootId, long clusterId, ClusterVersion version, boolean consents, boolean isAnswer)
            implements Control {}

    /**
     * Asks a node about its storage, for the plan or the supervision of a ring change, or answers that question.
     *
     * @param askedNanos by the monotonic clock of the node that asks. The answer repeats it
     */
    record StoragePoll(long askedNanos, boolean isAnswer, StorageReport sender) implements Control {}

    /**
     * @param freeBytes as the file system reports them
     * @param partitionBytes the size of each partition at this node; empty if it is not known
     * @param incomplete the partitions that it owns and may have lost data of; must not be modified
     */
    record StorageReport(long freeBytes, List<Long> partitionBytes, BitSet incomplete) {
        /** Stands in for a missing report. Its free space is unlimited, so that it shows no shortage. */
        public static final StorageReport UNKNOWN = new StorageReport(Long.MAX_VALUE, List.of(), new BitSet());

        public StorageReport {
            partitionBytes = List.copyOf(partitionBytes);
        }
    }

    /** The error that stops the sender, or keeps it from starting. It is only shown to operators. */
    record FatalError(String error) implements Control {}

    /**
     * Two members tell each other how far their disks have come.
     *
     * @param bootId the sender's
     * @param receiverBootId shows the receiver that the message was sent after its start
     * @param own the sender's latest disk epoch; none until it has checked the one that the receiver remembers. A new
     *     epoch would replace that one, and with it the evidence of a rollback
     * @param remembered the latest epoch that the sender knows of the receiver's disk
     * @param isSaved whether an epoch of the same boot as {@code remembered} is on the sender's disk. The receiver
     *     resumes its previous actor only once all witnesses say so, because a rollback that nobody can reveal would
     *     make it issue dots twice
     */
    record DiskEpochs(
            long bootId, long receiverBootId, DiskEpoch own, DiskEpoch remembered, boolean isSaved, boolean isAnswer)
            implements Control {}

    /** A message by which members compare their clocks. */
    sealed interface Clock extends Control {}

    /** @param sentNanos by the sender's monotonic clock. The answer repeats it, which gives the round trip */
    record ClockRequest(long sentNanos) implements Clock {}

    /**
     * @param clockMillis the clock of the sender's machine
     * @param timeMillis the time that the sender uses
     * @param doubtMillis how much later it may be
     * @param isAgreed whether that time goes back to a majority of the members' clocks
     */
    record ClockReply(long sentNanos, long clockMillis, long timeMillis, long doubtMillis, boolean isAgreed)
            implements Clock {}

    /** A message between members that carries news about them. */
    sealed interface WithGossip extends Control {
        Gossip gossip();
    }

    /** A message about the load or the health of a node, which no loop handles. */
    sealed interface ReportMessage extends Message {}

    /**
     * A part of a large encoded message. The transport joins the parts, so no loop sees one.
     *
     * @param number the same in all parts of one message
     * @param lane the priority class in which the sender queued the message. It splits one message per lane at a time
     */
    record Fragment(long number, int lane, int totalBytes, int offset, Bytes part) implements Message {}

    /** Says that a request is advancing, so repeating it would only add load. The real reply follows. */
    record Progress(long id) implements KeyReply {}

    /** A bundle of writes to one key's records, which the receiver stores together. */
    record Requests(List<KeyRequest> all) implements KeyRequest {
        @Override
        public long id() {
            return all.getFirst().id();
        }

        @Override
        public Key key() {
            return all.getFirst().key();
        }
    }

    /**
     * The replies to {@link Requests}. They arrive together, so that refused writes go on to the next node together.
     */
    record Replies(List<KeyReply> all) implements KeyReply {
        @Override
        public long id() {
            return all.getFirst().id();
        }
    }

    /** Asks a node for its request counts and its backlog of background work, for operators to see. */
    record LoadRequest(long id) implements ReportMessage {}

    record LoadReport(long id, NodeLoad load) implements ReportMessage {}

    /** Asks a node what it knows about a topic, for operators to see. */
    record ReportRequest(long id, String topic) implements ReportMessage {}

    /** @param json empty if the node has no such report */
    record Report(long id, Bytes json) implements ReportMessage {}

    /**
     * Tries a link. The receiver's transport answers it over the same connection. Either message can be padded, because
     * some faulty links pass small messages and lose only large ones.
     *
     * @param followsLoss whether the sender's previous probe of this link has lost a large message. That tells the
     *     receiver that the sender's connections to it lose such messages
     */
    record LinkProbe(boolean wantsLargeReply, boolean followsLoss, Bytes padding) implements ReportMessage {}

    /**
     * @param serves whether the node would serve clients without the one that has asked. An asker whose links lose
     *     large messages stops being ready only if some node says yes, so that a fault of all links leaves a node ready
     */
    record LinkProbeReply(long bootId, boolean serves, Bytes padding) implements ReportMessage {}

    /**
     * Asks an owner to coordinate a put or a strong read. The command's timeout is what is left of the deadline.
     *
     * @param fence the sender's fence when it began the request ({@link dev.gramme.protocol.core.PurgeFences})
     * @param bootId the boot of the receiver for which the request is meant, as in {@link MemberDescriptor#bootId}; 0
     *     if the sender does not know it. A node that has restarted since does not carry the put out, because it can't
     *     know whether it has already done so
     * @param offerEndMillis if not 0, the put is an offer, which the receiver must decline from this time of day on.
     *     The sender may have turned to another owner by then, and a late duplicate could undo the client's next write
     */
    record CoordinatePut(long id, KeyCommand command, PurgeFence fence, long bootId, long offerEndMillis)
            implements KeyRequest {
        public CoordinatePut(long id, KeyCommand command, PurgeFence fence, long bootId) {
            this(id, command, fence, bootId, 0);
        }

        public boolean isOffer() {
            return offerEndMillis != 0;
        }

        @Override
        public Key key() {
            return command.key();
        }
    }

    record CoordinatePutReply(long id, PutOutcome outcome) implements KeyReply {}

    /**
     * Hands an offered put back to its sender.
     *
     * @param isSlow whether the reason is a slow disk; otherwise the offer has ended
     * @param mayHaveActed whether the put was proposed before, and so may still take effect
     */
    record Declined(long id, boolean isSlow, boolean mayHaveActed) implements KeyReply {}

    /**
     * Asks a node to merge a state and store it. {@code hintFor} decides in which role:
     *
     * <ul>
     *   <li>null: as an owner;
     *   <li>another node, sent to a fallback: as a hint for that owner;
     *   <li>another node, sent to an owner: as an owner, and with a hint for the other one;
     *   <li>the receiver itself: as an owner. A node that has left the ring hands over its hints this way.
     * </ul>
     *
     * @param fence the state is not older than this fence ({@link dev.gramme.protocol.core.PurgeFences})
     * @param ring for a strict quorum, the version of the newest ring whose owners the sender counts; otherwise 0
     * @param delta if not null, it stands for {@code state}, which is empty. An owner rebuilds the state from its own,
     *     or answers {@link ReplicaStatus#LACKS_BASE}
     * @param replacedDigest 0, or the {@link StateDigest} of a state from which {@code state} differs only by one new
     *     version, which has replaced all others. An owner that holds that state needs no merge
     */
    record ReplicaPut(
            long id,
            Key key,
            VersionSet state,
            @Nullable NodeId hintFor,
            PurgeFence fence,
            long ring,
            @Nullable StateDelta delta,
            long replacedDigest)
            implements KeyRequest {
        public ReplicaPut(
                long id,
                Key key,
                VersionSet state,
                @Nullable NodeId hintFor,
                PurgeFence fence,
                long ring,
                @Nullable StateDelta delta) {
            this(id, key, state, hintFor, fence, ring, delta, /* replacedDigest= */ 0);
        }

        public ReplicaPut(long id, Key key, VersionSet state, @Nullable NodeId hintFor, PurgeFence fence, long ring) {
            this(id, key, state, hintFor, fence, ring, null);
        }

        /** A request of a sloppy quorum. */
        public ReplicaPut(long id, Key key, VersionSet state, @Nullable NodeId hintFor, PurgeFence fence) {
            this(id, key, state, hintFor, fence, 0);
        }
    }

    record ReplicaPutReply(long id, ReplicaStatus status) implements KeyReply {}

    /**
     * Refuses a {@link ReplicaPut} or a {@link CoordinatePut} because of its fence: it is older than a purge, or than
     * the fence below which the receiver has promised to keep no hints.
     *
     * @param fence the current fence of the answering node
     * @param purgedFence the fence of the last purge that it has carried out
     */
    record Outdated(long id, int partition, PurgeFence fence, PurgeFence purgedFence) implements KeyReply {}

    /**
     * Asks a node for its state of a key, hints included.
     *
     * @param knownDigest the {@link StateDigest} of a state that the sender has, so that an equal one need not be sent
     *     back; 0 if it has none, or {@link #DIGEST_SUFFICES}
     * @param ring for a strict quorum, the version of the ring by which the sender reads. Only an owner in that very
     *     ring answers. Otherwise 0
     */
    record ReplicaGet(long id, Key key, long knownDigest, long ring) implements KeyRequest {
        /** Allows a {@link ReplicaDigest} as the answer. */
        public static final long DIGEST_SUFFICES = -1;

        /** A request of a sloppy quorum. */
        public ReplicaGet(long id, Key key, long knownDigest) {
            this(id, key, knownDigest, 0);
        }
    }

    /**
     * @param unchanged whether the state is the one whose digest was in the request; then {@code state} is empty
     * @param hinted whether the state includes hints that this node keeps for others
     * @param fence the state is not older than this fence ({@link dev.gramme.protocol.core.PurgeFences})
     * @param purgedFence the fence of the last purge of the answering node
     */
    record ReplicaGetReply(
            long id,
            ReplicaStatus status,
            boolean unchanged,
            boolean hinted,
            VersionSet state,
            PurgeFence fence,
            PurgeFence purgedFence)
            implements KeyReply {
        /** A message from before any purge. */
        public ReplicaGetReply(long id, ReplicaStatus status, boolean unchanged, boolean hinted, VersionSet state) {
            this(id, status, unchanged, hinted, state, PurgeFence.NONE, PurgeFence.NONE);
        }
    }

    /** Stands for the {@link ReplicaGetReply} of a complete replica, while another replica sends the state itself. */
    record ReplicaDigest(long id, long digest, PurgeFence fence, PurgeFence purgedFence) implements KeyReply {}

    /**
     * Asks an owner for a page of a partition. The answer is a {@link StatesPage}.
     *
     * @param proposal the ring change that makes the sender an owner of the partition
     * @param after the last key that was received; null at the beginning
     * @param digestsOnly whether to send only digests. The sender has much of the partition already, and fetches
     *     differences with {@link PullKeys}
     * @param maxBytes the approximate size of the page, which has at least one key
     * @param purgedFence the highest purged fence that the sender has heard of
     * @param knownLeaves the hashes of all the sender's Merkle leaves, or none. The page may omit the keys of leaves
     *     that are equal
     */
    record PullPartition(
            long id,
            int partition,
            Proposal.Id proposal,
            @Nullable Key after,
            boolean digestsOnly,
            int maxBytes,
            PurgeFence purgedFence,
            List<Long> knownLeaves)
            implements TransferRequest {
        public PullPartition {
            knownLeaves = List.copyOf(knownLeaves);
        }
    }

    /**
     * Asks an owner whether it knows nothing of these keys, which a restore is about to write. The answer is a
     * {@link ReplicaPutReply}: {@code OK} for yes, and any other status for no.
     */
    record AbsenceRequest(long id, int partition, List<Key> keys) implements PartitionRequest {
        public AbsenceRequest {
            keys = List.copyOf(keys);
        }
    }

    /** Asks for the states of keys that an earlier page has listed with their digests only, in that page's order. */
    record PullKeys(long id, int partition, Proposal.Id proposal, List<Key> keys) implements TransferRequest {
        public PullKeys {
            keys = List.copyOf(keys);
        }
    }

    /**
     * A page of a partition: its keys in order, without duplicates. Any other order is malformed.
     *
     * @param status {@link ReplicaStatus#NOT_OWNER} if the answering node does not use this proposal yet; the request
     *     should be repeated later
     * @param complete whether no key follows the last one
     * @param fence the states are not older than this fence ({@link dev.gramme.protocol.core.PurgeFences})
     * @param purgedFence the fence of the last purge of the answering node
     */
    record StatesPage(
            long id,
            ReplicaStatus status,
            List<KeyState> entries,
            boolean complete,
            PurgeFence fence,
            PurgeFence purgedFence)
            implements KeyReply {
        public StatesPage {
            entries = List.copyOf(entries);
        }

        /** A message from before any purge. */
        public StatesPage(long id, ReplicaStatus status, List<KeyState> entries, boolean complete) {
            this(id, status, entries, complete, PurgeFence.NONE, PurgeFence.NONE);
        }
    }

    /**
     * One key of a page.
     *
     * @param digest the {@link StateDigest} of the state
     * @param state empty if only digests were requested
     */
    record KeyState(Key key, long digest, VersionSet state) {}

    /**
     * The keys in one leaf of a Merkle tree, with the digests of their states.
     *
     * @param entries in the order of keys, without duplicates; anything else is malformed
     * @param complete whether no key of the leaf follows the last one
     */
    record Leaf(List<KeyDigest> entries, boolean complete) {
        public Leaf {
            entries = List.copyOf(entries);
        }
    }

    /** Neighbouring leaves of a tree, from the first to the last. */
    record LeafRange(int first, int last) {}

    /**
     * Asks a member whether it is alive. The answer is an {@link Ack}, unless the receiver knows another process with
     * the sender's id.
     */
    record Ping(long sequence, Gossip gossip) implements WithGossip {}

    /**
     * Answers a {@link Ping}. If it comes from another node than the target, it answers a {@link PingRequest}: the
     * target has answered that node.
     *
     * @param hasUnsavedBuckets whether the sender's disk lacks some of the bucket properties that its digest covers
     */
    record Ack(long sequence, Gossip gossip, boolean hasUnsavedBuckets) implements WithGossip {
        public Ack(long sequence, Gossip gossip) {
            this(sequence, gossip, /* hasUnsavedBuckets= */ false);
        }
    }

    /** Asks a member to ping {@code target}, which the sender does not reach. */
    record PingRequest(long sequence, NodeId target, Gossip gossip) implements WithGossip {}

    /**
     * Answers a {@link PingRequest}: the node that was asked is well and got the request in time, but the target has
     * not answered it either. A prober that does not even get this suspects its own health, as in the Lifeguard
     * extension of SWIM.
     */
    record Nack(long sequence, Gossip gossip) implements WithGossip {}

    /** Carries only rumours. */
    record Rumours(Gossip gossip) implements WithGossip {}

    /**
     * Tells another node what the sender knows, so that both end with the same knowledge. The rumours always include
     * the sender's own descriptor. So this is also the first message to a node that does not know the sender.
     *
     * @param cluster the name of the cluster
     * @param partitions Q
     * @param replicas N
     * @param lineage the hash of the cluster's first ring, which tells it from another cluster of the same name; 0 if
     *     it is unknown or withheld
     * @param answersToFollow how many messages of this kind follow, from each side in turn
     * @param ring null if it is left out
     * @param buckets null if they are left out
     * @param accessKeys null if they are left out
     * @param identityReport null if it is left out
     */
    record Sync(
            String cluster,
            int partitions,
            int replicas,
            long lineage,
            int answersToFollow,
            Gossip gossip,
            @Nullable RingSnapshot ring,
            @Nullable CataloguePage buckets,
            @Nullable AccessKeyTable accessKeys,
            @Nullable IdentityReport identityReport)
            implements WithGossip {

        public Sync(
                String cluster,
                int partitions,
                int replicas,
                long lineage,
                int answersToFollow,
                Gossip gossip,
                @Nullable RingSnapshot ring,
                @Nullable CataloguePage buckets,
                @Nullable AccessKeyTable accessKeys) {
            this(cluster, partitions, replicas, lineage, answersToFollow, gossip, ring, buckets, accessKeys, null);
        }

        public Sync withIdentityReport(@Nullable IdentityReport next) {
            return new Sync(
                    cluster, partitions, replicas, lineage, answersToFollow, gossip, ring, buckets, accessKeys, next);
        }
    }

    /**
     * Some or all of the bucket properties that the sender knows. The receiver merges them.
     *
     * @param segments empty, unless the sender has too many buckets to send them all. It then divides them into
     *     segments by the hash of their names, and sends a hash of each segment, so that only those that differ are
     *     exchanged
     */
    record CataloguePage(List<BucketProperties> buckets, List<Long> segments) implements Control {
        public CataloguePage(List<BucketProperties> buckets) {
            this(buckets, List.of());
        }

        /** Estimates how many bytes this takes. */
        public int sizeBytes() {
            return buckets.stream().mapToInt(BucketProperties::sizeBytes).sum() + Long.BYTES * segments.size();
        }
    }

    /**
     * Tells a process that it can't be part of this cluster. Only the process with this boot id may obey. So a refusal
     * that arrives late, or is meant for another process with the same id, stops no node. If possible, the transport
     * sends it over the connection on which the refused message arrived.
     *
     * @param bootId the boot id of the refused process, as in its {@link Gossip}
     * @param fatal whether a new process that no member has accepted stops and shows {@code reason}
     */
    record Refusal(NodeId from, long bootId, boolean fatal, String reason) implements Control {}
}

package dev.gramme.protocol.compat;

import static dev.gramme.protocol.compat.Formats.FIRST;

import dev.gramme.model.access.AccessKeyTable;
import dev.gramme.model.document.Change;
import dev.gramme.model.document.compat.PreviousState;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.Quorum;
import dev.gramme.model.request.TimeToLive;
import dev.gramme.model.request.WriteMode;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingDiff;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.catalogue.StoredBuckets;
import dev.gramme.protocol.codec.AccessKeyCodec;
import dev.gramme.protocol.codec.CommandCodec;
import dev.gramme.protocol.codec.MessageCodec;
import dev.gramme.protocol.codec.RingSnapshotCodec;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.message.ListReply;
import dev.gramme.protocol.message.ListRequest;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.PurgeRequest;
import dev.gramme.protocol.message.RepairRequest;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.message.ShardMessage;
import dev.gramme.protocol.message.TreeReply;
import dev.gramme.protocol.message.Vote;
import dev.gramme.protocol.message.VoteRequest;
import dev.gramme.protocol.message.cluster.RingSnapshot;
import dev.gramme.protocol.message.cluster.StagedChange;
import java.util.List;

/**
 * Finds the oldest format that can express the contents of a message, for the types that have gained fields or enum
 * constants since their first format. For example, a {@link Message.ReplicaPut}
 * needs format 2 only if a value in it expires. Each method returns the highest of the {@link Formats} that its
 * argument uses. {@code FIRST} means that the contents need nothing special; {@link PreviousType#formatOf} raises it to
 * the type's first format.
 */
final class MessageFormats {
    private MessageFormats() {}

    static int of(Message.ReplicaPut m) {
        int ofContent = m.delta() == null ? ofState(m.state()) : Formats.DOCUMENT_DELTAS;
        return max(ofKey(m.key()), ofContent, ofRing(m.ring()), ofFence(m.fence()));
    }

    static int of(Message.ReplicaGet m) {
        return max(ofKey(m.key()), ofRing(m.ring()));
    }

    static int of(Message.ReplicaGetReply m) {
        return max(ofState(m.state()), ofStatus(m.status()), ofFence(m.fence()), ofFence(m.purgedFence()));
    }

    static int of(Message.CoordinatePut m) {
        return max(
                ofPut(CommandCodec.layoutOf(m.command())),
                when(m.bootId() != 0, Formats.BOOT_IDS),
                when(m.isOffer(), Formats.OFFERS),
                ofFence(m.fence()));
    }

    static int of(VoteRequest m) {
        return switch (m) {
            case VoteRequest.Look look -> FIRST;
            case VoteRequest.Prepare prepare -> when(prepare.streamTime() != 0, Formats.HISTORY_LEASES);
            case VoteRequest.Accept accept -> max(ofLists(accept.state()), ofRegister(accept.state()));
            case VoteRequest.AcceptDelta accept -> Formats.DELTAS;
        };
    }

    static int of(Vote m) {
        return max(ofLists(m.state()), ofRegister(m.state()));
    }

    static int of(ShardMessage m) {
        return switch (m) {
            case ShardMessage.Changed changed -> changed.sinceMillis() == 0 ? FIRST : MessageCodec.FORMAT;
            case ShardMessage.Watch watch -> FIRST;
            case ShardMessage.Published published -> FIRST;
            case ShardMessage.Pace pace -> Formats.PACED_HISTORIES;
            case ShardMessage.Flush flush ->
                flush.stage() == ShardMessage.Flush.Stage.NOTICES ? Formats.FLUSHES : MessageCodec.FORMAT;
            case ShardMessage.Flushed flushed -> Formats.FLUSHES;
        };
    }

    static int of(Message.PullPartition m) {
        return m.knownLeaves().isEmpty() ? ofFence(m.purgedFence()) : Formats.FILE_TRANSFERS;
    }

    static int of(Message.StatesPage m) {
        return max(ofStates(m.entries()), ofStatus(m.status()), ofFence(m.fence()), ofFence(m.purgedFence()));
    }

    static int of(RepairRequest.TreeNodes m) {
        return ofFence(m.purgedFence());
    }

    static int of(TreeReply.TreeHashes m) {
        return max(ofStatus(m.status()), ofFence(m.purgedFence()));
    }

    static int of(PurgeRequest.Raise m) {
        return when(m.isInternal(), Formats.INTERNAL_PURGES);
    }

    static int of(ListRequest.Keys m) {
        return when(m.range().hasRecords(), Formats.RECORDS);
    }

    static int of(ListReply.Keys m) {
        return max(
                ofStatus(m.status()),
                when(!m.fence().isNone() || m.page().hasRecords(), Formats.RECORDS),
                when(m.page().hasDigestsOfPlainKeys(), Formats.STRONG_PAGES),
                when(
                        m.page().keys().stream()
                                .anyMatch(key -> key.state() instanceof VersionSet state
                                        && Register.of(state).hasPreConsensusHistory()),
                        Formats.PRE_CONSENSUS_HISTORIES));
    }

    private static int when(boolean isNeeded, int format) {
        return isNeeded ? format : FIRST;
    }

    private static int max(int a, int b) {
        return Math.max(a, b);
    }

    private static int max(int a, int b, int c) {
        return max(max(a, b), c);
    }

    private static int max(int a, int b, int c, int d) {
        return max(max(a, b), c, d);
    }

    static int ofBundle(List<? extends Message> messages) {
        int format = FIRST;
        for (Message message : messages) {
            format = max(format, VersionedCodec.previousFormatOf(message));
        }
        return format;
    }

    private static int ofLists(VersionSet state) {
        return when(PreviousState.hasLists(state), Formats.LISTS);
    }

    private static int ofRegister(VersionSet state) {
        Register register = Register.of(state);
        return max(
                when(register.hasPreConsensusHistory(), Formats.PRE_CONSENSUS_HISTORIES),
                when(register.lock() != null, Formats.TRANSACTIONS),
                when(!register.changes().isEmpty(), Formats.CHANGES));
    }

    private static int ofKey(Key key) {
        return when(key.isRecord(), Formats.RECORDS);
    }

    /** A request of a sloppy quorum names no ring, and has 0. */
    private static int ofRing(long strictRing) {
        return when(strictRing != 0, Formats.STRICT_RINGS);
    }

    /** Only a fence from before any purge can be left out, because the receiver takes a missing fence for that one. */
    private static int ofFence(PurgeFence fence) {
        return when(!fence.isNone(), Formats.FENCES);
    }

    static int ofStatus(ReplicaStatus status) {
        return max(
                when(status == ReplicaStatus.DAMAGED, Formats.LOST_PARTITIONS),
                when(status == ReplicaStatus.OUTDATED, Formats.FENCES),
                when(status == ReplicaStatus.INCOMPLETE, Formats.INCOMPLETE_PARTITIONS));
    }

    private static int ofContext(CausalContext context) {
        return context.hasLongRanges() ? Formats.RANGES : when(!context.ranges().isEmpty(), Formats.DOTS);
    }

    private static int ofState(VersionSet state) {
        if (state.hasResentWrites()) {
            return max(Formats.HEDGED_WRITES, ofRegister(state));
        }
        for (int i = 0; i < state.siblings().size(); i++) {
            if (state.siblings().get(i).content().isOfDocument()) {
                return max(Formats.DOCUMENTS, ofLists(state), ofRegister(state));
            }
        }
        return max(
                ofRegister(state),
                when(state.register() != null, Formats.STRONG_BUCKETS),
                when(state.context().hasLongRanges(), Formats.RANGES),
                StateCodec.hasDotsOrDigests(state) ? Formats.DOTS : when(hasExpiry(state), Formats.EXPIRY));
    }

    private static boolean hasExpiry(VersionSet state) {
        for (int i = 0; i < state.siblings().size(); i++) {
            if (state.siblings().get(i).content().expiresMillis() != 0) {
                return true;
            }
        }
        return false;
    }

    private static int ofStates(List<Message.KeyState> entries) {
        int format = FIRST;
        for (Message.KeyState entry : entries) {
            format = max(format, ofKey(entry.key()), ofState(entry.state()));
        }
        return format;
    }

    private static int ofPut(PutCommand put) {
        boolean expires = put.options().ttlSeconds() != TimeToLive.BUCKET_DEFAULT
                || put.action().expiresMillis() != 0;
        int ofAction = switch (put.action()) {
            case Action.Put value -> when(value.content().isOfDocument(), Formats.DOCUMENTS);
            case Action.Patch patch when Change.comparesTimes(patch) -> Formats.TIME_CONDITIONS;
            case Action.Patch patch -> Change.appends(patch) ? Formats.LISTS : Formats.DOCUMENTS;
            case Action.ItemChange item -> Formats.ITEM_CHANGES;

            case Action.Restore restore -> Formats.RESTORES;
            case Action.Lock lock -> Formats.TRANSACTIONS;
            case Action.Trim trim -> trim.maxBytes() == 0 ? Formats.CHANGES : Formats.PACED_HISTORIES;
            case Action.Release release -> Formats.TRANSACTIONS;
        };
        int ofMode = switch (put.mode()) {
            case WriteMode.Direct direct -> FIRST;
            case WriteMode.AfterRead read when read.unexpired() != null -> Formats.EXPIRED_READS;
            case WriteMode.AfterRead read when read.isOutline() -> Formats.DOCUMENT_DELTAS;
            case WriteMode.AfterRead read ->
                max(read.returnsValue() ? Formats.RETURNED_DOCUMENTS : Formats.DOCUMENTS, ofLists(read.state()));
            case Preconditions preconditions -> Formats.STRONG_BUCKETS;
        };
        return max(
                max(
                        ofKey(put.key()),
                        ofContext(put.seen()),
                        when(put.options().quorum() == Quorum.LOCAL, Formats.SITES)),
                ofAction,
                max(
                        ofMode,
                        when(put.options().attempt() != null || put.options().isResent(), Formats.HEDGED_WRITES)),
                put.requestTime() != 0 ? Formats.DOTS : when(expires, Formats.EXPIRY));
    }

    static int ofOutcome(PutOutcome outcome) {
        return switch (outcome) {
            case PutOutcome.Written written ->
                max(
                        when(written.returnedValue() != null, Formats.STRONG_BUCKETS),
                        ofContext(written.context()),
                        when(written.expiresMillis() != 0, Formats.EXPIRY));
            case PutOutcome.Failed failed -> ofFailure(failed.failure());
            case PutOutcome.Indeterminate unknown -> FIRST;
        };
    }

    private static int ofFailure(Failure failure) {
        return switch (failure) {
            case LATE_ATTEMPT -> Formats.HEDGED_WRITES;
            case DATA_LOST -> Formats.LOST_PARTITIONS;
            case LOCKED -> Formats.TRANSACTIONS;
            case CONDITION_FAILED -> Formats.STRONG_BUCKETS;
            case CHANGE_REFUSED, READ_AGAIN, BUCKET_DROPPED -> Formats.DOCUMENTS;
            case IDEMPOTENCY_KEY_REUSED -> Formats.DOTS;
            case UNAVAILABLE,
                    TIMEOUT,
                    OVERLOADED,
                    NO_MEMORY,
                    UNSENT_CHANGES_FULL,
                    HISTORY_BEHIND,
                    BATCH_FULL,
                    IMPOSSIBLE_QUORUM,
                    STORAGE_FULL,
                    STORAGE_BROKEN,
                    TOO_MANY_SIBLINGS -> FIRST;
        };
    }

    static int ofSync(Message.Sync sync) {
        AccessKeyTable accessKeys = sync.accessKeys();
        Message.CataloguePage buckets = sync.buckets();
        RingSnapshot ring = sync.ring();
        return max(
                accessKeys == null ? FIRST : AccessKeyCodec.layoutOf(accessKeys),
                buckets == null ? FIRST : ofBuckets(buckets),
                ring != null && RingSnapshotCodec.hasEviction(ring)
                        ? Formats.EVICTIONS
                        : when(ring != null && changesPlacement(ring), Formats.PLACEMENT),
                sync.identityReport() != null ? Formats.CLUSTER_IDS : when(sync.lineage() != 0, Formats.LINEAGES));
    }

    static int ofBuckets(Message.CataloguePage page) {
        return max(when(!page.segments().isEmpty(), Formats.CATALOGUES), StoredBuckets.formatOf(page.buckets()));
    }

    /** Whether N or a zone is about to change. */
    private static boolean changesPlacement(RingSnapshot table) {
        Ring settled = table.settled();
        Proposal proposal = table.proposal();
        Ring target = proposal == null ? null : proposal.target();
        boolean isProposed = target != null
                && (target.replicas() != settled.replicas()
                        || !RingDiff.changingZones(settled, target).isEmpty());
        return isProposed
                || table.staged().stream()
                        .map(StagedChange::kind)
                        .anyMatch(kind -> kind == StagedChange.Kind.ZONE || kind == StagedChange.Kind.REPLICAS);
    }
}

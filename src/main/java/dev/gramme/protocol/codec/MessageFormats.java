package dev.gramme.protocol.codec;

import dev.gramme.model.access.AccessKeyTable;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.document.Change;
import dev.gramme.model.document.DocumentState;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.Quorum;
import dev.gramme.model.request.Terms;
import dev.gramme.model.request.TimeToLive;
import dev.gramme.model.request.WriteMode;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.message.BulkPiece;
import dev.gramme.protocol.message.BulkRequest;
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
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.message.RingSnapshot;
import dev.gramme.protocol.message.ShardMessage;
import dev.gramme.protocol.message.TransactionMessage;
import dev.gramme.protocol.message.TreeReply;
import dev.gramme.protocol.message.Vote;
import dev.gramme.protocol.message.VoteRequest;
import dev.gramme.protocol.message.WitnessRequest;
import java.util.List;

/**
 * Determines the format (the numbered revision of the wire protocol) in which a message is sent: the oldest one that
 * can express its contents, so that members with an older version understand as many messages as possible. For example,
 * a {@link Message.ReplicaPut} needs format 2 only if a value in it expires. {@link Formats} has a constant for each
 * feature, and each {@code of} method here returns the highest one that a part of the message uses.
 */
final class MessageFormats {
    private static final int FIRST = 1;

    private MessageFormats() {}

    /**
     * Returns the oldest format that can express {@code message}. Each type, field and enum constant that came with a
     * later format is checked here. The most frequent messages, those of gets and puts, come first.
     */
    static int of(Message message) {
        return switch (message) {
            case Message.ReplicaPut m -> max(ofKey(m.key()), ofState(m.state()), ofRing(m.ring()), ofFences(m.fence()));
            case Message.ReplicaPutReply m -> ofStatus(m.status());
            case Message.ReplicaGet m -> max(ofKey(m.key()), ofRing(m.ring()));
            case Message.ReplicaGetReply m ->
                max(ofState(m.state()), ofStatus(m.status()), ofFences(m.fence() | m.purgedFence()));
            case Message.CoordinatePut m ->
                max(ofPut(m.command()), when(m.runId() != 0, Formats.RUN_IDS), ofFences(m.fence()));
            case Message.CoordinatePutReply m -> ofOutcome(m.outcome());
            case VoteRequest.Accept m -> max(Formats.STRONG_BUCKETS, ofLists(m.state()), ofRegister(m.state()));
            case VoteRequest.AcceptDelta m -> Formats.DELTAS;
            case VoteRequest m -> Formats.STRONG_BUCKETS;
            case Vote m -> max(Formats.STRONG_BUCKETS, ofLists(m.state()), ofRegister(m.state()));
            case Message.Requests m -> ofBundle(m.all());
            case Message.Replies m -> ofBundle(m.all());
            case IndexRequest m -> Formats.INDEXES;
            case IndexReply m -> Formats.INDEXES;
            case ShardMessage.Pace m -> Formats.PACED_HISTORIES;
            case ShardMessage.Flush m -> Formats.FLUSHES;
            case ShardMessage.Flushed m -> Formats.FLUSHES;
            case ShardMessage m -> Formats.CHANGES;
            case TransactionMessage m -> Formats.HEARTBEATS;
            case Message.Exchange m -> ofExchange(m);
            case Message.BucketTable m -> ofBuckets(m);
            case Message.Clock m -> Formats.CLOCKS;
            case Message.PodPoll m -> Formats.FOLLOWING;
            case Message.DiskMarks m -> Formats.DISK_MARKS;
            case Message.Control m -> FIRST;
            case Message.Fragment m -> Formats.FRAGMENTS;
            case Message.Progress m -> Formats.FRAGMENTS;
            case Message.ReportRequest m -> Formats.REPORTS;
            case Message.Report m -> Formats.REPORTS;
            case Message.Load m -> Formats.LOADS;
            case Message.PullPartition m -> m.knownLeaves().isEmpty() ? ofFences(m.purgedFence()) : Formats.BULK_COPIES;
            case WitnessRequest m -> Formats.WITNESSES;
            case BulkRequest m -> Formats.BULK_COPIES;
            case BulkPiece m -> Formats.BULK_COPIES;
            case Message.PullKeys m -> FIRST;
            case IntactRequest m -> Formats.LOST_PARTITIONS;
            case IntactReply m -> Formats.LOST_PARTITIONS;
            case Message.StatesPage m ->
                max(ofStates(m.entries()), ofStatus(m.status()), ofFences(m.fence() | m.purgedFence()));
            case RepairRequest.TreeNodes m -> max(Formats.EXCHANGES, ofFences(m.purgedFence()));
            case TreeReply.TreeHashes m -> max(Formats.EXCHANGES, ofStatus(m.status()), ofFences(m.purgedFence()));
            case TreeReply.LeafDigests m -> max(Formats.EXCHANGES, ofStatus(m.status()));
            case RepairRequest.LeafStates m -> Formats.LEAF_STATES;
            case RepairRequest m -> Formats.EXCHANGES;
            case Message.Outdated m -> Formats.FENCES;
            case PurgeRequest.Raise m -> m.isInternal() ? Formats.INTERNAL_PURGES : Formats.FENCES;
            case PurgeRequest.Inquiry m -> Formats.PURGE_WITNESSES;
            case PurgeReply.Testimony m -> Formats.PURGE_WITNESSES;
            case PurgeRequest m -> Formats.FENCES;
            case PurgeReply m -> Formats.FENCES;
            case ListRequest.Keys m -> m.range().hasRecords() ? Formats.RECORDS : Formats.LISTINGS;
            case ListReply.Keys m ->
                max(ofStatus(m.status()), m.fence() != 0 || m.page().hasRecords() ? Formats.RECORDS : Formats.LISTINGS);
            case ListRequest.Buckets m -> Formats.LISTINGS;
            case ListReply.Buckets m -> Formats.LISTINGS;
            case ListRequest.Dots m -> Formats.LAST_DOTS;
            case ListReply.Dots m -> Formats.LAST_DOTS;
        };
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

    private static int ofBundle(List<? extends Message> messages) {
        int format = Formats.RECORDS;
        for (Message message : messages) {
            format = max(format, of(message));
        }
        return format;
    }

    private static int ofLists(VersionSet state) {
        return when(DocumentState.hasLists(state), Formats.LISTS);
    }

    private static int ofRegister(VersionSet state) {
        Register register = Register.of(state);
        return max(
                when(register.lock() != null, Formats.TRANSACTIONS),
                when(!register.changes().isEmpty(), Formats.CHANGES));
    }

    private static int ofKey(Key key) {
        return when(key.isRecord(), Formats.RECORDS);
    }

    private static int ofRing(long strictRing) {
        return when(strictRing != 0, Formats.STRICT_RINGS);
    }

    /**
     * @param fences a fence (the number of a purge of tombstones), or several combined with a bitwise or. Only fences
     *     of 0 can be left out
     */
    private static int ofFences(long fences) {
        return when(fences != 0, Formats.FENCES);
    }

    private static int ofStatus(ReplicaStatus status) {
        return max(
                when(status == ReplicaStatus.DAMAGED, Formats.LOST_PARTITIONS),
                when(status == ReplicaStatus.OUTDATED, Formats.FENCES),
                when(status == ReplicaStatus.LACKING, Formats.INCOMPLETE_PARTITIONS));
    }

    private static int ofContext(CausalContext context) {
        return context.hasLongRanges() ? Formats.RANGES : when(!context.ranges().isEmpty(), Formats.DOTS);
    }

    /**
     * A member with an older version must get no document: it would show its clients the encoding, and store changes as
     * values. Nor must it get a key of a strong bucket, in which it would take plain writes.
     */
    private static int ofState(VersionSet state) {
        for (Version sibling : state.siblings()) {
            if (sibling.content().isOfDocument()) {
                return max(Formats.DOCUMENTS, ofLists(state), ofRegister(state));
            }
        }
        return max(
                ofRegister(state),
                when(state.register() != null, Formats.STRONG_BUCKETS),
                when(state.context().hasLongRanges(), Formats.RANGES),
                StateCodec.needsFormatSeven(state) ? Formats.DOTS : when(StateCodec.hasExpiry(state), Formats.EXPIRY));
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
            case Action.Patch patch -> Change.appends(patch) ? Formats.LISTS : Formats.DOCUMENTS;
            case Action.ItemChange item -> Formats.ITEM_CHANGES;
            case Action.Read read -> Formats.STRONG_BUCKETS;
            case Action.Restore restore -> Formats.RESTORES;
            case Action.Lock lock -> Formats.TRANSACTIONS;
            case Action.Trim trim -> trim.maxBytes() == 0 ? Formats.CHANGES : Formats.PACED_HISTORIES;
            case Action.Release release -> Formats.TRANSACTIONS;
        };
        int ofMode = switch (put.mode()) {
            case WriteMode.Direct direct -> FIRST;
            case WriteMode.AfterRead read -> max(Formats.DOCUMENTS, ofLists(read.state()));
            case Terms terms -> Formats.STRONG_BUCKETS;
        };
        return max(
                max(
                        ofKey(put.key()),
                        ofContext(put.seen()),
                        when(put.options().quorum() == Quorum.LOCAL, Formats.SITES)),
                ofAction,
                ofMode,
                put.requestTime() != 0 ? Formats.DOTS : when(expires, Formats.EXPIRY));
    }

    private static int ofOutcome(PutOutcome outcome) {
        return switch (outcome) {
            case PutOutcome.Written written ->
                max(
                        when(written.shown() != null, Formats.STRONG_BUCKETS),
                        ofContext(written.context()),
                        when(written.expiresMillis() != 0, Formats.EXPIRY));
            case PutOutcome.Failed failed -> ofFailure(failed.failure());
            case PutOutcome.Indeterminate unknown -> FIRST;
        };
    }

    private static int ofFailure(Failure failure) {
        return switch (failure) {
            case DATA_LOST -> Formats.LOST_PARTITIONS;
            case LOCKED -> Formats.TRANSACTIONS;
            case CONDITION_FAILED -> Formats.STRONG_BUCKETS;
            case CHANGE_REFUSED -> Formats.DOCUMENTS;
            case IDEMPOTENCY_KEY_REUSED -> Formats.DOTS;
            case UNAVAILABLE, TIMEOUT, OVERLOADED, IMPOSSIBLE_QUORUM, STORAGE_FULL, STORAGE_BROKEN, TOO_MANY_SIBLINGS ->
                FIRST;
        };
    }

    private static int ofExchange(Message.Exchange exchange) {
        AccessKeyTable accessKeys = exchange.accessKeys();
        Message.BucketTable buckets = exchange.buckets();
        RingSnapshot ring = exchange.ring();
        return max(
                accessKeys == null ? FIRST : AccessKeyCodec.formatOf(accessKeys),
                buckets == null ? FIRST : ofBuckets(buckets),
                when(ring != null && RingSnapshotCodec.changesPlacement(ring), Formats.PLACEMENT),
                exchange.provenance() != null ? Formats.CLUSTER_IDS : when(exchange.lineage() != 0, Formats.LINEAGES));
    }

    private static int ofBuckets(Message.BucketTable table) {
        int format = when(!table.segments().isEmpty(), Formats.CATALOGUES);
        for (BucketProperties bucket : table.buckets()) {
            format = max(
                    format,
                    max(requiredBy(bucket), when(!bucket.times().isEmpty(), Formats.CATALOGUES)),
                    when(bucket.resolvesToLatest(), Formats.RESOLVING),
                    when(bucket.ttlSeconds() != 0, Formats.EXPIRY));
        }
        return format;
    }

    /** Returns the format that every member must understand while a bucket has these properties; 0 for any. */
    static int requiredBy(BucketProperties bucket) {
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
}

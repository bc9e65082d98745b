package dev.gramme.protocol.codec;

import static dev.gramme.protocol.codec.MessageCodec.FORMAT_OF_DOCUMENTS;
import static dev.gramme.protocol.codec.MessageCodec.FORMAT_OF_DOTS;
import static dev.gramme.protocol.codec.MessageCodec.FORMAT_OF_FENCES;
import static dev.gramme.protocol.codec.MessageCodec.FORMAT_OF_INDEXES;
import static dev.gramme.protocol.codec.MessageCodec.FORMAT_OF_LAST_DOTS;
import static dev.gramme.protocol.codec.MessageCodec.FORMAT_OF_LEAF_STATES;
import static dev.gramme.protocol.codec.MessageCodec.FORMAT_OF_LISTINGS;
import static dev.gramme.protocol.codec.MessageCodec.FORMAT_OF_LISTS;
import static dev.gramme.protocol.codec.MessageCodec.FORMAT_OF_LOADS;
import static dev.gramme.protocol.codec.MessageCodec.FORMAT_OF_RANGES;
import static dev.gramme.protocol.codec.MessageCodec.FORMAT_OF_RECORDS;
import static dev.gramme.protocol.codec.MessageCodec.FORMAT_OF_RESOLVING;
import static dev.gramme.protocol.codec.MessageCodec.FORMAT_OF_RUN_IDS;
import static dev.gramme.protocol.codec.MessageCodec.FORMAT_OF_STRICT_RINGS;
import static dev.gramme.protocol.codec.MessageCodec.FORMAT_OF_STRONG_BUCKETS;

import dev.gramme.model.access.AccessKeyTable;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.document.Change;
import dev.gramme.model.document.DocumentState;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.Terms;
import dev.gramme.model.request.TimeToLive;
import dev.gramme.model.request.WriteMode;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.message.IndexReply;
import dev.gramme.protocol.message.IndexRequest;
import dev.gramme.protocol.message.ListReply;
import dev.gramme.protocol.message.ListRequest;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.PurgeReply;
import dev.gramme.protocol.message.PurgeRequest;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.message.Vote;
import dev.gramme.protocol.message.VoteRequest;
import java.util.List;

/** Determines the format of each message. The package description explains formats. */
final class MessageFormats {
    private static final int FIRST = 1;
    private static final int FORMAT_OF_EXPIRY = 2;
    private static final int FORMAT_OF_EXCHANGES = 2;
    private static final int FORMAT_OF_LINEAGES = 2;
    private static final int FORMAT_OF_INCOMPLETE_PARTITIONS = 3;

    private MessageFormats() {}

    /**
     * Returns the oldest format that can express {@code message}. Each type, field and enum constant that came with a
     * later format is checked here. The messages of each request come first.
     */
    static int of(Message message) {
        return switch (message) {
            case Message.ReplicaPut m -> max(ofKey(m.key()), ofState(m.state()), ofRing(m.ring()), ofFences(m.fence()));
            case Message.ReplicaPutReply m -> ofStatus(m.status());
            case Message.ReplicaGet m -> max(ofKey(m.key()), ofRing(m.ring()));
            case Message.ReplicaGetReply m ->
                max(ofState(m.state()), ofStatus(m.status()), ofFences(m.fence() | m.purgedFence()));
            case Message.CoordinatePut m ->
                max(ofPut(m.command()), when(m.runId() != 0, FORMAT_OF_RUN_IDS), ofFences(m.fence()));
            case Message.CoordinatePutReply m -> ofOutcome(m.outcome());
            case VoteRequest.Accept m -> max(FORMAT_OF_STRONG_BUCKETS, ofLists(m.state()));
            case VoteRequest m -> FORMAT_OF_STRONG_BUCKETS;
            case Vote m -> max(FORMAT_OF_STRONG_BUCKETS, ofLists(m.state()));
            case Message.Requests m -> ofBundle(m.all());
            case Message.Replies m -> ofBundle(m.all());
            case IndexRequest m -> FORMAT_OF_INDEXES;
            case IndexReply m -> FORMAT_OF_INDEXES;
            case Message.Exchange m -> ofExchange(m);
            case Message.BucketTable m -> ofBuckets(m);
            case Message.Control m -> FIRST;
            case Message.Load m -> FORMAT_OF_LOADS;
            case Message.PullPartition m -> ofFences(m.purgedFence());
            case Message.PullKeys m -> FIRST;
            case Message.StatesPage m ->
                max(ofStates(m.entries()), ofStatus(m.status()), ofFences(m.fence() | m.purgedFence()));
            case Message.TreeNodes m -> max(FORMAT_OF_EXCHANGES, ofFences(m.purgedFence()));
            case Message.TreeHashes m -> max(FORMAT_OF_EXCHANGES, ofStatus(m.status()), ofFences(m.purgedFence()));
            case Message.LeafDigests m -> max(FORMAT_OF_EXCHANGES, ofStatus(m.status()));
            case Message.LeafStates m -> FORMAT_OF_LEAF_STATES;
            case Message.RepairRequest m -> FORMAT_OF_EXCHANGES;
            case Message.Outdated m -> FORMAT_OF_FENCES;
            case PurgeRequest m -> FORMAT_OF_FENCES;
            case PurgeReply m -> FORMAT_OF_FENCES;
            case ListRequest.Keys m -> m.range().hasRecords() ? FORMAT_OF_RECORDS : FORMAT_OF_LISTINGS;
            case ListReply.Keys m -> m.fence() != 0 || m.page().hasRecords() ? FORMAT_OF_RECORDS : FORMAT_OF_LISTINGS;
            case ListRequest.Buckets m -> FORMAT_OF_LISTINGS;
            case ListReply.Buckets m -> FORMAT_OF_LISTINGS;
            case ListRequest.Dots m -> FORMAT_OF_LAST_DOTS;
            case ListReply.Dots m -> FORMAT_OF_LAST_DOTS;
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
        int format = FORMAT_OF_RECORDS;
        for (Message message : messages) {
            format = max(format, of(message));
        }
        return format;
    }

    private static int ofLists(VersionSet state) {
        return when(DocumentState.hasLists(state), FORMAT_OF_LISTS);
    }

    private static int ofKey(Key key) {
        return when(key.isRecord(), FORMAT_OF_RECORDS);
    }

    private static int ofRing(long strictRing) {
        return when(strictRing != 0, FORMAT_OF_STRICT_RINGS);
    }

    private static int ofFences(long fences) {
        return when(fences != 0, FORMAT_OF_FENCES);
    }

    private static int ofStatus(ReplicaStatus status) {
        return status == ReplicaStatus.OUTDATED
                ? FORMAT_OF_FENCES
                : when(status == ReplicaStatus.LACKING, FORMAT_OF_INCOMPLETE_PARTITIONS);
    }

    private static int ofContext(CausalContext context) {
        return context.hasLongRanges()
                ? FORMAT_OF_RANGES
                : when(!context.ranges().isEmpty(), FORMAT_OF_DOTS);
    }

    /**
     * A member with an older program must get no document: it would show its clients the encoding, and store changes as
     * values. Nor must it get a key of a strong bucket, in which it would take plain writes.
     */
    private static int ofState(VersionSet state) {
        for (Version sibling : state.siblings()) {
            if (sibling.content().isOfDocument()) {
                return max(FORMAT_OF_DOCUMENTS, ofLists(state));
            }
        }
        return max(
                when(state.register() != null, FORMAT_OF_STRONG_BUCKETS),
                when(state.context().hasLongRanges(), FORMAT_OF_RANGES),
                StateCodec.needsFormatSeven(state)
                        ? FORMAT_OF_DOTS
                        : when(StateCodec.hasExpiry(state), FORMAT_OF_EXPIRY));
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
            case Action.Put value -> when(value.content().isOfDocument(), FORMAT_OF_DOCUMENTS);
            case Action.Patch patch -> Change.appends(patch) ? FORMAT_OF_LISTS : FORMAT_OF_DOCUMENTS;
            case Action.ItemChange item -> MessageCodec.FORMAT_OF_ITEM_CHANGES;
            case Action.Read read -> FORMAT_OF_STRONG_BUCKETS;
            case Action.Restore restore -> MessageCodec.FORMAT_OF_RESTORES;
        };
        int ofMode = switch (put.mode()) {
            case WriteMode.Direct direct -> FIRST;
            case WriteMode.AfterRead read -> max(FORMAT_OF_DOCUMENTS, ofLists(read.state()));
            case Terms terms -> FORMAT_OF_STRONG_BUCKETS;
        };
        return max(
                max(ofKey(put.key()), ofContext(put.seen())),
                ofAction,
                ofMode,
                put.requestTime() != 0 ? FORMAT_OF_DOTS : when(expires, FORMAT_OF_EXPIRY));
    }

    private static int ofOutcome(PutOutcome outcome) {
        return switch (outcome) {
            case PutOutcome.Written written ->
                max(
                        when(written.shown() != null, FORMAT_OF_STRONG_BUCKETS),
                        ofContext(written.context()),
                        when(written.expiresMillis() != 0, FORMAT_OF_EXPIRY));
            case PutOutcome.Failed failed ->
                max(
                        when(failed.failure() == Failure.CONDITION_FAILED, FORMAT_OF_STRONG_BUCKETS),
                        when(failed.failure() == Failure.CHANGE_REFUSED, FORMAT_OF_DOCUMENTS),
                        when(failed.failure() == Failure.IDEMPOTENCY_KEY_REUSED, FORMAT_OF_DOTS));
            case PutOutcome.Indeterminate unknown -> FIRST;
        };
    }

    private static int ofExchange(Message.Exchange exchange) {
        AccessKeyTable accessKeys = exchange.accessKeys();
        Message.BucketTable buckets = exchange.buckets();
        return max(
                accessKeys == null ? FIRST : AccessKeyCodec.formatOf(accessKeys),
                buckets == null ? FIRST : ofBuckets(buckets),
                when(exchange.lineage() != 0, FORMAT_OF_LINEAGES));
    }

    private static int ofBuckets(Message.BucketTable table) {
        int format = when(!table.segments().isEmpty(), MessageCodec.FORMAT_OF_CATALOGUES);
        for (BucketProperties bucket : table.buckets()) {
            format = max(
                    format,
                    max(
                            MessageCodec.formatFor(bucket),
                            when(!bucket.times().isEmpty(), MessageCodec.FORMAT_OF_CATALOGUES)),
                    when(bucket.resolvesToLatest(), FORMAT_OF_RESOLVING),
                    when(bucket.ttlSeconds() != 0, FORMAT_OF_EXPIRY));
        }
        return format;
    }
}

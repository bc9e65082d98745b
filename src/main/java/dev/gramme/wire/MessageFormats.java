package dev.gramme.wire;

import dev.gramme.access.AccessKeyTable;
import dev.gramme.version.ConflictPolicy;
import dev.gramme.version.Version;
import dev.gramme.version.VersionSet;
import org.jspecify.annotations.Nullable;

/** Determines the format of each message. The package description explains formats. */
final class MessageFormats {
    private MessageFormats() {}

    /**
     * Returns the oldest format that can express {@code message}. Each type, field and enum constant that came with a
     * later format is checked here.
     */
    static int of(Message message) {
        if (hasLongRanges(message)) {
            return MessageCodec.FORMAT_OF_RANGES;
        }
        if (message instanceof Message.Load) {
            return MessageCodec.FORMAT_OF_LOADS;
        }
        if (isOfStrongBucket(message)) {
            return MessageCodec.FORMAT_OF_STRONG_BUCKETS;
        }
        if (hasDocuments(message)) {
            return MessageCodec.FORMAT_OF_DOCUMENTS;
        }
        AccessKeyTable accessKeys = message instanceof Message.Exchange exchange ? exchange.accessKeys() : null;
        if (accessKeys != null && AccessKeyCodec.formatOf(accessKeys) == MessageCodec.FORMAT_OF_KEY_PREFIXES) {
            return MessageCodec.FORMAT_OF_KEY_PREFIXES;
        }
        if (message instanceof Message.LeafStates) {
            return MessageCodec.FORMAT_OF_LEAF_STATES;
        }
        if (message instanceof ListRequest.Dots || message instanceof ListReply.Dots) {
            return MessageCodec.FORMAT_OF_LAST_DOTS;
        }
        if (message instanceof ListRequest || message instanceof ListReply) {
            return MessageCodec.FORMAT_OF_LISTINGS;
        }
        if (accessKeys != null) {
            return MessageCodec.FORMAT_OF_ACCESS_KEYS;
        }
        Message.BucketTable buckets = bucketsIn(message);
        if (buckets != null && BucketTableAndRefusalCodec.hasResolve(buckets)) {
            return MessageCodec.FORMAT_OF_RESOLVING;
        }
        if (needsFormatSeven(message)) {
            return MessageCodec.FORMAT_OF_DOTS;
        }
        if (namesStrictRing(message)) {
            return MessageCodec.FORMAT_OF_STRICT_RINGS;
        }
        if (message instanceof Message.CoordinatePut put && put.runId() != 0) {
            return MessageCodec.FORMAT_OF_RUN_IDS;
        }
        if (needsFormatFour(message)) {
            return MessageCodec.FORMAT_OF_FENCES;
        }
        if (needsFormatThree(message)) {
            return 3;
        }
        boolean namesLineage = message instanceof Message.Exchange exchange && exchange.lineage() != 0;
        return namesLineage || needsFormatTwo(message) ? 2 : 1;
    }

    private static Message.@Nullable BucketTable bucketsIn(Message message) {
        if (message instanceof Message.Exchange exchange) {
            return exchange.buckets();
        }
        return message instanceof Message.BucketTable table ? table : null;
    }

    /**
     * Whether the message has a document that merges itself, a change of one, or a bucket of them. A member with an
     * older program must get none: it would show its clients the encoded documents, and store changes as values.
     */
    private static boolean hasDocuments(Message message) {
        return switch (message) {
            case Message.CoordinatePut m ->
                m.command().content().isOfDocument() || m.command().found() != null;
            case Message.CoordinatePutReply m ->
                m.outcome() instanceof PutOutcome.Failed failed && failed.failure() == Failure.CHANGE_REFUSED;
            case Message.ReplicaPut m -> hasDocuments(m.state());
            case Message.ReplicaGetReply m -> hasDocuments(m.state());
            case Message.StatesPage m -> m.entries().stream().anyMatch(entry -> hasDocuments(entry.state()));
            case Message.KeyRequest m -> false;
            case Message.PartitionRequest m -> false;
            case Message.KeyReply m -> false;
            case Message.Control m -> hasPolicy(bucketsIn(m), ConflictPolicy.MERGE);
            case Message.Load m -> false;
        };
    }

    private static boolean hasDocuments(VersionSet state) {
        for (Version sibling : state.siblings()) {
            if (sibling.content().isOfDocument()) {
                return true;
            }
        }
        return false;
    }

    /** A member with an older program must get no such message: it would take plain writes in the bucket. */
    private static boolean isOfStrongBucket(Message message) {
        return switch (message) {
            case VoteRequest m -> true;
            case Vote m -> true;
            case Message.CoordinatePut m -> m.command().terms() != null;
            case Message.CoordinatePutReply m ->
                switch (m.outcome()) {
                    case PutOutcome.Written written -> written.shown() != null;
                    case PutOutcome.Failed failed -> failed.failure() == Failure.CONDITION_FAILED;
                    case PutOutcome.Indeterminate unknown -> false;
                };
            case Message.ReplicaPut m -> m.state().register() != null;
            case Message.ReplicaGetReply m -> m.state().register() != null;
            case Message.StatesPage m ->
                m.entries().stream().anyMatch(entry -> entry.state().register() != null);
            case Message.KeyRequest m -> false;
            case Message.PartitionRequest m -> false;
            case Message.KeyReply m -> false;
            case Message.Control m -> hasPolicy(bucketsIn(m), ConflictPolicy.STRONG);
            case Message.Load m -> false;
        };
    }

    private static boolean hasPolicy(Message.@Nullable BucketTable table, ConflictPolicy policy) {
        return table != null && table.buckets().stream().anyMatch(bucket -> bucket.policy() == policy);
    }

    private static boolean namesStrictRing(Message message) {
        return (message instanceof Message.ReplicaGet get && get.ring() != 0)
                || (message instanceof Message.ReplicaPut put && put.ring() != 0);
    }

    static boolean hasLongRanges(Message message) {
        return switch (message) {
            case Message.CoordinatePut m -> m.command().seen().hasLongRanges();
            case Message.CoordinatePutReply m ->
                m.outcome() instanceof PutOutcome.Written written
                        && written.context().hasLongRanges();
            case Message.ReplicaPut m -> m.state().context().hasLongRanges();
            case Message.ReplicaGetReply m -> m.state().context().hasLongRanges();
            case Message.StatesPage m ->
                m.entries().stream().anyMatch(entry -> entry.state().context().hasLongRanges());
            case Message.KeyRequest m -> false;
            case Message.PartitionRequest m -> false;
            case Message.KeyReply m -> false;
            case Message.Control m -> false;
            case Message.Load m -> false;
        };
    }

    private static boolean needsFormatSeven(Message message) {
        return switch (message) {
            case Message.CoordinatePut m ->
                m.command().requestTime() != 0 || !m.command().seen().ranges().isEmpty();
            case Message.CoordinatePutReply m ->
                switch (m.outcome()) {
                    case PutOutcome.Written written ->
                        !written.context().ranges().isEmpty();
                    case PutOutcome.Failed failed -> failed.failure() == Failure.IDEMPOTENCY_KEY_REUSED;
                    case PutOutcome.Indeterminate unknown -> false;
                };
            case Message.ReplicaPut m -> StateCodec.needsFormatSeven(m.state());
            case Message.ReplicaGetReply m -> StateCodec.needsFormatSeven(m.state());
            case Message.StatesPage m ->
                m.entries().stream().anyMatch(entry -> StateCodec.needsFormatSeven(entry.state()));
            case Message.KeyRequest m -> false;
            case Message.PartitionRequest m -> false;
            case Message.KeyReply m -> false;
            case Message.Control m -> false;
            case Message.Load m -> false;
        };
    }

    /** Whether the message carries a fence, or belongs to a purge round. */
    private static boolean needsFormatFour(Message message) {
        return switch (message) {
            case Message.CoordinatePut m -> m.fence() != 0;
            case Message.ReplicaPut m -> m.fence() != 0;
            case Message.ReplicaPutReply m -> m.status() == ReplicaStatus.OUTDATED;
            case Message.ReplicaGetReply m ->
                (m.fence() | m.purgedFence()) != 0 || m.status() == ReplicaStatus.OUTDATED;
            case Message.PullPartition m -> m.purgedFence() != 0;
            case Message.StatesPage m -> (m.fence() | m.purgedFence()) != 0 || m.status() == ReplicaStatus.OUTDATED;
            case Message.TreeNodes m -> m.purgedFence() != 0;
            case Message.TreeHashes m -> m.purgedFence() != 0 || m.status() == ReplicaStatus.OUTDATED;
            case Message.LeafDigests m -> m.status() == ReplicaStatus.OUTDATED;
            case Message.Outdated m -> true;
            case PurgeReply m -> true;
            case PurgeRequest m -> true;
            case Message.KeyRequest m -> false;
            case Message.KeyReply m -> false;
            case Message.RepairRequest m -> false;
            case Message.TransferRequest m -> false;
            case ListRequest m -> false;
            case Message.Control m -> false;
            case Message.Load m -> false;
        };
    }

    /** Whether the sender says that its partition is incomplete. */
    private static boolean needsFormatThree(Message message) {
        return switch (message) {
            case Message.ReplicaGetReply m -> m.status() == ReplicaStatus.LACKING;
            case Message.ReplicaPutReply m -> m.status() == ReplicaStatus.LACKING;
            case Message.StatesPage m -> m.status() == ReplicaStatus.LACKING;
            case Message.TreeReply m -> m.status() == ReplicaStatus.LACKING;
            case Message.KeyReply m -> false;
            case Message.KeyRequest m -> false;
            case Message.PartitionRequest m -> false;
            case Message.Control m -> false;
            case Message.Load m -> false;
        };
    }

    /** Whether the message contains the expiry of a value or of a bucket, or belongs to anti-entropy. */
    private static boolean needsFormatTwo(Message message) {
        return switch (message) {
            case Message.CoordinatePut m ->
                m.command().options().ttlSeconds() != TimeToLive.BUCKET_DEFAULT
                        || m.command().content().expiresMillis() != 0;
            case Message.CoordinatePutReply m ->
                m.outcome() instanceof PutOutcome.Written written && written.expiresMillis() != 0;
            case Message.ReplicaPut m -> StateCodec.hasExpiry(m.state());
            case Message.ReplicaGetReply m -> StateCodec.hasExpiry(m.state());
            case Message.StatesPage m -> m.entries().stream().anyMatch(entry -> StateCodec.hasExpiry(entry.state()));
            case Message.BucketTable m -> BucketTableAndRefusalCodec.hasTimeToLive(m);
            case Message.Exchange m -> m.buckets() != null && BucketTableAndRefusalCodec.hasTimeToLive(m.buckets());
            case Message.KeyRequest m -> false;
            case Message.TreeReply m -> true;
            case Message.RepairRequest m -> true;
            case Message.KeyReply m -> false;
            case Message.TransferRequest m -> false;
            case PurgeRequest m -> false;
            case ListRequest m -> false;
            case Message.Control m -> false;
            case Message.Load m -> false;
        };
    }
}

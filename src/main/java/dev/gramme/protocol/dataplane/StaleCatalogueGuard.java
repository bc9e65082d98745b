package dev.gramme.protocol.dataplane;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.RequestOrigin;
import dev.gramme.protocol.core.RetiredBuckets;
import dev.gramme.protocol.drop.DroppedBuckets;
import dev.gramme.protocol.message.ListRequest;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.message.VoteRequest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Refuses to help a coordinator that takes a strong bucket for a plain one, or a deleted table or dropped bucket for a
 * live one ({@link RetiredBuckets}). A member that was paused or cut off during such a change can send requests before
 * gossip has told it. Without other nodes it reaches no quorum above one, so its client gets an error in place of a
 * stale value, an unchecked condition or a lost write.
 *
 * <p>Hints and repairs pass, because they may bring writes that were acknowledged already. Only a bucket that is
 * being dropped takes no hints either.
 */
final class StaleCatalogueGuard {

    private static final PutOutcome REFUSAL =
            new PutOutcome.Failed(Failure.UNAVAILABLE, "the bucket has just become strong: try again");

    private static final PutOutcome DELETED =
            new PutOutcome.Failed(Failure.UNAVAILABLE, "the table or bucket has just been deleted: try again");

    private StaleCatalogueGuard() {}

    /** Returns whether to handle the request. If not, the sender gets a refusal. */
    static boolean admits(NodeId from, Message.KeyRequest request, EventContext event) {
        ClusterState cluster = event.cluster();
        if (hasMissedDrop(from, request.key(), event)
                || hasMissedDeletion(from, request.id(), request.key().bucket(), event)) {
            event.out().send(from, RingAccess.refusal(request, DELETED));
            return false;
        }
        // The bucket is strong, so a coordinator that sends a plain request has not heard of that.
        if (cluster.hasStrongBuckets()
                && cluster.policy(request.key()) == ConflictPolicy.STRONG
                && RequestIds.originOf(request.id()) == RequestOrigin.COORDINATOR
                && refusalIfPlain(request) instanceof Message.KeyReply refusal) {
            event.out().send(from, refusal);
            return false;
        }
        return true;
    }

    /** Returns whether to answer the request. If not, the caller refuses it. */
    static boolean admits(NodeId from, ListRequest request, EventContext event) {
        return switch (request) {
            case ListRequest.Keys keys ->
                !hasMissedDeletion(from, keys.id(), keys.range().bucket(), event);
            case ListRequest.Sorted sorted ->
                !hasMissedDeletion(from, sorted.id(), sorted.range().bucket(), event);
            case ListRequest.Steady steady -> admits(from, steady.keys(), event);
            case ListRequest.Survey survey -> admits(from, survey.first(), event);
            case ListRequest.Buckets buckets -> true;
            case ListRequest.Dots dots -> true;
            case ListRequest.Hinted hinted -> true;
        };
    }

    static boolean admits(NodeId from, Message.CoordinatePage request, EventContext event) {
        return !hasMissedDeletion(from, request.id(), request.range().bucket(), event);
    }

    /** Whether the key's bucket is being dropped. If so, this sends the news, because no node that has it would ask. */
    private static boolean hasMissedDrop(NodeId from, Key key, EventContext event) {
        Catalogue catalogue = event.cluster().buckets();
        if (!catalogue.hasAny(Catalogue.Kind.BEING_DROPPED)) {
            return false;
        }
        String bucket = DroppedBuckets.bucketOf(key);
        boolean isDropped = DroppedBuckets.isBeingDropped(bucket, catalogue);
        if (isDropped) {
            event.out()
                    .send(
                            from,
                            new Message.CataloguePage(List.of(event.cluster().bucket(bucket))));
        }
        return isDropped;
    }

    /**
     * Whether a coordinator takes a deleted table for a live one. If so, this sends it the news at once, or it would go
     * on serving an always-writable table alone until the next gossip. It also gets the table's successor, so that its
     * client's retry finds that.
     */
    private static boolean hasMissedDeletion(NodeId from, long id, String bucket, EventContext event) {
        ClusterState cluster = event.cluster();
        if (!RetiredBuckets.isMissedBy(id, bucket, cluster) || RequestIds.originOf(id) != RequestOrigin.COORDINATOR) {
            return false;
        }
        String retired = TableBuckets.ofItems(bucket);
        List<BucketProperties> news = new ArrayList<>(List.of(cluster.bucket(retired)));
        if (TableBuckets.isReserved(retired)) {
            news.addAll(TableBuckets.inUse(TableBuckets.prefixOf(retired), cluster.buckets()));
        }
        event.out().send(from, new Message.CataloguePage(news));
        return true;
    }

    /**
     * Returns null if the request shows that its sender knows the bucket to be strong: it is a vote, a forwarded read,
     * or a put with preconditions, which such a sender adds to every put.
     */
    private static Message.@Nullable KeyReply refusalIfPlain(Message.KeyRequest request) {
        return switch (request) {
            case Message.CoordinatePut put ->
                !(put.command() instanceof PutCommand command) || command.mode() instanceof Preconditions
                        ? null
                        : new Message.CoordinatePutReply(put.id(), REFUSAL);
            case Message.ReplicaPut put -> new Message.ReplicaPutReply(put.id(), ReplicaStatus.BUCKET_IS_STRONG);
            case Message.ReplicaGet get ->
                new Message.ReplicaGetReply(
                        get.id(),
                        ReplicaStatus.BUCKET_IS_STRONG,
                        /* unchanged= */ false,
                        /* hinted= */ false,
                        VersionSet.EMPTY);
            case VoteRequest vote -> null;
            case Message.Requests several -> throw new IllegalArgumentException("not a single request: " + several);
        };
    }
}

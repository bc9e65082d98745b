package dev.gramme.protocol.dataplane;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.protocol.backup.restore.RestoreOutcome;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.drop.DroppedBuckets;
import java.util.Optional;
import java.util.stream.Stream;

/** Refuses the requests of this node's clients for a bucket that is being dropped. */
final class DroppedBucketGuard {
    private DroppedBucketGuard() {}

    /** Returns whether to handle the event. If not, it has been answered. */
    static boolean admits(DataEvent event, ClusterState cluster, PlaneEffects out) {
        Catalogue catalogue = cluster.buckets();
        if (!catalogue.hasAny(Catalogue.Kind.ONCE_DROPPED) || !(event instanceof DataEvent.ClientRequest request)) {
            return true;
        }
        if (request instanceof DataEvent.Put put && put.command().action() instanceof Action.Repeatable) {
            return admitsInternal(put, cluster, out);
        }
        Optional<String> dropped = bucketsOf(request)
                .filter(bucket -> DroppedBuckets.isBeingDropped(bucket, catalogue))
                .findFirst();
        dropped.ifPresent(bucket -> refuse(request, DroppedBuckets.refusal(bucket), out));
        return dropped.isEmpty();
    }

    /**
     * A transaction or a stream may outlive its strong bucket, whose name may belong to another kind by now. Or the
     * name is strong again, and this node has yet to hear of that. So the command may neither act nor seem to succeed.
     */
    private static boolean admitsInternal(DataEvent.Put put, ClusterState cluster, PlaneEffects out) {
        Key key = put.command().key();
        if (cluster.bucket(key.bucket()).drop() == null || cluster.policy(key) == ConflictPolicy.STRONG) {
            return true;
        }
        out.putDone(
                put.request(),
                new PutOutcome.Failed(Failure.UNAVAILABLE, "the bucket " + key.bucket() + " was dropped"));
        return false;
    }

    private static Stream<String> bucketsOf(DataEvent.ClientRequest request) {
        return switch (request) {
            case DataEvent.Put put ->
                Stream.of(DroppedBuckets.bucketOf(put.command().key()));
            case DataEvent.Renew renew -> Stream.of(renew.renewal().key().bucket());
            case DataEvent.Get get ->
                Stream.of(DroppedBuckets.bucketOf(get.command().key()));
            case DataEvent.Restore restore ->
                restore.keyStates().stream().map(each -> each.key().bucket());
            case DataEvent.ListPage list ->
                (list.command() instanceof ListCommand.Survey survey ? survey.first() : list.command())
                                instanceof ListCommand.Page page
                        ? Stream.of(page.bucket())
                        : Stream.empty();
        };
    }

    private static void refuse(DataEvent.ClientRequest request, String why, PlaneEffects out) {
        Failure failure = Failure.BUCKET_DROPPED;
        switch (request) {
            case DataEvent.Put put -> out.putDone(put.request(), new PutOutcome.Failed(failure, why));
            case DataEvent.Renew renew -> out.putDone(renew.request(), new PutOutcome.Failed(failure, why));
            case DataEvent.Get get -> out.getDone(get.request(), new GetOutcome.Failed(failure, why));
            case DataEvent.ListPage list -> out.listDone(list.request(), new ListOutcome.Failed(failure, why));
            case DataEvent.Restore restore ->
                out.add(new DataEffect.Answer(restore.request(), new RestoreOutcome(failure, why)));
        }
    }
}

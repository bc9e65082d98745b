package dev.gramme.protocol.coordinator;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.Quorum;
import dev.gramme.model.request.Renewal;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.PreferenceList;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.model.version.Content;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.report.MetricEvent;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The checks with which every request begins: whether this node is overloaded, whether R or W is possible, and whether
 * the ring and the local disk allow the request. They run before any node is asked and anything is written, so a
 * refused request has certainly had no effect. This class also words the refusals for too few replicas.
 */
public final class Admission {
    private static final String FULL = "too many requests are in flight at this node";
    private static final String SLOPPY_MAY_HELP =
            ": with quorum=sloppy, other nodes may take the place of owners, except in a strong bucket or with a condition";
    /**
     * Follows the name of a node that does not know yet whether its ring is current: see {@link ClusterView#isCurrent}.
     */
    public static final String RING_UNCONFIRMED =
            " serves no strict request before it has heard from a majority of the members: try again, or ask another"
                    + " node";

    private Admission() {}

    /**
     * Why this node can't coordinate a get or a listing; null if it can.
     *
     * @param needed R
     */
    public static GetOutcome.@Nullable Failed refusal(
            int needed, Quorum quorum, int partition, EventContext event, CoordinatorContext context) {
        int replicas = event.cluster().view().ring().replicas();
        if (context.operations().isFull()) {
            event.out().count(MetricEvent.REQUEST_REFUSED_OVERLOADED);
            return new GetOutcome.Failed(Failure.OVERLOADED, FULL);
        }
        if (!QuorumRules.isPossible(needed, replicas)) {
            return new GetOutcome.Failed(Failure.IMPOSSIBLE_QUORUM, impossible("r", needed, replicas));
        }
        if (!isConfirmedFor(quorum, event.cluster().view())) {
            return new GetOutcome.Failed(Failure.UNAVAILABLE, context.self() + RING_UNCONFIRMED);
        }
        if (QuorumRules.neededEvictedOwner(needed, quorum, event.cluster().view(), partition) instanceof NodeId owner) {
            return new GetOutcome.Failed(Failure.UNAVAILABLE, evicted("r", needed, owner));
        }
        return null;
    }

    /**
     * A quorum of owners needs a ring that a majority of the members has confirmed; for a local quorum, a majority of
     * this site. Otherwise this node may have been removed while it was away, and count nodes that no longer own the
     * key. A sloppy quorum promises no overlap, and so needs no confirmation.
     */
    private static boolean isConfirmedFor(Quorum quorum, ClusterView view) {
        return !quorum.isStrict() || (quorum == Quorum.LOCAL ? view.isCurrentInSite() : view.isCurrent());
    }

    /** Refuses a get or a listing because only {@code reachable} replicas, fewer than R, can be reached. */
    public static GetOutcome.Failed tooFewReplicas(int needed, Quorum quorum, int reachable, EventContext event) {
        event.out().count(MetricEvent.GET_QUORUM_FAILED);
        String detail = tooFew("r", needed, reachable, quorum);
        return new GetOutcome.Failed(Failure.UNAVAILABLE, detail);
    }

    /**
     * Returns the end of an error message that begins like "1 of 2 replicas answered".
     *
     * @param incomplete how many further replicas answered from an incomplete partition, which does not count
     */
    public static String whyNoMore(int incomplete) {
        return incomplete == 0
                ? ", the others can't be reached"
                : " with a complete copy, and " + incomplete + " more with a copy that is still being compared with the"
                        + " other owners, as in a new cluster or after the loss of a disk: try again";
    }

    /** Words the detail of {@link Failure#DATA_LOST}. */
    public static String lost(int partition, String consequence) {
        return "partition " + partition + " has lost data, and no owner with an intact copy can be reached, so "
                + consequence;
    }

    /** Why no node can coordinate the put now, so that forwarding it would be in vain; null if one may. */
    public static PutOutcome.@Nullable Failed refusal(CoordinatorRequest request, ClusterState cluster) {
        if (emptiesLiveTable(request, cluster)) {
            return failed(Failure.UNAVAILABLE, "an owner has not heard yet that the table was deleted: try again");
        }
        int replicas = cluster.view().topology().mostReplicas();
        int w = request.options().w();
        // 0 means that the client has left W to the bucket.
        return w == 0 || w == RequestOptions.MAJORITY || QuorumRules.isPossible(w, replicas)
                ? null
                : failed(Failure.IMPOSSIBLE_QUORUM, impossible("w", w, replicas));
    }

    /**
     * Whether the put is part of clearing out a deleted DynamoDB table, which this node still takes for live. It must
     * refuse the put, or it would add the delete to the table's change stream.
     */
    private static boolean emptiesLiveTable(CoordinatorRequest request, ClusterState cluster) {
        if (!(request.action() instanceof Action action && TableBuckets.isOfEmptying(action))) {
            return false;
        }
        BucketProperties bucket = cluster.bucket(request.key().bucket());
        return bucket.table() != null && !bucket.isRetired();
    }

    /** Why this node can't coordinate the put; null if it can. */
    public static PutOutcome.@Nullable Failed refusal(
            PutRequest request, EventContext event, CoordinatorContext context) {
        NodeId self = context.self();
        if (context.operations().isFull()) {
            return overloaded(event);
        }
        // Only an owner coordinates a strict put. A renewal of an expiry creates no version, so any node may.
        if (request.isStrict()
                && !(request.write() instanceof Renewal)
                && !event.cluster().owns(self, request.partition())) {
            return failed(Failure.UNAVAILABLE, self + " does not own the key, and the quorum is strict");
        }
        if (!isConfirmedFor(request.quorum(), event.cluster().view())) {
            return failed(Failure.UNAVAILABLE, self + RING_UNCONFIRMED);
        }
        // The partition is about to be quarantined, and the new version would go with it.
        if (event.cluster().purgeFences().hasMissedPurge(request.partition())) {
            return failed(Failure.UNAVAILABLE, self + " has missed a purge of tombstones: try again");
        }
        ClusterView view = event.cluster().view();
        // An absent member was evicted from the ring, but keeps its data, so a quorum of all owners may still need it.
        // The test only saves working out W at other times.
        if (view.topology().evicted() != null) {
            int w = QuorumRules.ofPut(
                    request.write().options(),
                    event.cluster().bucket(request.key().bucket()),
                    view.topology().latest());
            if (QuorumRules.neededEvictedOwner(w, request.quorum(), view, request.partition())
                    instanceof NodeId owner) {
                return failed(Failure.UNAVAILABLE, evicted("w", w, owner));
            }
        }
        int valueBytes = request.action() instanceof Action.Put(Content content)
                ? content.value().size()
                : 0;
        // A full disk still takes deletes, or it could never be emptied.
        if (!(request.freesSpace()
                ? context.local().takesDeletes()
                : context.local().takesValueOf(valueBytes))) {
            return failed(Failure.STORAGE_FULL, "the disk of " + self + " is full or can't keep up");
        }
        return null;
    }

    public static PutOutcome.Failed overloaded(EventContext event) {
        event.out().count(MetricEvent.REQUEST_REFUSED_OVERLOADED);
        return failed(Failure.OVERLOADED, FULL);
    }

    /**
     * Refuses a put because only {@code reachable} nodes, fewer than W, can store the version. The answer names the
     * nodes with full disks if there would be enough with them.
     */
    public static PutOutcome.Failed tooFewNodes(
            CoordinatorRequest request, int reachable, int needed, EventContext event, CoordinatorContext context) {
        event.out().count(MetricEvent.PUT_QUORUM_FAILED);
        List<NodeId> full = nodesWithFullDisks(request, event.cluster(), context);
        if (!full.isEmpty() && reachable + full.size() >= needed) {
            String detail = "only " + reachable + " of the " + needed + " nodes that w=" + needed
                    + " needs can store the write: the disks of " + full + " take no writes";
            return failed(Failure.STORAGE_FULL, detail);
        }
        return failed(Failure.UNAVAILABLE, tooFew("w", needed, reachable, request.quorum()));
    }

    /** Returns the refusal of a local put that only its coordinator could store. */
    public static PutOutcome.Failed noSecondReplica(EventContext event) {
        event.out().count(MetricEvent.PUT_QUORUM_FAILED);
        return failed(
                Failure.UNAVAILABLE,
                "quorum=local needs a second copy, and no other node can store one: ask a node of another site, or"
                        + " accept a single copy with quorum=sloppy and w=1");
    }

    /** @param quorum "r" or "w" */
    private static String impossible(String quorum, int needed, int replicas) {
        return quorum + "=" + needed + " is impossible: it must be from 1 to " + replicas + ", the number of replicas";
    }

    private static String evicted(String quorum, int needed, NodeId owner) {
        return "a strict " + quorum + "=" + needed + " needs all owners, including the evicted " + owner
                + ": use a majority, or wait until " + owner + " has rejoined or is removed";
    }

    private static String tooFew(String quorum, int needed, int reachable, Quorum kind) {
        if (kind == Quorum.LOCAL) {
            return "only " + reachable + " of the " + needed
                    + " owners in this node's site that quorum=local needs can be reached: ask a node of another site, or use quorum=sloppy";
        }
        boolean strict = kind.isStrict();
        return "only " + reachable + " of the " + needed + (strict ? " owners" : " nodes") + " that " + quorum + "="
                + needed + " needs can be reached" + (strict ? SLOPPY_MAY_HELP : "");
    }

    /** Returns the nodes that are up and could count for this put, but whose disks take no writes. */
    private static List<NodeId> nodesWithFullDisks(
            CoordinatorRequest request, ClusterState cluster, CoordinatorContext context) {
        PreferenceList readable = cluster.forReads(request.partition());
        List<NodeId> nodes = new ArrayList<>(request.isStrict() ? List.of() : readable.spare());
        for (PreferenceList.Entry entry : readable.entries()) {
            if (entry.isPrimary() || !request.isStrict()) {
                nodes.add(entry.node());
            }
        }
        nodes.removeIf(
                node -> request.quorum() == Quorum.LOCAL && !cluster.sites().isNear(node));
        // The view lags behind this node's own disk, both when that fills up and when it recovers. So this node counts
        // as full if either of them says so.
        nodes.removeIf(node -> cluster.view().mayStore(node)
                && (!node.equals(context.self()) || context.local().isWritable()));
        return nodes;
    }

    private static PutOutcome.Failed failed(Failure failure, String detail) {
        return new PutOutcome.Failed(failure, detail);
    }
}

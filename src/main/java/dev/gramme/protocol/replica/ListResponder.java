package dev.gramme.protocol.replica;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.Effects;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.reads.ReadLane;
import dev.gramme.protocol.core.replica.IncompletePartitions;
import dev.gramme.protocol.message.ListReply;
import dev.gramme.protocol.message.ListRequest;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The replica's side of listings: reads a page of keys or buckets from the store, for a coordinator at this node or
 * another. Hints for others are listed apart ({@link HintListing}).
 *
 * <p>It also reports this node's last dots. A background delete collects the last dots of all nodes, to spare the
 * versions that are written while it runs.
 */
final class ListResponder {
    private final NodeId self;
    private final ReplicaStore store;
    private final PendingStateView stateView;
    private final DotSource dots;
    private final SortedViews sortedViews;
    private final IncompletePartitions incompletePartitions;
    private final HintListing hintListing;
    private final FormerMembers formerMembers = new FormerMembers();

    ListResponder(
            NodeId self,
            ReplicaStore store,
            PendingStateView stateView,
            DotSource dots,
            IncompletePartitions incompletePartitions,
            SortedViews sortedViews,
            HintListing hintListing) {
        this.hintListing = hintListing;
        this.self = self;
        this.store = store;
        this.stateView = stateView;
        this.dots = dots;
        this.sortedViews = sortedViews;
        this.incompletePartitions = incompletePartitions;
    }

    void answer(ListRequest request, EventContext event, BiConsumer<ListReply, EventContext> then) {
        // The records of one key are usually small, so they need not queue behind large reads. If one is large after
        // all, read() starts again in the other lane.
        boolean isOfOneKey =
                request instanceof ListRequest.Keys keys && keys.range().isOfOneKey();
        answer(request, isOfOneKey ? ReadLane.RECORDS : ReadLane.LARGE, event, then);
    }

    private void answer(
            ListRequest request, ReadLane lane, EventContext event, BiConsumer<ListReply, EventContext> then) {
        int partition = request.partition();
        if (!mayAnswer(request, event.cluster())) {
            then.accept(request.refusal(ReplicaStatus.NOT_OWNER), event);
            return;
        }
        switch (request) {
            case ListRequest.Keys keys -> {
                long wallMillis = event.now().wallMillis();
                // Only pages of records carry states, so only they need a fence. Take it before the read, which may
                // overlap with a purge.
                PurgeFence fence = keys.range().hasRecords()
                        ? event.cluster().purgeFences().fence(partition)
                        : PurgeFence.NONE;
                read(
                        request,
                        lane,
                        () -> lane == ReadLane.RECORDS
                                ? store.listSmall(
                                        partition, keys.range(), keys.maxKeys(), keys.withStates(), wallMillis)
                                : store.list(partition, keys.range(), keys.maxKeys(), keys.withStates(), wallMillis),
                        page -> new ListReply.Keys(
                                keys.id(),
                                event.cluster().statusFor(request.ring(), incompletePartitions.statusOf(partition)),
                                page,
                                fence),
                        event,
                        then);
            }
            case ListRequest.Steady(ListRequest.Keys keys) -> {
                SteadyPage steady = new SteadyPage(keys, store, stateView, incompletePartitions, event.cluster());
                answer(keys, event, (listed, at) -> steady.complete((ListReply.Keys) listed, at, then));
            }
            case ListRequest.Survey survey ->
                new SurveyRead(self, survey, store, incompletePartitions, then).start(event);
            case ListRequest.Buckets buckets ->
                read(
                        request,
                        lane,
                        () -> store.buckets(partition, buckets.after()),
                        page -> new ListReply.Buckets(
                                buckets.id(),
                                event.cluster().statusFor(request.ring(), statusOfSizes(partition)),
                                page),
                        event,
                        then);
            case ListRequest.Sorted sorted -> {
                ReplicaStatus status =
                        event.cluster().statusFor(request.ring(), incompletePartitions.statusOf(partition));
                if (status == ReplicaStatus.OK) {
                    sortedViews.answer(new SortedViews.Waiter(sorted, then, at -> answer(request, at, then)), event);
                } else {
                    then.accept(request.refusal(status), event);
                }
            }
            case ListRequest.Hinted hinted -> then.accept(hintListing.answer(hinted, event.cluster()), event);
            case ListRequest.Dots last ->
                then.accept(replyOrRefusal(request, () -> knownDots(last, event.now())), event);
        }
    }

    /**
     * Reads a page, possibly on another thread, and replies with it. If the ring changes meanwhile, or the partition is
     * dropped, loses data or becomes complete, the request is handled again from the start. The reply is made
     * after the read, when a loss that affected it is marked.
     */
    private <P> void read(
            ListRequest request,
            ReadLane lane,
            Supplier<P> read,
            Function<P, ListReply> toReply,
            EventContext event,
            BiConsumer<ListReply, EventContext> then) {
        event.out()
                .reads()
                .readPage(
                        request.partition(),
                        lane,
                        read,
                        event,
                        (page, at) -> {
                            ListReply reply;
                            try {
                                reply = replyOrRefusal(request, () -> toReply.apply(page.get()));
                            } catch (LargeStateException tooLargeForLane) {
                                answer(request, ReadLane.LARGE, at, then);
                                return;
                            }
                            then.accept(reply, at);
                        },
                        at -> answer(request, at, then));
    }

    private ListReply knownDots(ListRequest.Dots request, Now now) {
        CausalContext known = formerMembers.lastDots(now.nanos()).join(lastDots());
        return new ListReply.Dots(request.id(), ReplicaStatus.OK, known);
    }

    private static ListReply replyOrRefusal(ListRequest request, Supplier<ListReply> reply) {
        try {
            return reply.get();
        } catch (StoreBrokenException broken) {
            // The store reports the damage itself.
            return request.refusal(ReplicaStatus.STORAGE_BROKEN);
        }
    }

    /**
     * Any node may report its dots and hints, but only an owner may list a page. For a strict request, it must be an
     * owner in the ring that the request names. Other requests name ring 0, and either ring will do.
     */
    private boolean mayAnswer(ListRequest request, ClusterState clusterState) {
        if (request instanceof ListRequest.Dots || request instanceof ListRequest.Hinted) {
            return true;
        }
        return request.ring() == 0
                ? clusterState.owns(self, request.partition())
                : clusterState.view().topology().mayAnswerFor(self, request.partition(), request.ring());
    }

    /**
     * Returns a context that covers all dots that this node's current actors have minted, and none that they will mint.
     * To that end it mints one dot of each actor, which no version gets. While the actor is provisional, that of the
     * last boot is left out: if the disk is a restored image, it has counted further than this node knows.
     */
    private CausalContext lastDots() {
        return CausalContext.EMPTY.withUpTo(dots.mint()).withUpTo(dots.mintForHint());
    }

    /**
     * Tells all members the last dots of this node, which has left the ring. Background deletes no longer ask it, so
     * the members answer in its place ({@link FormerMembers}).
     */
    void sayFarewell(ClusterView view, Effects out) {
        ListReply.Dots last = new ListReply.Dots(ListReply.Dots.FAREWELL, ReplicaStatus.OK, lastDots());
        for (NodeId member : view.topology().members()) {
            out.send(member, last);
        }
    }

    void heardFarewell(NodeId from, ListReply.Dots last, Now now) {
        formerMembers.left(from, last.last(), now.nanos());
    }

    /**
     * The status of a listing of buckets. Unlike a listing of keys, it is OK for a lost partition, so that operators
     * can see what is left.
     */
    private ReplicaStatus statusOfSizes(int partition) {
        return incompletePartitions.isIncomplete(partition) ? ReplicaStatus.INCOMPLETE : ReplicaStatus.OK;
    }
}

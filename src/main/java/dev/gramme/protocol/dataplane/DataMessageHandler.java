package dev.gramme.protocol.dataplane;

import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.backup.restore.AbsenceCheck;
import dev.gramme.protocol.changes.Notices;
import dev.gramme.protocol.coordinator.dispatch.Coordinator;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.RequestOrigin;
import dev.gramme.protocol.core.pending.PendingRequests;
import dev.gramme.protocol.damage.ReplicaWitness;
import dev.gramme.protocol.index.IndexCheckTrigger;
import dev.gramme.protocol.index.IndexUpkeep;
import dev.gramme.protocol.message.FileRequest;
import dev.gramme.protocol.message.IndexRequest;
import dev.gramme.protocol.message.IntactRequest;
import dev.gramme.protocol.message.ListReply;
import dev.gramme.protocol.message.ListRequest;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.PurgeReply;
import dev.gramme.protocol.message.PurgeRequest;
import dev.gramme.protocol.message.RepairRequest;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.message.ShardMessage;
import dev.gramme.protocol.message.TransactionMessage;
import dev.gramme.protocol.message.VoteRequest;
import dev.gramme.protocol.message.WitnessRequest;
import dev.gramme.protocol.replica.PeerRequestHandler;
import dev.gramme.protocol.replica.Replica;
import dev.gramme.protocol.strong.Acceptor;
import dev.gramme.protocol.tombstone.TombstonePurge;

/**
 * Routes the messages that reach a {@link DataPlane}: requests of other nodes, replies, and reports of failed
 * deliveries.
 *
 * <p>A request is routed by its type. Most replies are routed by their id, which says whether the {@link Coordinator}
 * or some background work has sent the request ({@link RequestIds}).
 *
 * <p>Requests about a key are refused unless both nodes are in the ring ({@link RingAccess}). A batch of
 * {@code Requests} or {@code Replies} concerns the sorted records of one key, and is handled inside
 * {@code coordinator.together}, so that limits on the load admit all of its parts or none. The runtime delivers some
 * types of message elsewhere, so one that arrives here is {@link #misrouted}, which is a bug.
 */
final class DataMessageHandler {
    private final RingAccess ringAccess;
    private final StaleRequestGuard staleRequestGuard;
    private final Replica replica;
    private final PeerRequestHandler peerRequests;
    private final Acceptor acceptor;
    private final Coordinator coordinator;
    private final PartitionHandoffs handoffs;
    private final Exchanges exchanges;
    private final ReplicaWitness witness;
    private final AbsenceCheck absenceCheck;
    private final TombstonePurge purge;
    private final IndexUpkeep indexes;
    private final IndexCheckTrigger indexCheckTrigger;
    private final Notices notices;
    private final PendingRequests pendingRequests;

    DataMessageHandler(
            RingAccess ringAccess,
            StaleRequestGuard staleRequestGuard,
            Replica replica,
            PeerRequestHandler peerRequests,
            Acceptor acceptor,
            Coordinator coordinator,
            PartitionHandoffs handoffs,
            Exchanges exchanges,
            ReplicaWitness witness,
            AbsenceCheck absenceCheck,
            TombstonePurge purge,
            IndexUpkeep indexes,
            IndexCheckTrigger indexCheckTrigger,
            Notices notices,
            PendingRequests pendingRequests) {
        this.ringAccess = ringAccess;
        this.staleRequestGuard = staleRequestGuard;
        this.replica = replica;
        this.peerRequests = peerRequests;
        this.acceptor = acceptor;
        this.coordinator = coordinator;
        this.handoffs = handoffs;
        this.exchanges = exchanges;
        this.witness = witness;
        this.absenceCheck = absenceCheck;
        this.purge = purge;
        this.indexes = indexes;
        this.indexCheckTrigger = indexCheckTrigger;
        this.notices = notices;
        this.pendingRequests = pendingRequests;
    }

    void received(NodeId from, Message message, EventContext context, PlaneEffects out) {
        switch (message) {
            case Message.Requests requests -> {
                replica.batchBegins(
                        requests.all().stream().map(Message.KeyRequest::key).toList());
                coordinator.together(() -> requests.all().forEach(each -> received(from, each, context, out)));
            }
            case Message.KeyRequest request -> {
                // Duplicates are noted first: a put that is refused now must not be carried out if it arrives again.
                if (!coordinator.isDuplicate(from, request)
                        && ringAccess.admits(from, request, context.cluster().view(), out)
                        && StaleCatalogueGuard.admits(from, request, context)) {
                    handle(from, request, context);
                }
            }
            case Message.Replies replies ->
                coordinator.together(() -> replies.all().forEach(each -> received(from, each, context, out)));
            // A node that has left the ring sends this unasked, so it can't be routed by its id like other replies.
            case ListReply.Dots last
            when last.id() == ListReply.Dots.FAREWELL -> replica.heardFarewell(from, last, context);
            case PurgeReply reply -> purge.replied(from, reply, context);
            case Message.KeyReply reply -> replied(from, reply, context);
            case ListRequest request -> {
                if (ringAccess.admits(from, context.cluster().view())
                        && StaleCatalogueGuard.admits(from, request, context)) {
                    replica.list(request, context, (reply, at) -> at.out().send(from, reply));
                } else {
                    out.send(from, request.refusal(ReplicaStatus.NOT_OWNER));
                }
            }
            case Message.CoordinatePage request -> {
                if (ringAccess.admits(from, context.cluster().view())
                        && StaleCatalogueGuard.admits(from, request, context)) {
                    coordinator.coordinatePage(from, request, context);
                } else {
                    out.send(from, request.refusal());
                }
            }
            case RepairRequest request -> exchanges.responder().handle(from, request, context);
            case IntactRequest request -> exchanges.initiator().lossCheck().answer(from, request, context);
            case Message.TransferRequest request -> handoffs.transferSource().handle(from, request, context);
            case WitnessRequest request -> witness.handle(from, request, context);
            case Message.AbsenceRequest request -> absenceCheck.answer(from, request, context);
            case FileRequest request -> handoffs.fileSender().handle(from, request, context);
            case PurgeRequest request -> purge.handle(from, request, context);
            case IndexRequest request -> indexes.asked(from, request, context);
            case ShardMessage.Pace pace -> coordinator.pace(pace, context);
            case ShardMessage.Flush flush -> notices.flush(from, flush, context);
            case ShardMessage about -> throw misrouted(about);
            case Message.Control control -> throw misrouted(control);
            case Message.Fragment fragment -> throw misrouted(fragment);
            case Message.ReportMessage load -> throw misrouted(load);
            case TransactionMessage about -> throw misrouted(about);
        }
    }

    private void handle(NodeId from, Message.KeyRequest request, EventContext context) {
        switch (request) {
            case Message.CoordinatePut put -> {
                if (staleRequestGuard.refuses(put.command())) {
                    PutOutcome refusal = staleRequestGuard.refuse(context.out());
                    context.out().send(from, new Message.CoordinatePutReply(put.id(), refusal));
                } else {
                    coordinator.coordinatePut(from, put, context);
                }
            }
            case Message.ReplicaPut put -> {
                // The put delivers a hint. Coordinators never hint index entries, so a hinted entry comes late from a
                // former member and may be out of date. The trigger then requests an index check.
                if (peerRequests.answerPut(from, put, context) && put.hintFor() != null) {
                    indexCheckTrigger.hintReceived(put.key(), context);
                }
            }
            case Message.ReplicaGet get -> peerRequests.answerGet(from, get, context);
            case VoteRequest vote -> acceptor.answer(from, vote, context);
            case Message.Requests several -> throw new IllegalArgumentException("not a single request: " + several);
        }
    }

    /** Hands a reply to the part of this plane that has sent the request. */
    private void replied(NodeId from, Message.KeyReply reply, EventContext context) {
        // The request was refused as older than a purge of tombstones. The refusal brings the newer fences, which this
        // node must learn before it retries.
        if (reply instanceof Message.Outdated outdated) {
            context.cluster().purgeFences().observe(outdated.partition(), outdated.fence(), outdated.purgedFence());
        }
        if (RequestIds.originOf(reply.id()) == RequestOrigin.BACKGROUND) {
            pendingRequests.replied(from, reply, context);
        } else if (reply instanceof Message.Progress) {
            coordinator.progressed(from, reply.id(), context);
        } else {
            coordinator.replied(from, reply, context);
        }
    }

    void undeliverable(NodeId to, Message message, EventContext context) {
        switch (message) {
            case Message.Requests requests ->
                coordinator.together(() -> requests.all().forEach(each -> undeliverable(to, each.id(), context)));
            case Message.KeyRequest request -> undeliverable(to, request.id(), context);
            case Message.PartitionRequest request -> undeliverable(to, request.id(), context);
            case IndexRequest request -> undeliverable(to, request.id(), context);
            case ShardMessage about -> throw misrouted(about);
            case Message.KeyReply reply -> {
                // A reply was lost. The node that waits for it will time out.
            }
            case Message.Control control -> throw misrouted(control);
            case Message.Fragment fragment -> throw misrouted(fragment);
            case Message.ReportMessage load -> throw misrouted(load);
            case TransactionMessage about -> throw misrouted(about);
        }
    }

    private void undeliverable(NodeId to, long id, EventContext context) {
        if (RequestIds.originOf(id) == RequestOrigin.BACKGROUND) {
            pendingRequests.undeliverable(to, id, context);
        } else {
            coordinator.undeliverable(to, id, context);
        }
    }

    private static IllegalArgumentException misrouted(Message message) {
        return new IllegalArgumentException("no data plane handles this message: " + message);
    }
}

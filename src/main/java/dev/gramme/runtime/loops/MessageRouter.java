package dev.gramme.runtime.loops;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.controlplane.identity.HeldMessages;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.message.IndexRequest;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ShardMessage;
import dev.gramme.protocol.message.TransactionMessage;
import java.util.function.BiConsumer;

/**
 * Hands each message from another node to the part of this node that handles it.
 *
 * <p>A request about a key or a partition goes to the data loop of that partition. A reply goes back to the data loop
 * that sent the request, whose number is encoded in the request's id. Membership and gossip go to the control loop.
 * Transactions, change streams ({@link ShardMessage}) and the members' reports have receivers of their own.
 */
public final class MessageRouter {
    private final DataLoops loops;
    private final ControlLoop control;
    private final MemberReports reports;
    private final ChangesLoop changes;
    private final TransactionLoop transactions;
    private final BiConsumer<NodeId, String> fatalError;

    public MessageRouter(
            DataLoops loops,
            ControlLoop control,
            MemberReports reports,
            ChangesLoop changes,
            TransactionLoop transactions,
            BiConsumer<NodeId, String> fatalError) {
        this.fatalError = fatalError;
        this.loops = loops;
        this.control = control;
        this.reports = reports;
        this.changes = changes;
        this.transactions = transactions;
    }

    public void received(NodeId from, Message message) {
        if (message instanceof Message.FatalError report) {
            fatalError.accept(from, report.error());
        } else if (HeldMessages.passes(from, message, control.view())) {
            route(from, message);
        } else {
            control.hold(from, message, () -> route(from, message));
        }
    }

    private void route(NodeId from, Message message) {
        switch (message) {
            case Message.KeyRequest request -> loops.ofKey(request.key()).offer(new DataEvent.Received(from, message));
            case Message.KeyReply reply -> loops.ofRequestId(reply.id()).offer(new DataEvent.Received(from, message));
            case Message.PartitionRequest request -> {
                // A partition outside this range comes from a node of a cluster with another Q, which is ignored.
                if (loops.hasPartition(request.partition())) {
                    loops.ofPartition(request.partition()).offer(new DataEvent.Received(from, message));
                }
            }
            case IndexRequest request ->
                request.byLoop(loops::numberOf)
                        .forEach((loop, part) -> loops.all().get(loop).offer(new DataEvent.Received(from, part)));
            // A stream has keys of all data loops, so all are told to slow its writers down (Pace), or to report its
            // pending changes (Flush).
            case ShardMessage.Pace pace -> loops.all().forEach(loop -> loop.offer(new DataEvent.Received(from, pace)));
            case ShardMessage.Flush flush ->
                loops.all().forEach(loop -> loop.offer(new DataEvent.Received(from, flush)));
            case ShardMessage about -> changes.received(from, about);
            case TransactionMessage about -> transactions.received(from, about);
            case Message.Control about -> control.offer(new ControlEvent.Received(from, about), message);
            case Message.Fragment fragment -> throw new IllegalArgumentException("a fragment has left the transport");
            case Message.ReportMessage load -> reports.received(from, load);
        }
    }

    /**
     * Tells the sender of a message that the transport could not deliver it, so that it need not wait for a timeout.
     */
    public void undeliverable(NodeId to, Message message) {
        switch (message) {
            case Message.KeyRequest request ->
                loops.ofRequestId(request.id()).offer(new DataEvent.Undeliverable(to, message));
            case Message.PartitionRequest request ->
                loops.ofRequestId(request.id()).offer(new DataEvent.Undeliverable(to, message));
            case IndexRequest request ->
                loops.ofRequestId(request.id()).offer(new DataEvent.Undeliverable(to, message));
            case TransactionMessage ignored -> {
                // These only help to recover abandoned transactions, and are repeated for as long as they apply.
            }
            case ShardMessage ignored -> {
                // Reports of changed keys are sent again after their deadline, and the readers of a stream also poll.
            }
            case Message.KeyReply ignored -> {
                // The node that asked notices by its own deadline, and asks again if it needs to.
            }
            case Message.Control about -> control.offer(new ControlEvent.Undeliverable(to, about), message);
            case Message.Fragment fragment -> throw new IllegalArgumentException("a fragment has left the transport");
            case Message.ReportMessage load -> reports.undeliverable(load);
        }
    }
}

package dev.gramme.runtime.loops;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.message.IndexRequest;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ShardMessage;
import dev.gramme.protocol.message.TransactionMessage;
import dev.gramme.protocol.node.Event;

/**
 * Picks the loop for each message between nodes. A message about a key or a partition goes to the loop that owns the
 * partition. An answer goes to the loop whose number is part of its id. All others go to the control loop.
 */
public final class MessageRouter {
    private final DataLoops loops;
    private final ControlLoop control;
    private final MemberReports reports;
    private final ChangesLoop changes;
    private final TransactionLoop transactions;

    public MessageRouter(
            DataLoops loops,
            ControlLoop control,
            MemberReports reports,
            ChangesLoop changes,
            TransactionLoop transactions) {
        this.loops = loops;
        this.control = control;
        this.reports = reports;
        this.changes = changes;
        this.transactions = transactions;
    }

    public void received(NodeId from, Message message) {
        switch (message) {
            case Message.KeyRequest request -> loops.ofKey(request.key()).offer(new Event.Received(from, message));
            case Message.KeyReply reply -> loops.ofRequestId(reply.id()).offer(new Event.Received(from, message));
            case Message.PartitionRequest request -> {
                // A partition outside this range comes from a node of a cluster with another Q, which is ignored.
                if (loops.hasPartition(request.partition())) {
                    loops.ofPartition(request.partition()).offer(new Event.Received(from, message));
                }
            }
            case IndexRequest request ->
                request.byLoop(loops::numberOf)
                        .forEach((loop, part) -> loops.all().get(loop).offer(new Event.Received(from, part)));
            case ShardMessage.Pace pace -> loops.all().forEach(loop -> loop.offer(new Event.Received(from, pace)));
            case ShardMessage.Flush flush -> loops.all().forEach(loop -> loop.offer(new Event.Received(from, flush)));
            case ShardMessage about -> changes.received(from, about);
            case TransactionMessage about -> transactions.received(from, about);
            case Message.Control ignored -> control.offer(new Event.Received(from, message), message);
            case Message.Fragment fragment -> throw new IllegalArgumentException("a fragment has left the transport");
            case Message.Load load -> reports.received(from, load);
        }
    }

    public void undeliverable(NodeId to, Message message) {
        switch (message) {
            case Message.KeyRequest request ->
                loops.ofRequestId(request.id()).offer(new Event.Undeliverable(to, message));
            case Message.PartitionRequest request ->
                loops.ofRequestId(request.id()).offer(new Event.Undeliverable(to, message));
            case IndexRequest request -> loops.ofRequestId(request.id()).offer(new Event.Undeliverable(to, message));
            case TransactionMessage ignored -> {
                // Both kinds are repeated for as long as they apply.
            }
            case ShardMessage ignored -> {
                // Notices are sent again after their deadline, and readers also poll.
            }
            case Message.KeyReply ignored -> {
                // The node that asked notices by its own deadline, and asks again if it needs to.
            }
            case Message.Control ignored -> control.offer(new Event.Undeliverable(to, message), message);
            case Message.Fragment fragment -> throw new IllegalArgumentException("a fragment has left the transport");
            case Message.Load load -> reports.undeliverable(load);
        }
    }
}

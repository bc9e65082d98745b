package dev.gramme.protocol.coordinator.put;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.coordinator.Operation;
import dev.gramme.protocol.coordinator.OperationTable;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;

/**
 * Asks a node that has stored a put's version to keep a hint for a further owner. While the ring changes, its copy may
 * then fill a place of each ring: see {@link dev.gramme.model.ring.PreferenceList.Entry#places}.
 *
 * <p>It has an id of its own, so that no late copy of the node's first reply is taken for the reply to this request.
 */
final class HintRequest extends Operation {
    private final PutOperation put;
    private final WriteAttempt copy;
    private final NodeId owner;
    private final Message.ReplicaPut message;
    private final long deadlineNanos;
    private boolean finished;

    /**
     * @param copy the node that stores the version
     * @param owner needs the hint, as {@code message} says too
     */
    HintRequest(PutOperation put, WriteAttempt copy, NodeId owner, Message.ReplicaPut message, long deadlineNanos) {
        super(message.id(), put.partition, put.fence);
        this.put = put;
        this.copy = copy;
        this.owner = owner;
        this.message = message;
        this.deadlineNanos = deadlineNanos;
    }

    void begin(OperationTable operations, EventContext event) {
        operations.add(this);
        event.out().send(copy.node(), message);
        operations.stepped(this);
    }

    @Override
    public Key onlyKey() {
        return message.key();
    }

    @Override
    public void replied(NodeId from, Message.KeyReply reply, EventContext event) {
        end(reply instanceof Message.ReplicaPutReply stored && stored.status() == ReplicaStatus.OK, event);
    }

    @Override
    public void undeliverable(NodeId to, EventContext event) {
        end(false, event);
    }

    private void end(boolean isKept, EventContext event) {
        if (!finished) {
            finished = true;
            put.hintRequestEnded(copy, owner, isKept, event);
        }
    }

    @Override
    public void viewChanged(EventContext event) {
        if (!event.cluster().view().isReadable(copy.node())) {
            end(false, event);
        }
    }

    @Override
    public void wake(EventContext event) {
        if (event.nanos() >= deadlineNanos) {
            end(false, event);
        }
    }

    @Override
    public long wakeNanos() {
        return deadlineNanos;
    }

    /** The client waits for the put, not for this request. */
    @Override
    public boolean isAnswered() {
        return true;
    }

    @Override
    public boolean isFinished() {
        return finished;
    }
}

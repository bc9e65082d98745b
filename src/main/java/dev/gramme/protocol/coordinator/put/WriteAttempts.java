package dev.gramme.protocol.coordinator.put;

import dev.gramme.model.ring.FilledPlaces;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.PreferenceList;
import dev.gramme.protocol.coordinator.CoordinatorContext;
import dev.gramme.protocol.coordinator.Operation;
import dev.gramme.protocol.coordinator.PeerLatency;
import dev.gramme.protocol.coordinator.PutRequest;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.WriteResult;
import dev.gramme.protocol.message.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The nodes that one put has asked to store its version, each once. Sends them the version, and counts these messages
 * in {@link PeerLatency}.
 */
final class WriteAttempts {
    private final long id;
    private final PutRequest request;
    private final WritePlan plan;
    private final WriteResult.Written version;
    private final CoordinatorContext context;
    private final PeerLatency latency;
    private final List<WriteAttempt> all = new ArrayList<>(4);
    private int nextFallback;
    private Message.@Nullable ReplicaPut lastMessage;

    /** @param id of the put */
    WriteAttempts(
            long id, PutRequest request, WritePlan plan, WriteResult.Written version, CoordinatorContext context) {
        this.id = id;
        this.request = request;
        this.plan = plan;
        this.version = version;
        this.context = context;
        this.latency = context.latency();
    }

    int size() {
        return all.size();
    }

    WriteAttempt get(int index) {
        return all.get(index);
    }

    /** The next node that can replace one that failed; null if there is none. */
    @Nullable
    NodeId nextFallback() {
        while (nextFallback < plan.fallbacks().size()) {
            NodeId node = plan.fallbacks().get(nextFallback++);
            if (find(node) == null && latency.hasRoom(node)) {
                return node;
            }
        }
        return null;
    }

    private @Nullable WriteAttempt find(NodeId node) {
        for (WriteAttempt attempt : all) {
            if (attempt.node().equals(node)) {
                return attempt;
            }
        }
        return null;
    }

    WriteAttempt add(PreferenceList.Entry target, long timeoutNanos) {
        WriteAttempt attempt = new WriteAttempt(target, timeoutNanos);
        all.add(attempt);
        return attempt;
    }

    void send(WriteAttempt attempt, EventContext event) {
        attempt.state = WriteAttempt.State.WAITING;
        latency.sent(attempt.node());
        boolean leaving = !event.cluster().view().topology().latest().members().containsKey(context.self());
        event.out().send(attempt.node(), message(id, attempt.node(), attempt.hintFor(leaving), event));
    }

    /** Nodes that need equal messages get the same one, which is encoded once. */
    Message.ReplicaPut message(long messageId, NodeId to, @Nullable NodeId hintFor, EventContext event) {
        long ring = event.cluster().strictRing(plan.strictRing(), to);
        Message.ReplicaPut message = lastMessage;
        if (message == null
                || message.id() != messageId
                || message.ring() != ring
                || !Objects.equals(message.hintFor(), hintFor)) {
            message = new Message.ReplicaPut(messageId, request.key(), version.state(), hintFor, version.fence(), ring);
            lastMessage = message;
        }
        return message;
    }

    /** The attempt that {@code node} has just answered; null if it was not asked, or has answered for good before. */
    @Nullable
    WriteAttempt answered(NodeId node) {
        WriteAttempt attempt = find(node);
        if (attempt == null || attempt.isOver()) {
            return null;
        }
        release(attempt);
        return attempt;
    }

    /** Whether any of the nodes may still store the version. */
    boolean isAnyReachable(EventContext event) {
        for (WriteAttempt attempt : all) {
            if (!attempt.isOver() && attempt.isReachable(event)) {
                return true;
            }
        }
        return false;
    }

    /** A stored copy that can also fill the place of {@code owner} in a set of owners; null if there is none. */
    @Nullable
    WriteAttempt copyThatCanAlsoFill(NodeId owner, List<NodeId> set) {
        for (WriteAttempt attempt : all) {
            if (attempt.state == WriteAttempt.State.STORED
                    && !attempt.keepsHintToo
                    && FilledPlaces.canAlsoFill(List.of(set), attempt.target.places(), owner)) {
                return attempt;
            }
        }
        return null;
    }

    /** How many of the nodes have stored the version. */
    int stored() {
        int stored = 0;
        for (int i = 0; i < all.size(); i++) {
            stored += all.get(i).state == WriteAttempt.State.STORED ? 1 : 0;
        }
        return stored;
    }

    /** Nodes that have not answered. */
    List<NodeId> silent() {
        List<NodeId> silent = new ArrayList<>();
        for (WriteAttempt attempt : all) {
            if (attempt.isInFlight()) {
                silent.add(attempt.node());
            }
        }
        return silent;
    }

    /** When the put must act next. A put that is answered asks no node again. */
    long dueNanos(boolean isPutAnswered) {
        long due = Operation.NEVER;
        for (WriteAttempt attempt : all) {
            if (!isPutAnswered || attempt.state == WriteAttempt.State.WAITING) {
                due = Math.min(due, attempt.dueNanos());
            }
        }
        return due;
    }

    /** The answer of the node is no longer waited for. */
    void release(WriteAttempt attempt) {
        if (attempt.isInFlight()) {
            latency.ended(attempt.node());
        }
    }

    void release() {
        all.forEach(this::release);
    }
}

package dev.gramme.sim.availability;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.PurgeReply;
import dev.gramme.protocol.message.PurgeReply.Knowledge;
import dev.gramme.protocol.message.PurgeRequest;
import dev.gramme.sim.engine.Timeline;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Follows what the owners tell a member that asks about a missed purge. One disk is too little evidence to discard a
 * replica, so the member may have to wait for an owner that is out of reach ({@code tombstones.md}).
 */
public final class PurgeInquiries {
    /** A member repeats its question every 200 ms. After the last time, it quarantines its partitions one by one. */
    private static final long SETTLING_NANOS = Timeline.SECOND;

    private record Replica(NodeId node, int partition) {}

    /** @param askedNanos when each owner that has not answered was last asked */
    private record Inquiry(
            PurgeRequest.Inquiry request, Map<NodeId, Knowledge> answers, Map<NodeId, Long> askedNanos) {}

    private final Map<Replica, Inquiry> latest = new HashMap<>();

    public void sent(NodeId from, NodeId to, Message message, long nowNanos) {
        if (message instanceof PurgeRequest.Inquiry request) {
            Inquiry inquiry = latest.merge(
                    new Replica(from, request.partition()),
                    new Inquiry(request, new HashMap<>(), new HashMap<>()),
                    (earlier, next) -> earlier.request().equals(request) ? earlier : next);
            inquiry.askedNanos().put(to, nowNanos);
        } else if (message instanceof PurgeReply.PurgeStatus status) {
            latest.forEach((replica, inquiry) -> {
                if (replica.node().equals(to) && inquiry.request().id() == status.id()) {
                    inquiry.answers().put(from, status.knowledge());
                    inquiry.askedNanos().remove(from);
                }
            });
        }
    }

    /**
     * Whether an owner has asked about a purge above its {@code promised} fence, and only another owner that it can't
     * reach could settle the question.
     */
    boolean awaitsWitness(
            NodeId owner, int partition, PurgeFence promised, List<NodeId> otherOwners, Predicate<NodeId> isReachable) {
        Inquiry inquiry = latest.get(new Replica(owner, partition));
        if (inquiry == null || inquiry.request().fence().isAtMost(promised)) {
            return false;
        }
        List<NodeId> reachable = otherOwners.stream().filter(isReachable).toList();
        List<Knowledge> answers = reachable.stream()
                .map(other -> inquiry.answers().getOrDefault(other, Knowledge.NONE))
                .toList();
        return reachable.size() < otherOwners.size()
                && !answers.contains(Knowledge.CARRIED_OUT)
                && !answers.contains(Knowledge.MISSED)
                && Collections.frequency(answers, Knowledge.PROMISED) < 2;
    }

    /**
     * Whether an owner still asks an unreachable one about a purge above its {@code promised} fence, or has only just
     * stopped. It waits for each owner that is not declared down, because that one may have missed the purge too. Only
     * another owner that has missed it ends the wait early.
     */
    boolean awaitsSuspect(
            NodeId owner, int partition, PurgeFence promised, Predicate<NodeId> isReachable, long nowNanos) {
        Inquiry inquiry = latest.get(new Replica(owner, partition));
        return inquiry != null
                && inquiry.request().fence().isNewerThan(promised)
                && !inquiry.answers().containsValue(Knowledge.MISSED)
                && inquiry.askedNanos().entrySet().stream()
                        .anyMatch(asked ->
                                !isReachable.test(asked.getKey()) && nowNanos - asked.getValue() < SETTLING_NANOS);
    }
}

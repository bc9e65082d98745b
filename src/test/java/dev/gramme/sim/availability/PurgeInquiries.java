package dev.gramme.sim.availability;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.PurgeReply;
import dev.gramme.protocol.message.PurgeReply.Knowledge;
import dev.gramme.protocol.message.PurgeRequest;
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
    private record Replica(NodeId node, int partition) {}

    private record Inquiry(PurgeRequest.Inquiry request, Map<NodeId, Knowledge> answers) {}

    private final Map<Replica, Inquiry> latest = new HashMap<>();

    public void sent(NodeId from, NodeId to, Message message) {
        if (message instanceof PurgeRequest.Inquiry request) {
            latest.merge(
                    new Replica(from, request.partition()),
                    new Inquiry(request, new HashMap<>()),
                    (earlier, next) -> earlier.request().equals(request) ? earlier : next);
        } else if (message instanceof PurgeReply.PurgeStatus status) {
            latest.forEach((replica, inquiry) -> {
                if (replica.node().equals(to) && inquiry.request().id() == status.id()) {
                    inquiry.answers().put(from, status.knowledge());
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
}

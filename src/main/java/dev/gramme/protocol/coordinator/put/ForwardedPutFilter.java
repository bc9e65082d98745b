package dev.gramme.protocol.coordinator.put;

import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.coordinator.QuorumRules;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.PurgeFences;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.message.Message;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Set;

/**
 * Drops forwarded puts that this node must not coordinate: duplicates, and messages that were delayed for too long.
 *
 * <p>The network may deliver a duplicate of a message late. By then the put's version may have been replaced,
 * deleted and purged, here or by another coordinator, and the duplicate would bring it back. Or this node refused the
 * put, and the client was told that it failed.
 *
 * <p>The filter remembers the last {@value #REMEMBERED} forwarded puts in memory. A put also names the boot of this
 * node that it is meant for, so a later boot, which remembers nothing, does not carry it out either.
 */
public final class ForwardedPutFilter {
    static final int REMEMBERED = 8_192;

    private record Request(NodeId from, long id) {}

    private final NodeId self;
    private final Set<Request> known = new HashSet<>();
    private final ArrayDeque<Request> inOrder = new ArrayDeque<>();

    public ForwardedPutFilter(NodeId self) {
        this.self = self;
    }

    /**
     * Whether this node received the message before. Ask this once for each message, before anything answers it: even a
     * put that was refused must not be carried out when its duplicate arrives.
     */
    public boolean isDuplicate(NodeId from, Message.CoordinatePut message) {
        Request request = new Request(from, message.id());
        if (!known.add(request)) {
            return true;
        }
        inOrder.add(request);
        if (inOrder.size() > REMEMBERED) {
            known.remove(inOrder.remove());
        }
        return false;
    }

    /**
     * Refuses a put that is meant for an earlier boot of this node, or is older than a purge. Returns whether it did.
     */
    public boolean turnsAway(NodeId from, Message.CoordinatePut message, EventContext event) {
        return refusesPreviousBoot(from, message, event) || refusesOutdated(from, message, event);
    }

    /**
     * The earlier boot may have written the put or refused it. This boot can't know, so it answers that the outcome is
     * indeterminate. The boot id 0 means that the sender names none.
     */
    private boolean refusesPreviousBoot(NodeId from, Message.CoordinatePut message, EventContext event) {
        if (message.bootId() == 0 || message.bootId() == event.cluster().view().bootId(self)) {
            return false;
        }
        event.out().count(MetricEvent.EARLIER_BOOT_REFUSED);
        int w = QuorumRules.ofPut(
                message.command().options(),
                event.cluster().bucket(message.key().bucket()),
                event.cluster().view().topology().latest());
        PutOutcome.Indeterminate unknown = new PutOutcome.Indeterminate(
                0, w, self + " was restarted after the put was sent to it; retry with the same idempotency key");
        event.out().send(from, new Message.CoordinatePutReply(message.id(), unknown));
        return true;
    }

    /**
     * Refuses a put whose fence, a number that grows with each purge of tombstones, is lower than this node accepts.
     * While the message was on its way, the value may have been written by another node, deleted and purged.
     */
    private boolean refusesOutdated(NodeId from, Message.CoordinatePut message, EventContext event) {
        int partition = event.cluster().partitionOf(message.key());
        PurgeFences fences = event.cluster().purgeFences();
        fences.observe(partition, message.fence(), /* purgedFence= */ PurgeFence.NONE);
        // An owner merges the version into its replica, and any other node keeps it as a hint.
        PurgeFence minimum = event.cluster().owns(self, partition)
                ? fences.minimumMergeFence(partition)
                : fences.minimumHintFence(partition);
        // A read of a strong key brings no value along.
        if (message.fence().isAtLeast(minimum) || message.command() instanceof GetCommand) {
            return false;
        }
        event.out().count(MetricEvent.OUTDATED_REFUSED);
        PurgeFence fence = fences.fence(partition);
        event.out().send(from, new Message.Outdated(message.id(), partition, fence, fences.purgedFence(partition)));
        return true;
    }
}

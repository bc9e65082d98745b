package dev.gramme.protocol.controlplane.follow;

import dev.gramme.model.ring.Ring;
import dev.gramme.protocol.message.cluster.PodStatus;

/**
 * The result of one attempt to read how many pods the node's Kubernetes StatefulSet asks for. A node with
 * {@code --follow} reads that number every second, and makes pods join or leave the ring to match it.
 *
 * @param pods 0 if the StatefulSet is gone; {@link PodStatus#UNKNOWN_SIZE} if the attempt failed
 * @param failure why the attempt failed and what an operator can do; empty if it succeeded
 * @param isDenied whether it failed for lack of permission, which is also how an uninstalled StatefulSet can look: the
 *     uninstall deletes the permission too. If no other pod is running either, a terminating pod then stops, instead of
 *     waiting for a size that it will never read
 */
public record WantedSize(int pods, String failure, boolean isDenied) {
    public static WantedSize of(int pods) {
        return pods >= 0 && pods <= Ring.MAX_MEMBERS
                ? new WantedSize(pods, "", /* isDenied= */ false)
                : unreadable("it is " + pods + ", but must be 0 to " + Ring.MAX_MEMBERS);
    }

    public static WantedSize unreadable(String failure) {
        return new WantedSize(PodStatus.UNKNOWN_SIZE, failure, /* isDenied= */ false);
    }

    public static WantedSize denied(String failure) {
        return new WantedSize(PodStatus.UNKNOWN_SIZE, failure, /* isDenied= */ true);
    }

    public boolean isKnown() {
        return pods != PodStatus.UNKNOWN_SIZE;
    }
}

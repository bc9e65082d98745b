package dev.gramme.protocol.node.follow;

import dev.gramme.model.ring.Ring;
import dev.gramme.protocol.message.PodStatus;

/**
 * The result of one attempt to read how many pods the StatefulSet asks for.
 *
 * @param pods 0 if the StatefulSet is gone; {@link PodStatus#UNKNOWN_SIZE} if the attempt failed
 * @param failure its cause and remedy; empty if there was none
 * @param isDenied whether the node lacked the permission
 */
public record WantedSize(int pods, String failure, boolean isDenied) {
    public static WantedSize of(int pods) {
        return pods >= 0 && pods <= Ring.MAX_MEMBERS
                ? new WantedSize(pods, "", false)
                : unreadable("it is " + pods + ", but must be 0 to " + Ring.MAX_MEMBERS);
    }

    public static WantedSize unreadable(String failure) {
        return new WantedSize(PodStatus.UNKNOWN_SIZE, failure, false);
    }

    public static WantedSize denied(String failure) {
        return new WantedSize(PodStatus.UNKNOWN_SIZE, failure, true);
    }

    public boolean isKnown() {
        return pods != PodStatus.UNKNOWN_SIZE;
    }
}

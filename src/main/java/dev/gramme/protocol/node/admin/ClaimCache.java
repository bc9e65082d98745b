package dev.gramme.protocol.node.admin;

import dev.gramme.model.ring.Ring;
import org.jspecify.annotations.Nullable;

/**
 * Holds the answer to the last {@link ClaimRequest} that another thread has computed in advance. The claim, which
 * assigns owners to partitions, can take long enough for a blocked control loop to look like a failed node. On a miss
 * it is computed on the calling thread, with the same result.
 */
public final class ClaimCache {
    private @Nullable ClaimRequest request;
    private @Nullable Ring answer;

    public void put(ClaimRequest asked, Ring answered) {
        request = asked;
        answer = answered;
    }

    Ring claim(ClaimRequest asked) {
        Ring known = answer;
        return known != null && asked.equals(request) ? known : asked.answer();
    }
}

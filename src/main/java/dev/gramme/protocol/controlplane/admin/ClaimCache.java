package dev.gramme.protocol.controlplane.admin;

import dev.gramme.model.ring.Ring;
import org.jspecify.annotations.Nullable;

/**
 * Holds one ring that was computed in advance. A claim can take so long that the thread that also answers pings would
 * make the node look failed. So another thread computes it before an operator's plan or commit is handled, and leaves
 * the result here. On a miss it is computed on the calling thread, with the same result.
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

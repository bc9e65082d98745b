package dev.gramme.protocol.node.admin;

import dev.gramme.model.ring.Ring;
import org.jspecify.annotations.Nullable;

/**
 * Holds the last claim that another thread computed in advance, and computes any other claim itself. The result is the
 * same; only the time differs.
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

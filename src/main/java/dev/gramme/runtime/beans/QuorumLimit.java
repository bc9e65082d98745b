package dev.gramme.runtime.beans;

import dev.gramme.model.ring.Ring;

/**
 * Says which R and W a client may ask for.
 *
 * @param replicas N
 * @param caps whether a higher number counts as N, instead of being refused
 */
public record QuorumLimit(int replicas, boolean caps) {
    public int highest() {
        return caps ? Ring.MAX_REPLICAS : replicas;
    }

    public int capped(int quorum) {
        return Math.min(quorum, replicas);
    }
}

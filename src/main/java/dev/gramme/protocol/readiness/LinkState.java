package dev.gramme.protocol.readiness;

/**
 * The state of the transport's link to another node.
 *
 * @param isConnected whether this node's connection is open, and the other side answers pings
 * @param connections how many connections this node has opened to the member
 * @param roundTripNanos of the last ping, or the age of an unanswered one if that is longer
 * @param receivedBatches how many batches of messages have arrived, over the member's own connections
 * @param isObstructed whether the link is known to be unusable for a reason other than the member's death, such as a
 *     refused certificate
 */
public record LinkState(
        boolean isConnected, long connections, long roundTripNanos, long receivedBatches, boolean isObstructed) {
    /** Of a node that this one does not know, and whose calls it refuses. */
    public static final LinkState REFUSED_CALLER = new LinkState(false, 0, 0, 0, /* isObstructed= */ true);

    static final LinkState NONE = new LinkState(false, 0, 0, 0, false);
}

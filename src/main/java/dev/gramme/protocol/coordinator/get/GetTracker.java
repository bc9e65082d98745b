package dev.gramme.protocol.coordinator.get;

import dev.gramme.model.version.Invariants;
import dev.gramme.model.version.VersionSet;

/**
 * The read quorum of one get, after Riak's {@code riak_kv_get_core}: counts the replies and merges their states. It is
 * immutable. Each reply yields the next tracker, and {@link #decision} tells whether the get is decided.
 *
 * @param needed R
 * @param asked how many replicas were asked, with this node itself
 * @param replies how many of them answered with a state that counts
 * @param refusals how many of them refused, or can't be reached
 * @param incomplete how many of them answered, but may have lost data. Their states are merged, and do not count
 *     towards R
 * @param merged all these states, merged
 */
public record GetTracker(int needed, int asked, int replies, int refusals, int incomplete, VersionSet merged) {
    public enum Decision {
        UNDECIDED,
        READ,
        /** Every replica that was asked has answered, and too few answers count. */
        UNAVAILABLE
    }

    public GetTracker {
        Invariants.check(replies + refusals + incomplete <= asked, "a get counts one answer for each request");
    }

    public static GetTracker waitingFor(int needed) {
        return new GetTracker(needed, 0, 0, 0, 0, VersionSet.EMPTY);
    }

    public GetTracker withAsked() {
        return new GetTracker(needed, asked + 1, replies, refusals, incomplete, merged);
    }

    /**
     * Merges a state that counts. If one reply shows that a sibling in another has been replaced, the result remembers
     * that write's idempotency key. The node that replaced it may never have seen that key, and a retry of the write
     * would otherwise pass for a new one.
     */
    public GetTracker withReply(VersionSet state) {
        return new GetTracker(needed, asked, replies + 1, refusals, incomplete, merged.mergeAndRemember(state));
    }

    public GetTracker withRefusal() {
        return new GetTracker(needed, asked, replies, refusals + 1, incomplete, merged);
    }

    public GetTracker withIncomplete(VersionSet state) {
        return new GetTracker(needed, asked, replies, refusals, incomplete + 1, merged.mergeAndRemember(state));
    }

    public boolean isEnough() {
        return replies >= needed;
    }

    /** Whether there would be R replies if the incomplete ones counted. */
    public boolean isEnoughWithIncomplete() {
        return replies + incomplete >= needed;
    }

    /** How many replicas have not answered. */
    public int waiting() {
        return asked - replies - refusals - incomplete;
    }

    public Decision decision() {
        if (isEnough()) {
            return Decision.READ;
        }
        return waiting() > 0 ? Decision.UNDECIDED : Decision.UNAVAILABLE;
    }
}

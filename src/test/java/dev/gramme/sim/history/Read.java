package dev.gramme.sim.history;

import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * One get.
 *
 * @param r R of the request, or else of the bucket
 * @param aheadAtStartMillis how far the wall clock of the asked node was ahead of the simulated time when the request
 *     began
 * @param aheadAtEndMillis the same when it ended
 * @param outcome null if the client stopped waiting
 */
public record Read(
        String client,
        Key key,
        NodeId asked,
        int r,
        boolean strict,
        long invokedNanos,
        long answeredNanos,
        long aheadAtStartMillis,
        long aheadAtEndMillis,

        @Nullable GetOutcome outcome) {
    /** The client that reads each key once more in the end, at R = N. */
    public static final String FINAL_READER = "final reader";

    public boolean isFinal() {
        return client.equals(FINAL_READER);
    }

    /** Describes the read for a finding. */
    public String describe() {
        return key + " read through " + asked + " at " + History.seconds(answeredNanos) + " by " + client;
    }
}

package dev.gramme.protocol.coordinator.put;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * The answer to a {@link ForwardedCommand} if no candidate succeeds. It is "failed" only if none can have written
 * anything: each refused the put, or was never reached.
 */
final class ForwardFailure {
    private final ForwardCandidates candidates;
    private final int needed;
    private PutOutcome.Failed refusal;
    /** Set if a candidate may have written the put. It then takes precedence over any refusal. */
    private PutOutcome.@Nullable Indeterminate indeterminate;

    /**
     * @param needed the put's W
     * @param refusal the answer if no candidate can be reached
     */
    ForwardFailure(ForwardCandidates candidates, int needed, PutOutcome.Failed refusal) {
        this.candidates = candidates;
        this.needed = needed;
        this.refusal = refusal;
    }

    PutOutcome outcome() {
        return indeterminate == null ? refusal : indeterminate;
    }

    PutOutcome.Failed refusal() {
        return refusal;
    }

    boolean isIndeterminate() {
        return indeterminate != null;
    }

    void refused(PutOutcome.Failed failed) {
        // A final refusal has ended the search, and a candidate that was silent now refuses too. Report the final one:
        // the other might tell the client to try again in vain.
        if (refusal.failure().isFinal()) {
            return;
        }
        refusal = failed;
        if (failed.failure().isFinal()) {
            candidates.tryNoMore();
        }
    }

    /** Names the candidate in its refusal, because the client would take "this node" for the one that it asked. */
    void refusedBy(NodeId candidate, PutOutcome.Failed failed) {
        // A final refusal is about the request, and may quote the client's data.
        refused(
                failed.failure().isFinal()
                        ? failed
                        : new PutOutcome.Failed(
                                failed.failure(), failed.detail().replace("this node", candidate.toString())));
    }

    void unreachable(NodeId candidate) {
        // If one candidate has refused with a reason, and the next is unreachable, report the first reason.
        if (refusal.equals(ForwardedCommand.UNREACHABLE)) {
            refusal = new PutOutcome.Failed(Failure.UNAVAILABLE, candidate + " can't be reached");
        }
    }

    /** A coordinator has answered with an unknown outcome. */
    void unknown(PutOutcome.Indeterminate outcome) {
        indeterminate = outcome;
        candidates.mayHaveActed();
    }

    void mayHaveActed(String why) {
        indeterminate = new PutOutcome.Indeterminate(1, needed, withAdvice(why));
    }

    /** Returns the answer while candidates are still silent. */
    PutOutcome.Indeterminate unanswered(String why) {
        String silent = "no answer from " + candidates.silentNodes().toList();
        return new PutOutcome.Indeterminate(0, needed, withAdvice(silent + why));
    }

    private static String withAdvice(String why) {
        return why + "; retry with the same idempotency key";
    }
}

package dev.gramme.sim.checks;

import dev.gramme.model.request.GetOutcome;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Bucket;

/** Checks that a read which misses what all owners hold is marked, and that no write built on it destroys a value. */
public final class OnlyOwnersDenyKeys extends LiveChecker {
    public OnlyOwnersDenyKeys(Timeline timeline) {
        super(timeline);
    }

    void answered(OwnersCopies copies, GetOutcome.Read read) {
        judged();
        if (read.isConfirmed()) {
            copies.deniedBy(read)
                    .findFirst()
                    .ifPresent(version -> addFinding("an unmarked read of " + copies.key() + " lacks " + version.dot()
                            + ", which all owners hold"));
        }
    }

    /** The REST API has found after this read that the condition of a put holds. */
    public void conditionHeld(OwnersCopies copies, GetOutcome.Read read) {
        if (Bucket.isLastWriteWins(copies.key()) && read.visible().values().isEmpty()) {
            judged();
            copies.deniedBy(read)
                    .filter(version -> !version.content().tombstone())
                    .findFirst()
                    .ifPresent(version -> addFinding("a create-only put of " + copies.key() + " replaces "
                            + version.dot() + ", which all owners hold"));
        }
    }
}

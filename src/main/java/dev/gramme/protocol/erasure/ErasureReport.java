package dev.gramme.protocol.erasure;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A node's answer when the others poll it. Times are wall-clock milliseconds, and a round's id is its beginning.
 *
 * @param obstacles those of this node itself
 * @param remains those that the last finished round has found on all nodes; empty after a restart
 * @param catalogue the hash of a member's bucket properties in the step {@link ErasureStep#COMPARE}; otherwise 0
 */
public record ErasureReport(
        Watermark watermark, @Nullable Round round, List<Hold> obstacles, List<Hold> remains, long catalogue) {
    /** @param nodes identifies the ring, and all nodes that take part */
    public record Round(long beganMillis, long nodes, boolean isHurried, ErasureStep step, StepProgress progress) {
        boolean hasDone(ErasureStep other) {
            return step.compareTo(other) > 0 || (step == other && progress.left() == 0);
        }

        Round at(ErasureStep next, StepProgress now) {
            return new Round(beganMillis, nodes, isHurried, next, now);
        }
    }
}

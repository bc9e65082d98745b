package dev.gramme.protocol.erasure;

import java.util.List;

/**
 * How far a node, or one of its data loops, is in a step.
 *
 * @param left the partitions that are not done
 * @param remains all that the round has found so far
 */
public record StepProgress(int left, List<Hold> remains) {
    public static StepProgress sum(List<StepProgress> parts) {
        return new StepProgress(
                parts.stream().mapToInt(StepProgress::left).sum(),
                Hold.combine(parts.stream().flatMap(part -> part.remains.stream())));
    }
}

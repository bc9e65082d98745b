package dev.gramme.storage.scrub;

import java.util.List;

/**
 * The progress and the findings of the scrub.
 *
 * @param partsLeft parts that are still to be read, of those that an operator asked for last
 * @param partsRequested how many parts those were
 * @param rows how many keys, hints, log frames and metadata files were found intact since the node started
 * @param bytes that were read since the node started
 * @param findingCount how much damage was found since the node started
 * @param lastFindings the last findings, the newest last. Only a limited number is kept, so that a failing disk can't
 *     fill the memory; {@code findingCount} counts them all
 * @param completeMillis when a pass last read all parts without a failure; 0 for never. It is a metric, by which
 *     operators notice a scrub that never finishes
 */
public record ScrubStatus(
        int partsLeft,
        int partsRequested,
        long rows,
        long bytes,
        long findingCount,
        List<ScrubFinding> lastFindings,
        long completeMillis) {
    public ScrubStatus {
        lastFindings = List.copyOf(lastFindings);
    }
}

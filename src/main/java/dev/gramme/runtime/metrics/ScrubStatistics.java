package dev.gramme.runtime.metrics;

import dev.gramme.storage.scrub.ScrubStatus;
import java.util.List;

/**
 * The progress and the findings of the scrub of this node's disk.
 *
 * @param partsLeft parts still to be read of the scrub that an operator last asked for. A part is a partition's file,
 *     the hints, the log, or the small files. The regular scrub does not count
 * @param of how many parts that scrub has in all
 * @param records the number of records that were read and found intact since the node started
 * @param bytes the number of bytes read since then
 * @param findingCount the number of damaged places found since then
 * @param lastFindings the latest findings, the newest last
 * @param completeMillis the wall-clock time at which all parts had last been read; 0 for never
 */
public record ScrubStatistics(
        int partsLeft,
        int of,
        long records,
        long bytes,
        long findingCount,
        List<Finding> lastFindings,
        long completeMillis) {

    /** @param offset the position in the file at which the damage was found; -1 if it concerns the whole file */
    public record Finding(String file, long offset, String description, long foundMillis) {}

    public ScrubStatistics {
        lastFindings = List.copyOf(lastFindings);
    }

    public static ScrubStatistics of(ScrubStatus status) {
        List<Finding> lastFindings = status.lastFindings().stream()
                .map(f -> new Finding(f.file().toString(), f.offset(), f.description(), f.foundMillis()))
                .toList();
        return new ScrubStatistics(
                status.partsLeft(),
                status.partsRequested(),
                status.records(),
                status.bytes(),
                status.findingCount(),
                lastFindings,
                status.completeMillis());
    }
}

package dev.gramme.storage;

/**
 * The state of the partition files. Files count from their first use in this run.
 *
 * @param reads from these files and the hints in this run, apart from those of the scrub
 * @param merges finished in this run, copies included
 * @param backlogBytes of the runs that are due for a merge
 * @param throttle the share of the time for which merges hold the log back, from 0 to 1
 * @param oldFiles that still have the layout of an earlier release
 */
public record FileStatus(
        long reads, long readBytes, int runs, long merges, long backlogBytes, double throttle, int oldFiles) {}

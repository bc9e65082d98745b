package dev.gramme.runtime.beans;

import dev.gramme.api.cluster.Scrub;
import dev.gramme.protocol.antientropy.RebuildStatus;
import dev.gramme.runtime.metrics.ExchangeStatistics;
import dev.gramme.runtime.metrics.PurgeStatistics;
import org.jspecify.annotations.Nullable;

/**
 * Shows how this node keeps its copies whole, and starts repairs and scrubs on demand: exchanges compare them with the
 * other owners', purges forget tombstones, and the scrub looks for damage on the disk.
 */
public interface AntiEntropy {
    /** The results of the exchanges that this node began. */
    ExchangeStatistics repairs();

    /**
     * Starts to compare everything that this node owns with every other owner. {@link #repairs} shows the progress.
     *
     * @param bucket repairs only the keys of this bucket; null repairs all
     */
    void repairNow(@Nullable String bucket);

    /**
     * The number of partitions that this node owns and that are incomplete. Its answers about them do not count for
     * reads until it has compared them with every other owner.
     */
    int partitionsIncomplete();

    /** How far this node is with the data that it lacked when it started. */
    RebuildStatus rebuild();

    /** The results of the purge rounds that this node led. */
    PurgeStatistics purges();

    /** The progress and the findings of the scrub. */
    Scrub scrub();

    /** Starts to read everything on this node's disk. {@link #scrub} shows the progress. */
    void scrubNow();

    /** Ends what {@link #scrubNow} began. */
    void cancelScrub();
}

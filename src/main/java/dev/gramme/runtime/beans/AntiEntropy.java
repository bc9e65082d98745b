package dev.gramme.runtime.beans;

import dev.gramme.api.cluster.ErasureStatus;
import dev.gramme.api.cluster.Scrub;
import dev.gramme.protocol.antientropy.RebuildStatus;
import dev.gramme.runtime.metrics.ExchangeStatistics;
import dev.gramme.runtime.metrics.PurgeStatistics;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Shows the progress of anti-entropy (section 4.7 of the Dynamo paper), of purges, erasure and the scrub, and starts
 * all but purges on demand.
 */
public interface AntiEntropy {
    /** The problem of a node with {@link #lostPartitions}, and its remedy. */
    String DATA_LOST = "all owners of some partitions have lost data, so missing keys, listings and strong keys get 503"
            + " there. Bring back what you can with `gramme restore`, from a backup or from quarantined files, and then"
            + " run `gramme accept-loss`";

    /** The results of the exchanges that this node began. */
    ExchangeStatistics repairs();

    /**
     * Starts to compare everything that this node owns with every other owner. {@link #repairs} shows the progress.
     *
     * @param bucket repairs only the keys of this bucket; null repairs all
     */
    void repairNow(@Nullable String bucket);

    /** The number of incomplete partitions that this node owns. */
    int partitionsIncomplete();

    /** The {@linkplain dev.gramme.protocol.core.replica.IncompletePartitions lost} partitions that this node owns. */
    List<Integer> lostPartitions();

    /** Declares what is left of the {@link #lostPartitions} intact, and returns them. Waits for the disk. */
    List<Integer> acceptLoss();

    /** How far this node is with the data that it lacked when it started. */
    RebuildStatus rebuild();

    /** The results of the purges that this node has coordinated. */
    PurgeStatistics purges();

    /** The progress and the findings of the scrub. */
    Scrub scrub();

    /** Starts to read everything on this node's disk. {@link #scrub} shows the progress. */
    void scrubNow();

    /** Ends what {@link #scrubNow} began. */
    void cancelScrub();

    /** The erasure watermark of the whole cluster, by what the nodes have last reported. Never blocks. */
    ErasureStatus erasure();

    /** Asks all nodes for a round of erasure, as soon as one can run. {@link #erasure} shows the progress. */
    void eraseNow();
}

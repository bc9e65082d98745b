package dev.gramme.runtime.beans;

import dev.gramme.api.cluster.Scrub;
import dev.gramme.protocol.antientropy.RebuildStatus;
import dev.gramme.runtime.metrics.ExchangeStatistics;
import dev.gramme.runtime.metrics.PurgeStatistics;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Anti-entropy, as in section 4.7 of the Dynamo paper: the background work that keeps this node's replicas in step with
 * the others. This bean shows its progress, and starts it on demand. It covers three kinds of work.
 *
 * <p>A <em>repair</em> consists of exchanges, in each of which two owners compare their Merkle trees of a partition and
 * merge the keys that differ. A <em>purge</em> removes tombstones that no replica needs any more. The <em>scrub</em>
 * reads this node's disk to find corruption.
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

    /**
     * The number of partitions that this node owns and that are incomplete, which means that it may have lost some of
     * their data. Its answers about them do not count for reads until it has compared them with every other owner.
     */
    int partitionsIncomplete();

    /** The {@linkplain dev.gramme.protocol.core.IncompletePartitions lost} partitions that this node owns. */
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
}

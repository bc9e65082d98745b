package dev.gramme.runtime.metrics;

import dev.gramme.model.ring.Key;
import dev.gramme.protocol.core.report.PurgeReport;
import dev.gramme.protocol.dataplane.DataEffect;
import dev.gramme.protocol.replica.UnorderedWrites;
import dev.gramme.rate.RateLimitedLog;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;

/**
 * Collects the results of background work for operators, as statistics or in the log: exchanges, purge rounds, and
 * corruption that was found. Thread-safe.
 */
public final class OperatorReports {
    private static final Logger LOG = Logger.getLogger("gramme");

    private static final String UNORDERED_WRITES =
            "a member took writes before it heard that their bucket is strong, and their keys may"
                    + " have other values now. The writes are kept in the bucket " + UnorderedWrites.BUCKET
                    + ": review them with `gramme export " + UnorderedWrites.BUCKET + "`";

    private final RateLimitedLog alteredVersionsLog = new RateLimitedLog(LOG, System::nanoTime);
    private final RateLimitedLog unorderedWritesLog = new RateLimitedLog(LOG, System::nanoTime);
    private volatile long unorderedWritesShownUntilNanos = System.nanoTime();
    private final int partitions;
    private final ExchangeStatistics repairs;
    private final PurgeStatistics purges = new PurgeStatistics();

    /**
     * @param partitions Q
     * @param loops the number of data loops, among which the partitions and their exchanges are divided
     */
    public OperatorReports(int partitions, int loops) {
        this.partitions = partitions;
        this.repairs = new ExchangeStatistics(loops);
    }

    public void exchangeEnded(DataEffect.ExchangeEnded ended) {
        repairs.add(ended);
    }

    /** Records the result of a purge round that this node led. */
    public void purgeRoundEnded(PurgeReport report) {
        if (purges.add(report)) {
            LOG.infof(
                    "the tombstones of partition %d can't be purged yet: %s. The node will try again",
                    report.partition(),
                    report.waitedFor().isEmpty() ? "a member refused" : "no agreement from " + report.waitedFor());
        }
    }

    /** Warns that two replicas have different contents for the same version of {@code key}. */
    public void versionAltered(Key key) {
        alteredVersionsLog.warn(
                "Damage found: two nodes have the same version of a key with different contents. The key's"
                        + " hash is " + HexFormat.of().toHexDigits(key.token().high()) + ", its partition "
                        + key.token().partition(partitions)
                        + ". Either a copy was corrupted in memory or in spite of a valid checksum, or a node resumed"
                        + " writing on an old copy of its disk. All owners will converge on one of the two, but it may"
                        + " not be the one that the client wrote.");
    }

    public void unorderedWriteSaved() {
        unorderedWritesShownUntilNanos = System.nanoTime() + TimeUnit.DAYS.toNanos(1);
        unorderedWritesLog.warn(UNORDERED_WRITES);
    }

    /** Returns a warning for a day after this node has saved an unordered write. */
    public Optional<String> unorderedWrites() {
        return System.nanoTime() - unorderedWritesShownUntilNanos < 0
                ? Optional.of(UNORDERED_WRITES)
                : Optional.empty();
    }

    public ExchangeStatistics repairs() {
        return repairs;
    }

    public PurgeStatistics purges() {
        return purges;
    }
}

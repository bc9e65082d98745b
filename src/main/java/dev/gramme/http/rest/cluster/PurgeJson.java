package dev.gramme.http.rest.cluster;

import dev.gramme.api.cluster.PurgeSums;
import dev.gramme.api.cluster.Purges;
import dev.gramme.protocol.core.report.PurgeReport;
import dev.gramme.runtime.metrics.PurgeStatistics;
import java.time.Instant;

/**
 * Builds the JSON about tombstone purges, for {@code /v1/cluster/status} and {@code /v1/cluster/repair}.
 *
 * <p>The figures cover the purge rounds that this node has led. A round needs the agreement of all members, so a
 * partition is <i>held up</i> if its last round was given up, for example because a member was down.
 */
final class PurgeJson {
    private PurgeJson() {}

    /** The sums, and the last round of each partition. */
    static Purges all(PurgeStatistics figures) {
        return new Purges(
                sum(figures), figures.last().stream().map(PurgeJson::round).toList());
    }

    static PurgeSums sum(PurgeStatistics figures) {
        long since = figures.heldUpSinceMillis();
        return new PurgeSums(
                figures.keys(),
                figures.heldUp(),
                since == 0 ? null : Instant.ofEpochMilli(since).toString(),
                figures.last().stream()
                        .flatMap(round -> round.waitedFor().stream())
                        .map(member -> member.name())
                        .distinct()
                        .toList());
    }

    private static Purges.Round round(PurgeReport round) {
        return new Purges.Round(
                round.partition(),
                Instant.ofEpochMilli(round.atMillis()).toString(),
                round.committed(),
                round.keys(),
                RingJson.names(round.waitedFor()));
    }
}

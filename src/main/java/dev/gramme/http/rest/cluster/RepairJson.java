package dev.gramme.http.rest.cluster;

import dev.gramme.api.cluster.RepairSums;
import dev.gramme.api.cluster.Repairs;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.core.ExchangeReport;
import dev.gramme.protocol.core.ExchangeStatus;
import dev.gramme.runtime.metrics.ExchangeStatistics;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Shows the anti-entropy exchanges that this node began to clients. */
final class RepairJson {
    private RepairJson() {}

    /** The last exchange of each partition with each peer. */
    static List<Repairs.Exchange> last(ExchangeStatistics figures) {
        return figures.last().stream().map(RepairJson::exchange).toList();
    }

    static RepairSums sum(NodeId self, ExchangeStatistics figures) {
        ExchangeStatistics.Sum sum = figures.sum();
        Map<String, Long> outcomes = new LinkedHashMap<>();
        for (ExchangeStatus status : ExchangeStatus.values()) {
            outcomes.put(name(status), sum.outcomes().getOrDefault(status, 0L));
        }
        return new RepairSums(
                self.name(),
                sum.left(),
                outcomes,
                sum.compared(),
                sum.repairedHere(),
                sum.repairedThere(),
                sum.bytes());
    }

    private static Repairs.Exchange exchange(ExchangeReport report) {
        return new Repairs.Exchange(
                report.partition(),
                report.peer().name(),
                report.bucket(),
                Instant.ofEpochMilli(report.endedMillis()).toString(),
                TimeUnit.NANOSECONDS.toMillis(report.tookNanos()),
                name(report.status()),
                report.compared(),
                report.repairedHere(),
                report.repairedThere(),
                report.bytes());
    }

    private static String name(ExchangeStatus status) {
        return status.name().toLowerCase(Locale.ROOT);
    }
}

package dev.gramme.runtime.metrics;

import dev.gramme.protocol.core.ExchangeStatus;
import java.util.Locale;
import java.util.function.ToLongFunction;

/** Registers the metrics of anti-entropy, for the exchanges that this node began. */
public final class ExchangeMetrics {
    private final ExchangeStatistics repairs;
    private final NodeMetrics metrics;

    public ExchangeMetrics(ExchangeStatistics repairs, NodeMetrics metrics) {
        this.repairs = repairs;
        this.metrics = metrics;
    }

    public void register() {
        for (ExchangeStatus exchangeStatus : ExchangeStatus.values()) {
            metrics.counter(
                    "gramme.repair.exchanges",
                    "Comparisons of a partition with another owner, by result",
                    "outcome",
                    exchangeStatus.name().toLowerCase(Locale.ROOT),
                    repairs,
                    r -> r.sum().outcomes().getOrDefault(exchangeStatus, 0L));
        }
        counter(
                "gramme.repair.keys.compared",
                "Keys whose digests were compared with another owner's",
                ExchangeStatistics.Sum::compared);
        counter(
                "gramme.repair.keys.here",
                "Keys that an exchange repaired on this node",
                ExchangeStatistics.Sum::repairedHere);
        counter(
                "gramme.repair.keys.there",
                "Keys that an exchange repaired on another owner",
                ExchangeStatistics.Sum::repairedThere);
        counter(
                "gramme.repair.bytes",
                "Approximate size of the messages of all exchanges, in both directions",
                ExchangeStatistics.Sum::bytes);
        metrics.gauge(
                "gramme.repair.left",
                "Exchanges that gramme repair --now has asked for and that are still to run",
                repairs,
                r -> r.sum().left());
    }

    private void counter(String name, String description, ToLongFunction<ExchangeStatistics.Sum> value) {
        metrics.counter(name, description, repairs, r -> value.applyAsLong(r.sum()));
    }
}

package dev.gramme.runtime.traffic;

import dev.gramme.api.cluster.Top;
import dev.gramme.api.cluster.Top.BusyBucket;
import dev.gramme.api.cluster.Top.HotKey;
import dev.gramme.api.cluster.Top.KeyWithSiblings;
import dev.gramme.api.cluster.Top.LargeKey;
import dev.gramme.model.ring.NodeId;
import dev.gramme.runtime.beans.ClusterReports;
import dev.gramme.runtime.beans.ClusterTraffic;
import io.smallrye.mutiny.Uni;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Builds the result of {@code gramme top}: the busiest buckets and keys, the largest keys, those with the most
 * siblings, and the slow requests. It asks every member for its own report and merges them. Rates are added, because
 * each member counts only its own clients. For sizes and siblings, which several replicas report, the highest counts.
 */
public final class ClusterTop implements ClusterTraffic {
    public static final ClusterReports.Topic<Top> TOPIC = new ClusterReports.Topic<>("top", Top.class);

    static final int ROWS = 16;

    private final ClusterReports reports;

    public ClusterTop(ClusterReports reports) {
        this.reports = reports;
    }

    @Override
    public Uni<Top> top() {
        return reports.ask(TOPIC).map(ClusterTop::merge);
    }

    static Top merge(SortedMap<NodeId, Optional<Top>> reports) {
        List<Top> parts = reports.values().stream().flatMap(Optional::stream).toList();
        return new Top(
                parts.stream().mapToDouble(Top::readsPerSecond).sum(),
                parts.stream().mapToDouble(Top::writesPerSecond).sum(),
                rank(
                        rows(parts, Top::buckets),
                        BusyBucket::name,
                        ClusterTop::sumOfBuckets,
                        bucket -> bucket.readsPerSecond() + bucket.writesPerSecond()),
                rank(
                        rows(parts, Top::hotKeys),
                        HotKey::name,
                        ClusterTop::sumOfKeys,
                        key -> key.readsPerSecond() + key.writesPerSecond()),
                rankByHighest(rows(parts, Top::largeKeys), LargeKey::name, LargeKey::bytes),
                rankByHighest(rows(parts, Top::siblings), KeyWithSiblings::name, KeyWithSiblings::siblings),
                rows(parts, Top::slowRequests)
                        .sorted(Comparator.comparingLong(Top.SlowRequest::atMillis)
                                .reversed())
                        .limit(SlowLog.ENTRIES)
                        .toList(),
                reports.entrySet().stream()
                        .filter(report -> report.getValue().isEmpty())
                        .map(report -> report.getKey().name())
                        .toList(),
                false);
    }

    private static <T> Stream<T> rows(List<Top> parts, Function<Top, List<T>> list) {
        return parts.stream().map(list).flatMap(List::stream);
    }

    private static <T> List<T> rankByHighest(Stream<T> rows, Function<T, Top.Name> name, ToDoubleFunction<T> amount) {
        return rank(rows, name, BinaryOperator.maxBy(Comparator.comparingDouble(amount)), amount);
    }

    private static <T> List<T> rank(
            Stream<T> rows, Function<T, Top.Name> name, BinaryOperator<T> merge, ToDoubleFunction<T> amount) {
        return rows.collect(Collectors.toMap(name, row -> row, merge)).values().stream()
                .sorted(Comparator.comparingDouble(amount)
                        .reversed()
                        .thenComparing(row -> name.apply(row).text()))
                .limit(ROWS)
                .toList();
    }

    private static HotKey sumOfKeys(HotKey a, HotKey b) {
        return new HotKey(a.name(), a.readsPerSecond() + b.readsPerSecond(), a.writesPerSecond() + b.writesPerSecond());
    }

    private static BusyBucket sumOfBuckets(BusyBucket a, BusyBucket b) {
        return new BusyBucket(
                a.name(),
                a.readsPerSecond() + b.readsPerSecond(),
                a.writesPerSecond() + b.writesPerSecond(),
                a.readBytesPerSecond() + b.readBytesPerSecond(),
                a.writtenBytesPerSecond() + b.writtenBytesPerSecond());
    }
}

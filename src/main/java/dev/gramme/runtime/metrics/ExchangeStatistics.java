package dev.gramme.runtime.metrics;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.core.report.ExchangeReport;
import dev.gramme.protocol.core.report.ExchangeStatus;
import dev.gramme.protocol.dataplane.DataEffect;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;

/**
 * Adds up the anti-entropy exchanges that this node has begun since it started, for {@code gramme repair} and the
 * metrics. In an exchange, two owners compare their Merkle trees of one partition, and repair the keys that differ.
 * Thread-safe.
 */
public final class ExchangeStatistics {
    private record Place(int partition, NodeId peer) {}

    /**
     * The sums for all exchanges.
     *
     * @param outcomes the number of exchanges by result
     * @param compared the number of keys whose digests were compared
     * @param repairedHere the number of keys that were repaired on this node
     * @param repairedThere the number of keys that were repaired on the other owner
     * @param bytes the approximate size of the messages, in both directions
     * @param left the number of exchanges of the last started repair that are still to come
     */
    public record Sum(
            SortedMap<ExchangeStatus, Long> outcomes,
            long compared,
            long repairedHere,
            long repairedThere,
            long bytes,
            int left) {}

    private final SortedMap<Place, ExchangeReport> last =
            new TreeMap<>(Comparator.comparingInt(Place::partition).thenComparing(Place::peer));
    private final Map<ExchangeStatus, Long> outcomes = new EnumMap<>(ExchangeStatus.class);

    /** By loop, the exchanges still to come of the last repair that an operator has asked for. */
    private final int[] left;

    /**
     * By loop, whether it has begun that repair. Exchanges that end earlier are not part of it, and must not change
     * {@link #left}.
     */
    private final boolean[] hasBegun;

    private long compared;
    private long repairedHere;
    private long repairedThere;
    private long bytes;

    /** @param loops the number of data loops. The partitions are divided among them, and each runs its own exchanges */
    public ExchangeStatistics(int loops) {
        this.left = new int[loops];
        this.hasBegun = new boolean[loops];
    }

    /** Records that a loop was asked for a repair of {@code exchanges} exchanges. */
    public synchronized void asked(int loop, int exchanges) {
        left[loop] = exchanges;
        hasBegun[loop] = false;
    }

    /** Records that the loop begins the repair now. */
    public synchronized void begun(int loop) {
        hasBegun[loop] = true;
    }

    public synchronized void add(DataEffect.ExchangeEnded ended) {
        ExchangeReport report = ended.exchangeReport();
        last.put(new Place(report.partition(), report.peer()), report);
        outcomes.merge(report.status(), 1L, Long::sum);
        if (hasBegun[ended.loop()]) {
            left[ended.loop()] = ended.remaining();
        }
        compared += report.compared();
        repairedHere += report.repairedHere();
        repairedThere += report.repairedThere();
        bytes += report.bytes();
    }

    /** Forgets the exchanges of partitions that this node or the peer no longer owns. */
    public synchronized void retain(BiPredicate<Integer, NodeId> isShared) {
        last.keySet().removeIf(place -> !isShared.test(place.partition(), place.peer()));
    }

    public synchronized Sum sum() {
        int allLeft = IntStream.of(left).sum();
        return new Sum(new TreeMap<>(outcomes), compared, repairedHere, repairedThere, bytes, allLeft);
    }

    /** The last exchange of each partition with each peer, in order of partition and peer. */
    public synchronized List<ExchangeReport> last() {
        return new ArrayList<>(last.values());
    }

    public void register(NodeMetrics metrics) {
        for (ExchangeStatus status : ExchangeStatus.values()) {
            metrics.counter(
                    "gramme.repair.exchanges",
                    "Comparisons of a partition with another owner, by result",
                    () -> sum().outcomes().getOrDefault(status, 0L),
                    "outcome",
                    status.name().toLowerCase(Locale.ROOT));
        }
        metrics.counter(
                "gramme.repair.keys.compared",
                "Keys whose digests were compared with another owner's",
                () -> sum().compared());
        metrics.counter(
                "gramme.repair.keys.here", "Keys that an exchange repaired on this node", () -> sum().repairedHere());
        metrics.counter(
                "gramme.repair.keys.there",
                "Keys that an exchange repaired on another owner",
                () -> sum().repairedThere());
        metrics.counter(
                "gramme.repair.bytes",
                "Approximate size of the messages of all exchanges, in both directions",
                () -> sum().bytes());
        metrics.gauge(
                "gramme.repair.left",
                "Exchanges that gramme repair --now has asked for and that are still to run",
                () -> sum().left());
    }
}

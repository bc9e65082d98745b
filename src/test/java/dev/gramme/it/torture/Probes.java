package dev.gramme.it.torture;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.it.harness.TestCluster;
import dev.gramme.it.harness.TestNode;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/** Tells which rare paths a campaign has reached: by the metrics of all nodes, and by what its faults report. */
final class Probes implements AutoCloseable {
    private static final Duration GAP = Duration.ofSeconds(3);

    enum Probe {
        HINTS("hints are kept for an owner that is down", "gramme_hints_bytes"),
        REPAIR("owners repair keys that differ", "gramme_repair_keys_here_total"),
        NEW_RING("a change of the ring is completed", "gramme_ring_settled_total"),
        REBUILD("partitions are rebuilt after a loss", "gramme_partitions_lacking"),
        DAMAGE("damage on a disk is found", "gramme_damage"),
        DISK_FULL("a full disk refuses writes", "gramme_disk_full"),
        CHECKPOINT("the log is written to the partitions' files", "gramme_checkpoints_total"),
        PURGE("tombstones are purged", "gramme_collection_keys_total"),
        KILLED_IN_RECOVERY("a node is killed while it recovers", ""),
        KILLED_IN_CHECKPOINT("a node is killed while it writes a checkpoint", ""),
        KILLED_IN_COMPACTION("a node is killed while it compacts a file", ""),
        KILLED_IN_TRANSFER("a node is killed while partitions move", ""),
        KILLED_IN_BACKUP("a node is killed while a backup runs", ""),
        KILLED_IN_RESTORE("a node is killed while a restore runs", ""),
        RESTORED("a backup is restored into the running cluster", ""),
        PACKETS_DELAYED("packets wait for a slow link", ""),
        PACKETS_LOST("a slow link drops packets", "");

        private final String path;

        /** Is above zero once the path was taken; empty if a fault reports it. */
        private final String metric;

        Probe(String path, String metric) {
            this.path = path;
            this.metric = metric;
        }
    }

    private final Set<Probe> reached = ConcurrentHashMap.newKeySet();
    private final List<String> impossible = new ArrayList<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    /** Reads the nodes' metrics from now on. The partitions of a new cluster must be complete by then. */
    void watch(TestCluster cluster) {
        timer.scheduleWithFixedDelay(() -> cluster.nodes().forEach(this::look), 0, GAP.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Reads the metrics of a node now, for a path that it may leave before the next regular look. */
    void look(TestNode node) {
        try {
            String metrics =
                    node.send("/q/metrics", request -> request.timeout(GAP)).body();
            for (Probe probe : Probe.values()) {
                record(
                        probe,
                        !probe.metric.isEmpty() && values(metrics, probe.metric).sum() > 0);
            }
        } catch (UncheckedIOException e) {
            // It is down now.
        }
    }

    private static DoubleStream values(String metrics, String name) {
        return metrics.lines()
                .filter(line -> line.startsWith(name + " ") || line.startsWith(name + "{"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)));
    }

    /** Checks that no probe waits for a metric that the program does not have. */
    static void assertMetricsExist(TestNode node) {
        String metrics = node.get("/q/metrics").body();
        assertThat(Stream.of(Probe.values()).map(probe -> probe.metric))
                .allMatch(name -> name.isEmpty() || values(metrics, name).count() > 0);
    }

    void record(Probe probe, boolean isReached) {
        if (isReached) {
            reached.add(probe);
        }
    }

    /** Records a fault that this machine can't have. */
    void recordImpossible(String fault) {
        impossible.add(fault);
    }

    List<String> impossible() {
        return impossible;
    }

    /** Returns the paths that the campaign has not reached. */
    List<String> missing() {
        return Stream.of(Probe.values())
                .filter(probe -> !reached.contains(probe))
                .map(probe -> probe.path)
                .toList();
    }

    @Override
    public void close() {
        timer.close();
    }
}

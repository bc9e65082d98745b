package dev.gramme.runtime.metrics;

import dev.gramme.model.ring.NodeId;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.stream.Stream;

/**
 * Registers the metrics of the process, which are the same on the JVM and in the native executable. Micrometer's own
 * rely on notifications from the collector and on the limits of memory pools, and the native executable has neither.
 */
public final class ProcessMetrics {
    private ProcessMetrics() {}

    public static void register(NodeMetrics metrics, NodeId self, String version) {
        metrics.gauge(
                "gramme.build.info",
                "Always 1; the labels give this node's name and version",
                () -> 1,
                "member",
                self.name(),
                "version",
                version);
        metrics.gauge("gramme.clock.seconds", "Unix time by this node's clock", () -> System.currentTimeMillis() / 1e3);
        Runtime runtime = Runtime.getRuntime();
        metrics.gauge("gramme.heap.limit.bytes", "Size to which the heap may grow", runtime::maxMemory);
        metrics.gauge(
                "gramme.heap.used.bytes",
                "Size of the objects in the heap, including garbage",
                () -> runtime.totalMemory() - runtime.freeMemory());
        pausingCollectors().forEach(collector -> registerPauses(metrics, collector));
    }

    public static long gcPauseMillis() {
        return pausingCollectors()
                .mapToLong(GarbageCollectorMXBean::getCollectionTime)
                .sum();
    }

    /** ZGC and Shenandoah also report their concurrent cycles, during which the node keeps running. */
    private static Stream<GarbageCollectorMXBean> pausingCollectors() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .filter(collector -> !collector.getName().endsWith("Cycles"));
    }

    private static void registerPauses(NodeMetrics metrics, GarbageCollectorMXBean collector) {
        metrics.counter(
                "gramme.gc.pauses",
                "Pauses for garbage collection",
                collector::getCollectionCount,
                "collector",
                collector.getName());
        metrics.counter(
                "gramme.gc.pause.seconds",
                "Time for which garbage collection has paused this node",
                () -> collector.getCollectionTime() / 1e3,
                "collector",
                collector.getName());
    }
}

package dev.gramme.runtime.vitals;

import dev.gramme.runtime.metrics.LoadMeters;
import dev.gramme.runtime.metrics.ProcessMetrics;
import dev.gramme.runtime.vitals.Sensors.Use;
import dev.gramme.transport.TransportBounds;
import dev.gramme.transport.TransportCounts;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Watches what the machine grants a node: descriptors, connections, inodes, memory, threads, CPU time and packets. */
public final class MachineSensors implements AutoCloseable {
    /** The kernel's files are read less often than the other sensors, to keep an idle node cheap. */
    static final int INTERVAL_SECONDS = 4;

    private static final int PEAK_SECONDS = 3;
    private static final int THREAD_PEAK_SECONDS = 120;

    /** A node whose heap fits its container may use nearly all of it. */
    private static final double MAX_PLANNED_MEMORY_SHARE = 0.98;

    private final KernelCounters kernel = new KernelCounters(Path.of("/"));
    private final FileDescriptors descriptors = new FileDescriptors();
    private final SocketTable sockets = new SocketTable();
    private final MachineRates rates = new MachineRates();
    private final Map<Integer, SocketTable.Connections> connections = new HashMap<>();
    private final Samples threadCounts = new Samples(THREAD_PEAK_SECONDS);
    private final int httpPort;
    private final int bridgePort;
    private final Supplier<Use> inodes;
    private Use files = Use.UNKNOWN;
    private Use threads = Use.UNKNOWN;
    private Use memory = Use.UNKNOWN;
    private Vitals.Machine latest = Vitals.Machine.CALM;
    private long dueNanos = System.nanoTime();

    /** @param inodes must not ask the file system, which may hang */
    public MachineSensors(int httpPort, int bridgePort, Supplier<Use> inodes) {
        this.httpPort = httpPort;
        this.bridgePort = bridgePort;
        this.inodes = inodes;
    }

    void declare(Sensors sensors, LoadMeters meters, TransportCounts counts) {
        Runtime runtime = Runtime.getRuntime();
        sensors.watchResource(
                Vitals.Resource.DESCRIPTORS,
                PEAK_SECONDS,
                () -> files,
                () -> mainHolder()
                        + "Raise the limit of open files (`ulimit -n`, `LimitNOFILE=`), or fix the client that leaks connections.");
        sensors.watchResource(
                "client connections",
                PEAK_SECONDS,
                () -> clientConnections(meters),
                () -> connectionsTo(httpPort).describe() + "Shrink the clients' connection pools, or add nodes.");
        sensors.watchResource(
                "bridge connections",
                PEAK_SECONDS,
                () -> new Use(counts.inboundConnections.sum(), TransportBounds.DEFAULT.maxInboundConnections()),
                () -> connectionsTo(bridgePort).describe() + "Only members should connect to the bridge's port.");
        sensors.watchResource(
                Vitals.Resource.HEAP,
                Vitals.WINDOW_SECONDS,
                () -> new Use((runtime.totalMemory() - runtime.freeMemory()) >> 20, runtime.maxMemory() >> 20),
                Vitals.Resource.HEAP_REMEDY);
        sensors.watchResource(
                "container memory (MiB)",
                PEAK_SECONDS,
                () -> memory,
                "Raise the memory limit, because the kernel kills a node that reaches it.");
        sensors.watchResource(
                "threads", PEAK_SECONDS, () -> threads, "Raise the limit of its container or service (`TasksMax=`).");
        sensors.watchResource(Vitals.Resource.INODES, 1, inodes, Inodes.REMEDY);
    }

    /** Idle threads end, so a node that keeps hitting its limit is also below it at times. */
    Use peakOfThreads(Use now, long nowNanos) {
        threadCounts.add(now.used(), nowNanos);
        return new Use(threadCounts.max(), now.limit());
    }

    /** Call once a second, before the declared sensors are read. */
    Vitals.Machine sample(long nowNanos) {
        files = descriptors.read();
        if (nowNanos - dueNanos >= 0) {
            dueNanos = nowNanos + TimeUnit.SECONDS.toNanos(INTERVAL_SECONDS);
            connections.clear();
            threads = peakOfThreads(kernel.threads(), nowNanos);
            memory = unplanned(kernel.memory(), Runtime.getRuntime().maxMemory() >> 20);
            latest = rates.sample(
                    new MachineRates.Totals(
                            ProcessMetrics.gcPauseMillis(),
                            kernel.cpuPeriods(),
                            kernel.throttledPeriods(),
                            kernel.sentPackets(),
                            kernel.lostPackets()),
                    nowNanos);
        }
        return latest;
    }

    static Use unplanned(Use memory, long maxHeapMebibytes) {
        boolean isAtRisk = Vitals.Resource.isScarce(maxHeapMebibytes, memory.limit())
                || memory.used() > MAX_PLANNED_MEMORY_SHARE * memory.limit();
        return memory.limit() > 0 && isAtRisk ? memory : Use.UNKNOWN;
    }

    /** The metric lacks connections without a request, so the kernel is asked if there may be many. */
    private Use clientConnections(LoadMeters meters) {
        long limit = meters.number("gramme.client.connections.limit");
        long open = limit > 0 && Vitals.Resource.isScarce(files.used(), limit)
                ? connectionsTo(httpPort).all()
                : 0;
        return new Use(Math.max(open, meters.number("gramme.client.connections")), limit);
    }

    /** Names the clients that hold at least a tenth of the descriptors. */
    private String mainHolder() {
        return Stream.of(httpPort, bridgePort)
                .map(this::connectionsTo)
                .filter(open -> 10 * open.ofBusiest() >= files.used())
                .map(SocketTable.Connections::describe)
                .collect(Collectors.joining());
    }

    private SocketTable.Connections connectionsTo(int port) {
        return connections.computeIfAbsent(port, sockets::to);
    }

    @Override
    public void close() {
        sockets.close();
    }
}

package dev.gramme.runtime;

import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.rate.PeriodicTimer;
import dev.gramme.runtime.beans.AntiEntropy;
import dev.gramme.runtime.log.DiskLog;
import dev.gramme.runtime.log.RebuildLog;
import dev.gramme.runtime.metrics.DiskSpace;
import dev.gramme.runtime.metrics.DiskSpeed;
import dev.gramme.runtime.metrics.NodeMetrics;
import dev.gramme.runtime.vitals.Inodes;
import dev.gramme.runtime.vitals.Sensors;
import dev.gramme.storage.NodeStorage;
import dev.gramme.storage.StorageStatus;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Timers that check the disk's free space, its speed and the progress of a rebuild (the refilling of partitions that
 * may have lost data), and log what has changed. The last reading of the free space is kept for the metrics and the
 * control plane, which must not wait for a file system that hangs.
 */
final class StorageWatch implements AutoCloseable {
    private static final long INTERVAL_MILLIS = 5_000;

    /** An automatic ring change is withdrawn by this reading, and a copy can take the whole reserve within seconds. */
    private static final long SPACE_INTERVAL_MILLIS = 1_000;

    private final Path directory;
    private final NodeStorage storage;
    private final AntiEntropy antiEntropy;
    private final NodeMetrics metrics;
    private final Vertx vertx;
    private final DiskLog diskLog;
    private final Inodes inodes;
    private final RebuildLog rebuildLog = new RebuildLog(System.nanoTime());
    /** A file system that hangs must not take one worker thread after another. */
    private final AtomicBoolean isAskingDisk = new AtomicBoolean();

    private volatile DiskSpace space;
    private volatile boolean isFull;
    private long timer = -1;
    private long spaceTimer = -1;

    StorageWatch(Path directory, NodeStorage storage, AntiEntropy antiEntropy, NodeMetrics metrics, Vertx vertx) {
        this.directory = directory;
        this.storage = storage;
        this.antiEntropy = antiEntropy;
        this.metrics = metrics;
        this.vertx = vertx;
        this.diskLog = new DiskLog(directory);
        this.inodes = new Inodes(this::countInodes, System.nanoTime());
        this.space = DiskSpace.of(directory);
    }

    /** The latest reading. */
    DiskSpace space() {
        return space;
    }

    Sensors.Use inodes() {
        return inodes.latest();
    }

    void start() {
        timer = PeriodicTimer.startNow(vertx, INTERVAL_MILLIS, this::poll);
        spaceTimer = PeriodicTimer.startNow(vertx, SPACE_INTERVAL_MILLIS, this::pollSpace);
    }

    void statusChanged(StorageStatus status) {
        isFull = status.full();
        diskLog.updateFull(status.full());
    }

    /**
     * Also call this whenever the node's view of the cluster changes: a node with an empty disk starts to rebuild when
     * it learns the ring.
     */
    synchronized void logRebuild() {
        rebuildLog.update(
                antiEntropy.rebuild(),
                antiEntropy.partitionsIncomplete(),
                metrics.count(MetricEvent.PARTITION_REBUILT),
                System.nanoTime());
    }

    private void poll() {
        logRebuild();
        diskLog.update(DiskSpeed.of(storage.fsyncTimes()));
    }

    private void pollSpace() {
        if (isAskingDisk.compareAndSet(false, true)) {
            vertx.executeBlocking(this::askDisk, false)
                    .onSuccess(found -> {
                        space = found;
                        diskLog.update(found);
                    })
                    .onComplete(ended -> isAskingDisk.set(false));
        }
    }

    private DiskSpace askDisk() {
        inodes.update(isFull, System.nanoTime());
        return DiskSpace.of(directory);
    }

    /** XFS and ZFS make inodes from free space, so their counts mean nothing on a full disk. */
    private Sensors.Use countInodes() {
        return DiskSpace.of(directory).usedPercent() < 99 ? Inodes.of(directory) : Sensors.Use.UNKNOWN;
    }

    @Override
    public void close() {
        vertx.cancelTimer(timer);
        vertx.cancelTimer(spaceTimer);
    }
}

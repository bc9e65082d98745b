package dev.gramme.runtime.log;

import dev.gramme.model.text.Units;
import dev.gramme.runtime.metrics.DiskSpace;
import dev.gramme.runtime.metrics.DiskSpeed;
import java.nio.file.Path;
import java.util.Optional;
import org.jboss.logging.Logger;

/**
 * Logs once that the disk is filling, full or slow, and once that it has recovered. Recovery needs a margin, so that a
 * disk near a threshold does not flood the log. Thread-safe.
 */
public final class DiskLog {
    private static final Logger LOG = Logger.getLogger("gramme");
    private static final int RECOVERED_PERCENT = DiskSpace.FILLING_PERCENT - 5;
    private static final int RECOVERED_MILLIS = DiskSpeed.SLOW_MILLIS / 2;

    private final Path directory;
    private boolean isFull;
    private boolean isFilling;
    private boolean isSlow;

    public DiskLog(Path directory) {
        this.directory = directory;
    }

    public synchronized void updateFull(boolean isFullNow) {
        if (isFullNow && !isFull) {
            LOG.warnf(
                    "the disk of %s is full: this node answers reads, but refuses writes until there is room."
                            + " Delete keys, add a node or enlarge the disk; no restart is needed."
                            + " If bytes are free, check its inodes (df -i) and quota",
                    directory);
        } else if (isFull && !isFullNow) {
            LOG.warnf("the disk of %s has room again: this node accepts writes", directory);
        }
        isFull = isFullNow;
    }

    public synchronized void update(DiskSpace space) {
        if (!isFilling && space.isFilling()) {
            isFilling = true;
            LOG.warnf(
                    "the disk of %s is %d%% full, with %s free. Enlarge it or add a node",
                    directory, space.usedPercent(), Units.bytes(space.freeBytes()));
        } else if (isFilling && space.sizeBytes() > 0 && space.usedPercent() <= RECOVERED_PERCENT) {
            isFilling = false;
            LOG.infof("the disk of %s is no longer nearly full: %d%% is used", directory, space.usedPercent());
        }
    }

    public synchronized void update(DiskSpeed speed) {
        Optional<String> complaint = speed.complaint();
        if (complaint.isPresent()) {
            if (!isSlow) {
                LOG.warnf("the disk of %s is slow: %s", directory, complaint.get());
            }
            isSlow = true;
        } else if (isSlow && speed.medianMillis() > 0 && speed.medianMillis() <= RECOVERED_MILLIS) {
            isSlow = false;
            LOG.infof("the disk of %s is no longer slow", directory);
        }
    }
}

package dev.gramme.it.torture.soak;

import dev.gramme.cli.server.HeapLimit;
import dev.gramme.storage.settings.StorageMemory;

/**
 * The times of a run, in seconds. They are shares of its length, so that ten generations of items are written, expire
 * and are purged.
 *
 * @param rate the new items per second in each workload
 */
record Plan(double seconds, double rate) {
    static final int NODES = 3;
    static final int PARTITIONS = 16;
    static final long MEMORY_BYTES = 512 << 20;
    static final long MAX_LOG_BYTES = 10 * StorageMemory.segmentBytes(HeapLimit.heapBytes(MEMORY_BYTES));

    static final Phase BEFORE_OUTAGE = new Phase(0.15, 0.3);
    /** While the last node is down. */
    static final Phase OUTAGE = new Phase(0.3, 0.4);

    static final Phase RECOVERED = new Phase(0.5, 0.7);
    static final Phase END = new Phase(0.8, 1);

    /** A part of the run, in shares of its length. */
    record Phase(double from, double to) {}

    Plan {
        if (!(seconds >= 120 && rate > 0)) {
            throw new IllegalArgumentException("a soak test needs --minutes of 2 or more, and a --rate above 0");
        }
    }

    long ttl() {
        return (long) (seconds / 14);
    }

    long collectAfter() {
        return (long) (seconds / 90);
    }

    /** From the write of an item to the purge of its tombstone. */
    double turnover() {
        return ttl() + collectAfter() + 1.5 * Math.min(collectAfter(), 600);
    }

    /** A session and an event take three requests each, and a job takes five. */
    double requestsPerSecond() {
        return rate * (3 + 3 + 5);
    }

    double sampleInterval() {
        return Math.max(2, seconds / 240);
    }

    /**
     * The formula of {@code docs/operate/sizing.md} for one replica of all three workloads, while every member is up.
     */
    double dataBytes() {
        double reclaimDelay = 2.5 * Math.clamp(collectAfter() / 4.0, 2, 120);
        int valueBytes = Sessions.VALUE_BYTES + Jobs.VALUE_BYTES + Events.VALUE_BYTES;
        // A session, an event, a job and its two index entries.
        int keys = 5;
        int keyBytes = 40;
        return rate * (valueBytes * (ttl() + reclaimDelay) + keys * (200 + 3 * keyBytes) * turnover());
    }

    /** The sizing advice for the partition files and the log, for values that don't compress and are overwritten. */
    double maxFileBytes() {
        return 2 * 1.15 * dataBytes() + MAX_LOG_BYTES;
    }
}

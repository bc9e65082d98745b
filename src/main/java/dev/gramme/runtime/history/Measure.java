package dev.gramme.runtime.history;

/** The values of a sample. */
enum Measure {
    REQUESTS("requestsPerSecond"),
    ERRORS("errorsPerSecond"),
    P50("p50Millis"),
    P99("p99Millis"),
    P999("p999Millis"),
    CPU("cpuPercent"),
    CPU_WAIT("cpuWaitPercent"),
    MEMORY("memoryBytes"),
    PAUSED("pausedPercent"),
    FSYNC("fsyncMillis"),
    DISK_USED("diskUsedPercent"),
    DISK_WRITES("writtenBytesPerSecond"),
    HINTS("hints"),
    BACKGROUND("backgroundBytesPerSecond"),
    REPAIRED("repairedKeysPerSecond"),
    REPAIRS_LEFT("repairsLeft");

    /** The name in the REST API and between nodes. */
    final String key;

    Measure(String key) {
        this.key = key;
    }
}

package dev.gramme.storage.log;

import dev.gramme.storage.settings.StorageSettings;
import java.util.concurrent.TimeUnit;

/**
 * Measures how long clients have been quiet, that is, for how long the commit log has hardly grown. The maintenance of
 * the data files (checkpoints and merges) uses such times for work that would disturb clients. Ask it regularly, from
 * one thread.
 */
public final class QuietTime {
    /**
     * The quiet time starts again whenever the log has grown by more than this since it last started. With 0, a trickle
     * of writes would put that maintenance off for ever.
     */
    private static final int QUIET_BYTES = 256 << 10;

    private final LogWriter log;
    private long busyNanos = System.nanoTime();
    private long loggedBytes;

    public QuietTime(LogWriter log) {
        this.log = log;
    }

    public long millis() {
        long now = System.nanoTime();
        long logged = log.loggedBytes();
        if (logged - loggedBytes > QUIET_BYTES) {
            loggedBytes = logged;
            busyNanos = now;
        }
        return TimeUnit.NANOSECONDS.toMillis(now - busyNanos);
    }

    public boolean isQuiet() {
        return millis() >= StorageSettings.QUIET_MILLIS;
    }
}

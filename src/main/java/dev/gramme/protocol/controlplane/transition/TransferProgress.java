package dev.gramme.protocol.controlplane.transition;

import dev.gramme.model.version.Now;
import java.util.concurrent.TimeUnit;

/**
 * How much data this node has received of the partitions that it gains in the present transition, for operators. The
 * figures are gossiped in the node's descriptor. They are sampled once a second and with each whole partition, so that
 * the descriptor does not change with each page that arrives.
 */
public final class TransferProgress {
    static final int SAMPLE_MILLIS = 1_000;

    /** The rate is a moving average over about this many samples. */
    private static final int AVERAGED_SAMPLES = 4;

    private long bytes;
    private long reportedBytes;
    private long sampledBytes;
    private long sampledRate;
    private long sampledNanos;
    private boolean isStarted;

    public void add(long more) {
        bytes += more;
    }

    /** The number of received partitions is reported at once, so their bytes must not wait for the next sample. */
    public void partitionReceived() {
        reportedBytes = bytes;
    }

    public void restart() {
        bytes = 0;
        reportedBytes = 0;
        sampledBytes = 0;
        sampledRate = 0;
        isStarted = false;
    }

    public void tick(Now now) {
        long nanos = now.nanos() - sampledNanos;
        if (isStarted && nanos < TimeUnit.MILLISECONDS.toNanos(SAMPLE_MILLIS)) {
            return;
        }
        if (isStarted) {
            double seconds = (double) nanos / TimeUnit.SECONDS.toNanos(1);
            long latest = Math.round((bytes - sampledBytes) / seconds);
            sampledRate =
                    sampledRate == 0 ? latest : (sampledRate * (AVERAGED_SAMPLES - 1) + latest) / AVERAGED_SAMPLES;
        }
        isStarted = true;
        sampledNanos = now.nanos();
        sampledBytes = bytes;
        reportedBytes = bytes;
    }

    /** Bytes received since this node adopted the transition, or was started. */
    long bytes() {
        return reportedBytes;
    }

    long bytesPerSecond() {
        return sampledRate;
    }
}

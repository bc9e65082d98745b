package dev.gramme.protocol.erasure;

import dev.gramme.protocol.core.Backoff;
import java.util.BitSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Takes one node through the step {@link ErasureStep#FILES}, partition by partition. Not thread-safe. */
public final class FilePass {
    /** The most rewrites that are requested at once. */
    private static final int WINDOW = 16;

    private static final int FIRST_RETRY_MILLIS = 100;
    private static final int MAX_RETRY_MILLIS = 60_000;

    private final ErasableFiles files;
    private final int partitions;
    private final BitSet left = new BitSet();
    private final Backoff retry = new Backoff(FIRST_RETRY_MILLIS, MAX_RETRY_MILLIS);
    private @Nullable ErasureTask task;
    private long beganNanos;

    public FilePass(ErasableFiles files, int partitions) {
        this.files = files;
        this.partitions = partitions;
    }

    /** Does what can be done now, and returns how many partitions are left. May block. */
    public int advance(ErasureTask wanted, long nowNanos) {
        if (!wanted.equals(task)) {
            if (!retry.isDue(nowNanos)) {
                return partitions;
            }
            // Each attempt checkpoints all files, and a full disk or an unavailable file may fail it for days.
            if (!files.begin()) {
                retry.failed(nowNanos);
                return partitions;
            }
            retry.reset();
            task = wanted;
            beganNanos = nowNanos;
            left.set(0, partitions);
        }
        long passedMillis = TimeUnit.NANOSECONDS.toMillis(nowNanos - beganNanos);
        int waiting = 0;
        for (int partition = left.nextSetBit(0);
                partition >= 0 && waiting < WINDOW && wanted.spreadMillis() * partition / partitions <= passedMillis;
                partition = left.nextSetBit(partition + 1)) {
            if (files.erase(partition)) {
                left.clear(partition);
            } else {
                waiting++;
            }
        }
        return left.cardinality();
    }
}

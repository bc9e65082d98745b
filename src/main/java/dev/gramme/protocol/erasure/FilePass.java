package dev.gramme.protocol.erasure;

import java.util.BitSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Takes one node through the step {@link ErasureStep#FILES}, partition by partition. Not thread-safe. */
public final class FilePass {
    /** The most rewrites that are requested at once. */
    private static final int WINDOW = 16;

    private final ErasableFiles files;
    private final int partitions;
    private final BitSet left = new BitSet();
    private @Nullable ErasureTask task;
    private long beganNanos;

    public FilePass(ErasableFiles files, int partitions) {
        this.files = files;
        this.partitions = partitions;
    }

    /** Does what can be done now, and returns how many partitions are left. May block. */
    public int advance(ErasureTask wanted, long nowNanos) {
        if (!wanted.equals(task)) {
            if (!files.begin()) {
                return partitions;
            }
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

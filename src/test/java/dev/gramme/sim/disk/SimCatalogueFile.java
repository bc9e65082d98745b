package dev.gramme.sim.disk;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The files in which a node keeps the bucket properties. As in production, a node uses a change at once and writes it
 * afterwards, so a crash can undo it. A write that a full disk refuses is repeated each second.
 */
public final class SimCatalogueFile {
    private final Timeline timeline;
    private final SimDisk disk;
    private final Randomness random;
    private SortedMap<String, BucketProperties> latest = new TreeMap<>();
    private SortedMap<String, BucketProperties> durable = latest;
    private long writtenNanos;
    private long saves;
    private int bootId;

    public SimCatalogueFile(Timeline timeline, SimDisk disk, Randomness random) {
        this.timeline = timeline;
        this.disk = disk;
        this.random = random;
    }

    /** Returns what the running process uses, or else what the next one will load. */
    public SortedMap<String, BucketProperties> latest() {
        return latest;
    }

    public SortedMap<String, BucketProperties> durable() {
        return durable;
    }

    /** @param ended learns whether the disk has taken the write, and again after each retry */
    public void save(SortedMap<String, BucketProperties> buckets, Consumer<Boolean> ended) {
        latest = buckets;
        long save = ++saves;
        writtenNanos = Math.max(writtenNanos, timeline.nowNanos() + disk.fsyncNanos(random));
        afterWrites(() -> {
            write(buckets);
            ended.accept(!disk.isFull());
            if (disk.isFull()) {
                at(timeline.nowNanos() + Timeline.SECOND, () -> {
                    if (save == saves) {
                        save(buckets, ended);
                    }
                });
            }
        });
    }

    /** Runs the action when the writes so far have ended; never if the process ends first. */
    public void afterWrites(Runnable action) {
        at(writtenNanos, action);
    }

    private void at(long nanos, Runnable action) {
        int now = bootId;
        timeline.at(nanos, () -> {
            if (bootId == now) {
                action.run();
            }
        });
    }

    private void write(SortedMap<String, BucketProperties> buckets) {
        if (!disk.isFull()) {
            durable = buckets;
        }
    }

    /** A clean stop waits for the writes in progress. */
    public void processEnded(boolean isClean) {
        if (isClean) {
            write(latest);
        }
        restore(durable);
    }

    /** The process must be down. */
    public void restore(SortedMap<String, BucketProperties> earlier) {
        bootId++;
        writtenNanos = 0;
        durable = earlier;
        latest = earlier;
    }
}

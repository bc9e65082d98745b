package dev.gramme.cli.backup;

import dev.gramme.api.backup.BackupManifest;
import dev.gramme.cli.Units;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Backs up all partitions, several at a time. */
final class Backup {
    private static final long SHOW_EVERY_MILLIS = 250;
    /** As many partitions are compared with the last backup at once, if the nodes answer requests together. */
    private static final int COMPARED_AT_ONCE = 64;

    private final Path directory;
    private final int partitions;
    private final PreviousBackup previous;
    private final LongAdder fetched;
    private final long startNanos = System.nanoTime();
    private final SortedMap<Integer, PartitionBackup.Result> results = new TreeMap<>();
    private final SortedMap<Integer, Long> fences = new TreeMap<>();
    /** The warnings of the read of each partition that counts. */
    private final SortedMap<Integer, List<String>> warnings = new TreeMap<>();

    private final AtomicReference<@Nullable IOException> failure = new AtomicReference<>();
    private final BitSet hintsMissing = new BitSet();
    private final BitSet moved = new BitSet();
    private final BitSet ownerMissing = new BitSet();
    private int total;

    /**
     * @param previous the last backup in this directory
     * @param fetched counts the bytes of the pages that the sources fetch
     */
    Backup(Path directory, int partitions, PreviousBackup previous, LongAdder fetched) {
        this.directory = directory;
        this.partitions = partitions;
        this.previous = previous;
        this.fetched = fetched;
    }

    /**
     * Backs up the partitions in {@code requested} that are not done yet.
     *
     * @param members the members that answer
     * @param allMembers whether those are all members of the ring
     * @param concurrency the number of whole partitions to copy at once
     * @return the partitions to read again by the current ring: an owner did not deliver what it holds, or the owners
     *     changed during the read
     * @throws IOException if the backup can't be written
     */
    BitSet run(BitSet requested, List<BackupSource> members, boolean allMembers, int concurrency, Runnable show)
            throws IOException, InterruptedException {
        Queue<Integer> waiting = new ConcurrentLinkedQueue<>();
        synchronized (this) {
            total = requested.cardinality();
            unfinished(requested).stream().forEach(waiting::add);
        }
        Semaphore copies = new Semaphore(concurrency);
        boolean together = members.stream().allMatch(BackupSource::answersTogether);
        int threads = together ? Math.max(concurrency, COMPARED_AT_ONCE) : concurrency;
        CountDownLatch working = new CountDownLatch(threads);
        try (ExecutorService workers = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < threads; i++) {
                workers.execute(() -> {
                    try {
                        work(waiting, members, allMembers, copies);
                    } finally {
                        working.countDown();
                    }
                });
            }
            while (!working.await(SHOW_EVERY_MILLIS, TimeUnit.MILLISECONDS)) {
                show.run();
            }
        }
        IOException failed = failure.get();
        if (failed != null) {
            String message = String.valueOf(failed.getMessage());
            // That of a full disk names no file.
            throw message.contains(directory.toString())
                    ? failed
                    : new IOException("can't write to " + directory + ": " + message, failed);
        }
        return unfinished(requested);
    }

    private synchronized BitSet unfinished(BitSet requested) {
        BitSet unfinished = missing(requested);
        unfinished.or(moved);
        unfinished.or(ownerMissing);
        return unfinished;
    }

    /** Returns the partitions in {@code requested} that could not be read from any node. */
    synchronized BitSet missing(BitSet requested) {
        BitSet missing = (BitSet) requested.clone();
        results.keySet().forEach(missing::clear);
        return missing;
    }

    /**
     * Returns the partitions whose owners changed during the read. Records that only a former owner held may be
     * missing.
     */
    synchronized BitSet moved() {
        return (BitSet) moved.clone();
    }

    private void work(Queue<Integer> waiting, List<BackupSource> members, boolean allMembers, Semaphore copies) {
        for (Integer next = waiting.poll(); next != null && failure.get() == null; next = waiting.poll()) {
            PartitionBackup partition = new PartitionBackup(
                    next,
                    partitions,
                    Manifest.data(directory),
                    previous,
                    members,
                    allMembers,
                    copies,
                    () -> failure.get() != null);
            try {
                done(next, partition, partition.run());
            } catch (IOException e) {
                failure.compareAndSet(null, e);
            } catch (UncheckedIOException e) {
                failure.compareAndSet(null, e.getCause());
            } finally {
                partition.releaseCopy();
            }
        }
    }

    private synchronized void done(int number, PartitionBackup partition, PartitionBackup.@Nullable Result result) {
        PartitionBackup.Result before = results.get(number);
        // A second read that lacks an owner as well is no better than the first, which then counts with all that it
        // lacks.
        boolean isBetter = before == null || (result != null && !partition.ownerMissing());
        if (isBetter) {
            warnings.put(number, partition.warnings());
            hintsMissing.set(number, partition.hintsMissing());
        }
        if (isBetter && result != null) {
            moved.set(number, partition.isMoved());
            ownerMissing.set(number, partition.ownerMissing());
            // The first read has created the file if the second one finds it.
            long newBytes = before != null && result.newBytes() == 0 ? before.newBytes() : result.newBytes();
            results.put(number, new PartitionBackup.Result(result.file(), newBytes));
            fences.put(number, partition.fence());
        }
    }

    synchronized List<String> warnings() {
        return warnings.values().stream().flatMap(List::stream).distinct().toList();
    }

    /** Whether some hints could not be read. An acknowledged write may exist only in a hint. */
    synchronized boolean hintsMissing() {
        return !hintsMissing.isEmpty();
    }

    synchronized long records() {
        return files().stream().mapToLong(BackupManifest.File::recordsInAll).sum();
    }

    synchronized long bytes() {
        return files().stream().mapToLong(BackupManifest.File::bytesInAll).sum();
    }

    /** Returns the size of the files that this backup created. */
    synchronized long newBytes() {
        return results.values().stream()
                .mapToLong(PartitionBackup.Result::newBytes)
                .sum();
    }

    synchronized long newFiles() {
        return results.values().stream().filter(result -> result.newBytes() > 0).count();
    }

    /** Returns, for example, {@code 107 of 256 partitions  120.1 MiB read  12.3 MiB/s  about 6 s left}. */
    synchronized String progress() {
        double seconds = Math.max(0.001, (System.nanoTime() - startNanos) / 1e9);
        int done = results.size();
        String left = done == 0 || done >= total
                ? ""
                : "  about " + Units.seconds((long) Math.ceil(seconds / done * (total - done))) + " left";
        return String.format(
                Locale.ROOT,
                "%d of %d partitions  %s read  %s/s%s",
                done,
                total,
                Units.bytes(fetched.sum()),
                Units.bytes((long) (fetched.sum() / seconds)),
                left);
    }

    /** Returns the files of the partitions that hold records. */
    synchronized List<BackupManifest.File> files() {
        List<BackupManifest.File> files = new ArrayList<>();
        results.forEach((partition, result) -> {
            BackupManifest.File file = result.withFence(fences.getOrDefault(partition, 0L));
            if (file != null) {
                files.add(file);
            }
        });
        return files;
    }
}

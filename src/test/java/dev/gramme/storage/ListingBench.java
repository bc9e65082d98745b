package dev.gramme.storage;

import dev.gramme.model.request.KeyPage;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Dot;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.testing.figures.Medians;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Semaphore;

/**
 * Measures how long the storage takes to list a bucket of 10,000 keys, alone and among many others. The two directories
 * are listed in turn. To be run by hand: {@code ListingBench <empty directory> <number of other keys> [<partitions>]}.
 *
 * <p>The number of other keys in each partition's file decides how long a listing takes. So it is enough to fill a few
 * of the 256 partitions as in a node with so many keys, and to list these. The printed times are those for all
 * partitions.
 *
 * <p>With files in memory and a heap of 1 GiB (commit 6754ff02): 2.2 ms alone, 4.1 ms among ten million other keys, and
 * 4.9 ms while the newest of these wait in memory for a checkpoint (2.9 alone). The index behind listings changes the
 * CPU time of an overwrite by 0.9% (-5.1% to 9.1%; {@code PairMeasurement}, 10 pairs of blocks of 2,500 puts).
 */
public final class ListingBench {
    private static final int PARTITIONS = 256;
    private static final int KEYS = 10_000;
    private static final int ROUNDS = 25;
    private static final int IN_FLIGHT = 2_000;

    /** The partitions that are filled and listed, from 0 on. */
    private final int filled;

    private ListingBench(int filled) {
        this.filled = filled;
    }

    public static void main(String[] args) throws Exception {
        int filled = args.length > 2 ? Integer.parseInt(args[2]) : PARTITIONS;
        new ListingBench(filled).run(Path.of(args[0]), Integer.parseInt(args[1]));
    }

    private void run(Path directory, int others) throws InterruptedException {
        try (NodeStorage alone = open(directory.resolve("alone"));
                NodeStorage among = open(directory.resolve("among"))) {
            for (NodeStorage storage : List.of(alone, among)) {
                fill(storage, "listed", KEYS, filled);
                storage.checkpoint();
            }
            fill(among, "other", others, filled);
            compare(alone, among, "the newest of the others in memory");
            among.checkpoint();
            compare(alone, among, "all in files");
        }
    }

    public static NodeStorage open(Path directory) {
        return NodeStorage.open(StorageSettings.defaults(directory, new NodeId("bench"), "bench", PARTITIONS, 3, 2));
    }

    /** Writes keys with values of 100 bytes. */
    public static void fill(NodeStorage storage, String bucket, int keys) throws InterruptedException {
        fill(storage, bucket, keys, PARTITIONS);
    }

    /** Writes only those of the keys that belong to the first {@code filled} partitions. */
    private static void fill(NodeStorage storage, String bucket, int keys, int filled) throws InterruptedException {
        Random random = new Random(1);
        Semaphore room = new Semaphore(IN_FLIGHT);
        for (int i = 0; i < keys; i++) {
            Key key = Key.of(bucket, "key-" + i);
            if (key.token().partition(PARTITIONS) >= filled) {
                continue;
            }
            byte[] value = Fixture.randomBytes(random, 100);
            room.acquire();
            storage.persist(
                    List.of(new Mutation.SetState(
                            key.token().partition(PARTITIONS), key, Fixture.state(new Dot(1, i + 1), value))),
                    outcome -> room.release());
        }
        room.acquire(IN_FLIGHT);
    }

    private void compare(NodeStorage alone, NodeStorage among, String what) {
        double[] millis = new double[ROUNDS];
        double[] others = new double[ROUNDS];
        for (int round = -ROUNDS; round < ROUNDS; round++) {
            // The first rounds warm up.
            int at = Math.max(0, round);
            millis[at] = listMillis(alone);
            others[at] = listMillis(among);
        }
        System.out.printf("%s: alone %.1f ms, among others %.1f ms%n", what, Medians.of(millis), Medians.of(others));
    }

    private double listMillis(NodeStorage storage) {
        long start = System.nanoTime();
        int listed = 0;
        for (int partition = 0; partition < filled; partition++) {
            KeyRange range = KeyRange.all("listed");
            for (FullName last = FullName.FIRST; last != null; ) {
                KeyPage page = storage.store().list(partition, range, 1_000, false, System.currentTimeMillis());
                listed += page.keys().size();
                last = page.last();
                range = last == null ? range : range.behind(last);
            }
        }
        double millis = (System.nanoTime() - start) / 1e6;
        if (listed < KEYS * filled / PARTITIONS / 2) {
            throw new IllegalStateException(listed + " keys were listed");
        }
        return millis * PARTITIONS / filled;
    }
}

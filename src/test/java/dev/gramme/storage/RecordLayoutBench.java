package dev.gramme.storage;

import dev.gramme.model.request.KeyPage;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Dot;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.replica.ReplicaStore;
import dev.gramme.storage.settings.StorageSettings;
import dev.gramme.testing.figures.Medians;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * Compares two ways to store a million values of 100 bytes in one partition: as the records of one key, whose states
 * lie in the order of names, and as keys whose states lie by token. It reads pages of 100 in the order of names, and
 * the whole partition by token, as a backup does. To be run by hand on Linux: {@code RecordLayoutBench <empty directory
 * on a disk>}.
 *
 * <p>On two cores with a virtual disk, a page by name took 0.77 ms from the disk and 0.13 ms from its cache; by token
 * 31 and 1.75 ms. The whole partition in the order of tokens took 14.9 s instead of 1.8 s.
 */
final class RecordLayoutBench {
    private static final int VALUES = 1_000_000;
    private static final int PAGE = 100;
    private static final int ROUNDS = 41;
    private static final Bytes KEY = Bytes.utf8("k");

    private final Path directory;
    private final boolean isSorted;
    private final Random random = new Random(1);

    private RecordLayoutBench(Path directory, boolean isSorted) {
        this.directory = directory;
        this.isSorted = isSorted;
    }

    public static void main(String[] args) {
        new RecordLayoutBench(Path.of(args[0], "by token"), false).run();
        new RecordLayoutBench(Path.of(args[0], "by name"), true).run();
    }

    private static Bytes name(int number) {
        return Bytes.utf8(String.valueOf(VALUES + number));
    }

    private NodeStorage open() {
        return NodeStorage.open(StorageSettings.defaults(directory, new NodeId("bench"), "bench", 1, 1, 1));
    }

    private void run() {
        try (NodeStorage storage = open()) {
            for (int first = 0; first < VALUES; first += 1_000) {
                Fixture.persistNow(
                        storage,
                        IntStream.range(first, first + 1_000)
                                .mapToObj(this::write)
                                .toArray(Mutation[]::new));
            }
        }
        try (NodeStorage storage = open()) {
            double cold = pageMillis(storage, true);
            evict();
            long began = System.nanoTime();
            ReplicaStore.Page page = storage.store().scan(0, null, 1 << 20);
            while (!page.complete()) {
                page = storage.store().scan(0, page.entries().getLast().key(), 1 << 20);
            }
            double scanSeconds = (System.nanoTime() - began) / 1e9;
            IntStream.range(0, 50).forEach(warmUp -> pageMillis(storage, false));
            System.out.printf(
                    "%s: a page %.2f ms from the disk, %.2f ms from its cache; all by token %.1f s%n",
                    directory.getFileName(), cold, pageMillis(storage, false), scanSeconds);
        }
    }

    private Mutation write(int number) {
        Key key = isSorted ? Key.of("b", new FullName(KEY, name(number)), 1) : new Key("b", name(number));
        return new Mutation.SetState(0, key, Fixture.state(new Dot(1, number + 1), Fixture.randomBytes(random, 100)));
    }

    private double pageMillis(NodeStorage storage, boolean isCold) {
        double[] millis = new double[ROUNDS];
        for (int round = 0; round < ROUNDS; round++) {
            if (isCold) {
                evict();
            }
            Bytes from = name(random.nextInt(VALUES - PAGE));
            KeyRange range =
                    isSorted ? KeyRange.ofRecords("b", KEY, from, null, false) : new KeyRange("b", Bytes.EMPTY, from);
            long began = System.nanoTime();
            for (KeyPage.ListedKey listed :
                    storage.store().list(0, range, PAGE, true, 1).keys()) {
                if (listed.state() == null) {
                    storage.store().read(0, new Key("b", listed.name().key()));
                }
            }
            millis[round] = (System.nanoTime() - began) / 1e6;
        }
        return Medians.of(millis);
    }

    /** Takes the partition's file out of the operating system's cache. */
    private void evict() {
        try {
            Process dd = new ProcessBuilder(
                            "dd", "if=" + directory.resolve("partitions/0000.mv"), "iflag=nocache", "count=0")
                    .start();
            if (dd.onExit().join().exitValue() != 0) {
                throw new IOException("dd has failed");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

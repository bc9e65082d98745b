package dev.gramme.storage.scrub;

import dev.gramme.storage.ListingBench;
import dev.gramme.storage.NodeStorage;
import java.nio.file.Path;

/**
 * Measures a scrub of files that were written since the start, and of files that were not. To be run by hand:
 * {@code ScrubBench <empty directory> <number of keys with values of 100 bytes>}.
 */
final class ScrubBench {
    private static final int ROUNDS = 3;

    private ScrubBench() {}

    public static void main(String[] args) throws Exception {
        Path directory = Path.of(args[0]);
        try (NodeStorage storage = ListingBench.open(directory)) {
            ListingBench.fill(storage, "scrubbed", Integer.parseInt(args[1]));
            storage.checkpoint();
            scrub(storage, "written since the start");
        }
        try (NodeStorage storage = ListingBench.open(directory)) {
            scrub(storage, "not written since the start");
        }
    }

    private static void scrub(NodeStorage storage, String what) throws InterruptedException {
        for (int round = 0; round < ROUNDS; round++) {
            ScrubStatus before = storage.scrub().status();
            long start = System.nanoTime();
            storage.scrub().readAllNow();
            while (storage.scrub().status().partsLeft() > 0) {
                Thread.sleep(1);
            }
            double seconds = (System.nanoTime() - start) / 1e9;
            ScrubStatus after = storage.scrub().status();
            long records = after.records() - before.records();
            System.out.printf(
                    "%s: %.0f records/s, %d B read for each%n",
                    what, records / seconds, (after.bytes() - before.bytes()) / records);
        }
    }
}

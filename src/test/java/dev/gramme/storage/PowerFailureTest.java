package dev.gramme.storage;

import static dev.gramme.storage.Fixture.OTHER;
import static dev.gramme.storage.Fixture.PARTITIONS;
import static dev.gramme.storage.Fixture.key;
import static dev.gramme.storage.Fixture.partition;
import static dev.gramme.storage.Fixture.persistNow;
import static dev.gramme.storage.Fixture.read;
import static dev.gramme.storage.Fixture.set;
import static dev.gramme.storage.Fixture.settings;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.document.GrowingDocument;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateDeltas;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.message.KeyDigest;
import dev.gramme.protocol.message.StateDelta;
import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.storage.directory.PowerFailureDisk;
import dev.gramme.storage.log.PersistCallback.Outcome;
import dev.gramme.storage.settings.Durability;
import dev.gramme.storage.settings.StorageSettings;
import dev.gramme.storage.sstable.SstableEntry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the storage on a disk that loses, tears and reorders what was not fsynced, and fails its power again and again.
 * After each failure everything that was fsynced is there, the rest is a state that could have been, and nothing is
 * reported as damaged. More runs: {@code -Dstorage.powerFailures=1000}, from the seed {@code
 * -Dgramme.test.firstPowerFailure}.
 */
class PowerFailureTest {
    private static final int TRIALS = Integer.getInteger("storage.powerFailures", 12);
    private static final int FIRST = Integer.getInteger("gramme.test.firstPowerFailure", 1);
    private static final int KEYS = 64;
    private static final int DOCUMENTS = 3;

    /** Events between the writes of a run, with their weights among a thousand. */
    private enum Event {
        PUT(400),
        CHANGE_DOCUMENT(160),
        DELETE(40),
        PURGE(40),
        HINT(140),
        DROP_HINT(60),
        PROMISE(10),
        DROP_PARTITION(15),
        CHECKPOINT(30),
        POWER_FAILURE_IN_CHECKPOINT(5),
        PARTIAL_CHECKPOINT(50),
        COMPACTION(20),
        FULL_DISK(10),
        FAILED_FSYNC(20);

        private final int weight;

        Event(int weight) {
            this.weight = weight;
        }

        static Event any(Random random) {
            int left = random.nextInt(1_000);
            for (Event event : values()) {
                left -= event.weight;
                if (left < 0) {
                    return event;
                }
            }
            return PUT;
        }
    }

    @TempDir
    Path temporary;

    private final Map<Event, Integer> seen = new EnumMap<>(Event.class);
    private boolean hasReadDigestPage;
    private int deltas;

    @Test
    void a_power_failure_loses_nothing_that_was_fsynced() throws IOException {
        for (int seed = FIRST; seed < FIRST + TRIALS; seed++) {
            assertEquals(List.of(), new Trial(seed, false).run(), "seed " + seed);
        }
        assertTrue(seen.size() == Event.values().length, "this proves less than it should: " + seen);
        assertTrue(hasReadDigestPage);
        assertTrue(deltas > TRIALS, "too few deltas: " + deltas);
    }

    /** Otherwise the test above would prove nothing. */
    @Test
    void a_disk_that_does_not_fsync_what_it_says_is_found_out() throws IOException {
        boolean isFound = false;
        for (int seed = 1; !isFound && seed < 100; seed++) {
            isFound = !new Trial(seed, true).run().isEmpty();
        }
        assertTrue(isFound);
    }

    @Test
    void a_checkpoint_keeps_no_half_of_a_record_that_its_loop_is_still_applying() throws IOException {
        Fixture.createComplete(temporary);
        PowerFailureDisk disk = new PowerFailureDisk(1);
        NodeStorage storage = NodeStorage.open(settings(temporary), disk);
        Thread loop = Thread.currentThread();
        AtomicBoolean isCheckpointed = new AtomicBoolean();
        disk.reading = (name, place) -> {
            // The loop has set key 1, and waits for the disk to find out whether it may purge key 2.
            if (Thread.currentThread().equals(loop) && !isCheckpointed.get()) {
                isCheckpointed.set(Fixture.await(CompletableFuture.supplyAsync(storage::checkpoint)));
                disk.left.set(-1);
            }
            return null;
        };
        VersionSet changed = Fixture.state(3, "changed");
        KeyDigest purged = new KeyDigest(key(2), StateDigest.of(Fixture.state(2, "two")));
        Fixture.persist(storage, set(1, changed), new Mutation.Purge(2, PurgeFence.NONE, List.of(purged)));
        storage.crash();
        disk.failPower(temporary);

        assertTrue(isCheckpointed.get());
        try (NodeStorage recovered = NodeStorage.open(settings(temporary))) {
            assertEquals(changed, read(recovered, 1));
            assertEquals(VersionSet.EMPTY, read(recovered, 2));
        }
    }

    @Test
    void a_checkpoint_keeps_no_half_of_a_record_that_was_written_between_two_of_its_files() throws IOException {
        VersionSet hinted = Fixture.state(9, "for this node");
        for (int seed = 1; seed <= 8; seed++) {
            Path directory = temporary.resolve("half" + seed);
            StorageSettings settings = settings(directory).withDurability(Durability.INTERVAL, 60_000);
            PowerFailureDisk disk = new PowerFailureDisk(seed);
            NodeStorage storage = NodeStorage.open(settings, disk);
            persistNow(storage, new Mutation.SetHint(0, key(0), OTHER, hinted), set(1, Fixture.state(1, "one")));
            AtomicBoolean isAbsorbed = new AtomicBoolean();
            disk.fsyncing = name -> {
                // The checkpoint has passed partition 0, and has not come to the hints yet.
                if (name.equals("0001.mv") && !isAbsorbed.getAndSet(true)) {
                    persistNow(storage, set(0, hinted), new Mutation.DropHint(0, key(0), OTHER));
                }
                return null;
            };
            assertTrue(storage.checkpoint() && isAbsorbed.get());
            disk.left.set(0);
            storage.crash();
            disk.failPower(directory);

            try (NodeStorage recovered = NodeStorage.open(settings)) {
                assertTrue(
                        hinted.equals(read(recovered, 0))
                                || hinted.equals(recovered.hints().read(0, key(0), OTHER)),
                        "seed " + seed + " has neither the hint nor the state");
            }
        }
    }

    private final class Trial {
        private final Random random;
        private final boolean isLying;
        private final StorageSettings settings;
        private final boolean isSync;
        private final boolean reusesYoungPages;
        private final WrittenStates states = new WrittenStates();
        private final List<String> wrong = new ArrayList<>();
        private final long[] purgedFences = new long[PARTITIONS];
        private final long[] promisedFences = new long[PARTITIONS];
        private final AtomicBoolean hasFailed = new AtomicBoolean();
        private PowerFailureDisk disk;
        private NodeStorage storage;
        private long counter = 10;

        Trial(int seed, boolean isLying) {
            this.random = new Random(seed);
            this.isLying = isLying;
            this.isSync = random.nextInt(3) > 0;
            this.reusesYoungPages = random.nextInt(4) > 0;
            Path directory = temporary.resolve((isLying ? "lies" : "run") + seed);
            StorageSettings defaults =
                    settings(directory).withDurability(isSync ? Durability.SYNC : Durability.INTERVAL, 60_000);
            this.settings = random.nextBoolean() ? defaults : Fixture.segments(defaults, 4 << 20, 1 << 20);
            Fixture.createComplete(directory);
            states.wrote("k1", Fixture.state(1, "one"));
            states.wrote("k2", Fixture.state(2, "two"));
            states.fsynced();
        }

        /** Returns what is wrong. */
        List<String> run() throws IOException {
            newDisk();
            for (int round = 0; round < 4 && wrong.isEmpty(); round++) {
                storage = NodeStorage.open(settings, disk);
                if (reusesYoungPages) {
                    Fixture.reuseYoungPages(storage);
                }
                check();
                int steps = random.nextInt(150);
                disk.left.set(random.nextBoolean() ? random.nextInt(400) : Long.MAX_VALUE);
                for (int step = 0; step < steps && storage.status().logFailure().isEmpty(); step++) {
                    step(Event.any(random));
                }
                stop();
            }
            storage = NodeStorage.open(settings, disk);
            check();
            storage.close();
            return wrong;
        }

        private void newDisk() {
            disk = new PowerFailureDisk(random.nextLong());
            disk.lies = name -> isLying && name.endsWith(".mv");
        }

        private void step(Event event) {
            seen.merge(event, 1, Integer::sum);
            int number = random.nextInt(KEYS);
            int partition = partition(number);
            switch (event) {
                case PUT -> put(number, Content.value(Bytes.of(value()), "text/plain"));
                case CHANGE_DOCUMENT -> changeDocument(number % DOCUMENTS);
                case DELETE -> put(number, Content.delete());
                case PURGE -> purge(random.nextInt(4) == 0 ? number % DOCUMENTS : number);
                case HINT -> {
                    VersionSet state = next(Content.value(Bytes.utf8("for another owner"), "text/plain"));
                    write("h" + number, state, new Mutation.SetHint(partition, key(number), OTHER, state));
                }
                case DROP_HINT ->
                    write("h" + number, VersionSet.EMPTY, new Mutation.DropHint(partition, key(number), OTHER));
                case PROMISE -> promise(partition);
                case DROP_PARTITION -> drop(partition);
                case CHECKPOINT -> checkpoint();
                case POWER_FAILURE_IN_CHECKPOINT -> {
                    disk.left.set(random.nextInt(60));
                    checkpoint();
                }
                case PARTIAL_CHECKPOINT -> {
                    if (Fixture.partialCheckpoint(storage)) {
                        states.fsynced();
                    }
                }
                case COMPACTION -> compact();
                case FULL_DISK -> disk.free.updateAndGet(bytes -> bytes == 0 ? Long.MAX_VALUE : 0);
                case FAILED_FSYNC -> failNextFsync();
            }
        }

        private void checkpoint() {
            if (storage.checkpoint()) {
                states.fsynced();
            }
        }

        /** Half of them do not compress, so that their SSTables get pages of digests. */
        private byte[] value() {
            int bytes = random.nextInt(random.nextInt(8) == 0 ? 9_000 : 1_500);
            return counter % 2 == 0 ? new byte[bytes] : Fixture.randomBytes(new Random(counter), bytes);
        }

        private VersionSet next(Content content) {
            return VersionSet.EMPTY.put(CausalContext.EMPTY, new Version(new Dot(1, ++counter), 7, content));
        }

        private void put(int number, Content content) {
            VersionSet state = next(content);
            write("k" + number, state, set(number, state));
        }

        private void changeDocument(int number) {
            VersionSet before = read(storage, number);
            VersionSet state = GrowingDocument.next(before, ++counter, 0);
            StateDelta delta = StateDeltas.ofVersions(before, state);
            deltas += delta == null ? 0 : 1;
            write("k" + number, state, new Mutation.SetState(partition(number), key(number), state, delta));
        }

        private void purge(int number) {
            int partition = partition(number);
            long fence = storage.store().purgedFence(partition).value() + 1;
            KeyDigest purged = new KeyDigest(key(number), StateDigest.of(read(storage, number)));
            if (write(
                    "k" + number,
                    VersionSet.EMPTY,
                    new Mutation.Purge(partition, PurgeFence.of(fence), List.of(purged)))) {
                purgedFences[partition] = fence;
            }
        }

        private void promise(int partition) {
            long fence = storage.store().promisedFence(partition).value() + 1;
            if (persist(new Mutation.PromiseFence(partition, PurgeFence.of(fence)))) {
                promisedFences[partition] = fence;
                states.fsynced();
            }
        }

        private void drop(int partition) {
            boolean isDurable = persist(new Mutation.DropPartition(partition));
            purgedFences[partition] = 0;
            for (int number = partition; number < KEYS; number += PARTITIONS) {
                states.wrote("k" + number, VersionSet.EMPTY);
            }
            if (isDurable && isSync) {
                states.fsynced();
            }
        }

        private boolean write(String name, VersionSet state, Mutation mutation) {
            boolean isDurable = persist(mutation);
            states.wrote(name, state);
            if (isDurable && (isSync || Mutation.mustBeFsynced(List.of(mutation)))) {
                states.fsynced();
            }
            return isDurable;
        }

        /** Returns whether the log has acknowledged the mutation. On a full disk it is left waiting. */
        private boolean persist(Mutation mutation) {
            var outcome = Fixture.persist(storage, mutation);
            return disk.free.get() > 0 && Fixture.await(outcome) == Outcome.DURABLE;
        }

        private void compact() {
            try {
                Fixture.compact(storage);
            } catch (IOException | RuntimeException failure) {
                assertTrue(disk.free.get() == 0 || disk.left.get() < 0 || hasFailed.get(), failure::toString);
            }
        }

        private void failNextFsync() {
            String suffix = random.nextInt(3) == 0 ? ".log" : ".mv";
            String message = random.nextBoolean() ? "No space left on device" : "Input/output error";
            hasFailed.set(false);
            disk.fsyncing =
                    name -> name.endsWith(suffix) && !hasFailed.getAndSet(true) ? new IOException(message) : null;
        }

        private void stop() throws IOException {
            if (random.nextInt(6) == 0) {
                storage.close();
            } else {
                disk.left.set(0);
                storage.crash();
            }
            disk.left.set(Long.MAX_VALUE);
            disk.free.set(Long.MAX_VALUE);
            disk.fsyncing = name -> null;
            // Otherwise only the process was killed, and the system still has what it wrote.
            if (random.nextInt(4) > 0) {
                disk.failPower(settings.directory());
                newDisk();
            }
        }

        private void check() {
            wrong.addAll(states.check(this::stored));
            wrong.addAll(storage.status().damage());
            if (!Fixture.incomplete(storage).isEmpty()) {
                wrong.add("incomplete are " + Fixture.incomplete(storage));
            }
            for (int partition = 0; partition < PARTITIONS; partition++) {
                if (storage.store().purgedFence(partition).value() < purgedFences[partition]
                        || storage.store().promisedFence(partition).value() < promisedFences[partition]) {
                    wrong.add("partition " + partition + " has forgotten a fence");
                }
                purgedFences[partition] = storage.store().purgedFence(partition).value();
                if (wrong.isEmpty()) {
                    checkDigests(partition);
                }
            }
        }

        private void checkDigests(int partition) {
            List<Long> ofStates = Fixture.scan(storage, partition, 1 << 20).values().stream()
                    .map(StateDigest::of)
                    .toList();
            if (!ofStates.equals(
                    List.copyOf(Fixture.digests(storage, partition, 1 << 20).values()))) {
                wrong.add("the digests of partition " + partition + " do not match its states");
            }
            if (storage.store().hasFile(partition)) {
                SstableEntry first = Fixture.partitionFiles(storage)
                        .query(
                                partition,
                                file -> file.digests(new byte[0], token -> false)
                                        .next());
                hasReadDigestPage |= first != null && first.isHeader();
            }
        }

        private VersionSet stored(String name) {
            int number = Integer.parseInt(name.substring(1));
            try {
                VersionSet found = name.startsWith("k")
                        ? read(storage, number)
                        : storage.hints().read(partition(number), key(number), OTHER);
                return found == null ? VersionSet.EMPTY : found;
            } catch (StoreBrokenException unreadable) {
                wrong.add(name + " can't be read: " + unreadable.getMessage());
                return VersionSet.EMPTY;
            }
        }
    }
}

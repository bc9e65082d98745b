package dev.gramme.sim.disk;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.replica.IncompletePartitions;
import dev.gramme.protocol.hints.Hints.Hint;
import dev.gramme.protocol.replica.ReplicaStore;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.storage.Fixture;
import dev.gramme.storage.NodeStorage;
import dev.gramme.storage.directory.PowerFailureDisk;
import dev.gramme.storage.log.PersistCallback.Outcome;
import dev.gramme.storage.settings.Durability;
import dev.gramme.storage.settings.StorageSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** The production storage engine on a {@link PowerFailureDisk}. Only one can be open at a time. */
final class RealEngine implements AutoCloseable {
    private static final List<Integer> SEGMENT_BYTES = List.of(64 << 10, 512 << 10, 4 << 20);
    /** So long that at durability {@code interval} only the records that demand it are fsynced. */
    private static final int INTERVAL_MILLIS = 60_000;

    private final StorageSettings settings;
    private final Randomness dice;
    private PowerFailureDisk disk;
    private NodeStorage storage;

    RealEngine(Path directory, int partitions, Durability durability, Randomness dice) {
        StorageSettings ofRing = Fixture.with(Fixture.settings(directory), "test", "n1", partitions, 3);
        this.settings = Fixture.segments(ofRing, dice.pick(SEGMENT_BYTES), /* cacheBytes= */ 256 << 10)
                .withDurability(durability, INTERVAL_MILLIS);
        this.dice = dice;
        this.disk = new PowerFailureDisk(dice.next());
        this.storage = NodeStorage.open(settings, disk);
        IncompletePartitions marks = storage.incompletePartitions();
        incomplete().forEach(partition -> marks.markComplete(partition, marks.lossOf(partition), 1));
        checkpoint();
    }

    CompletableFuture<Outcome> persist(List<Mutation> record) {
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        storage.persist(record, outcome::complete);
        return outcome;
    }

    void checkpoint() {
        if (!storage.checkpoint()) {
            throw new IllegalStateException("a checkpoint has failed: " + storage.status());
        }
    }

    /** Runs a checkpoint or a compaction. {@code meanwhile} runs before the fsync of each file, and must not wait. */
    void maintain(Runnable meanwhile) {
        Thread caller = Thread.currentThread();
        disk.fsyncing = name -> {
            if (Thread.currentThread().equals(caller) && name.endsWith(".mv")) {
                meanwhile.run();
            }
            return null;
        };
        try {
            switch (dice.below(5)) {
                case 0 -> Fixture.partialCheckpoint(storage);
                case 1 -> Fixture.compact(storage);
                default -> storage.checkpoint();
            }
        } catch (IOException | RuntimeException failure) {
            if (hasPower()) {
                throw new IllegalStateException("maintenance has failed on a healthy disk", failure);
            }
        } finally {
            disk.fsyncing = name -> null;
        }
    }

    void losePowerAfter(int diskOperations) {
        disk.left.accumulateAndGet(diskOperations, Math::min);
    }

    void cutPower() {
        disk.left.set(-1);
    }

    boolean hasPower() {
        return disk.left.get() >= 0;
    }

    /** Loses what a power failure may lose, and recovers. */
    void restart() throws IOException {
        close();
        disk.failPower(settings.directory());
        disk = new PowerFailureDisk(dice.next());
        storage = NodeStorage.open(settings, disk);
        Fixture.reuseYoungPages(storage);
    }

    /** Returns the damage that the engine reports. A power failure must cause none. */
    List<String> damage() {
        List<String> damage = new ArrayList<>(storage.status().damage());
        incomplete().forEach(partition -> damage.add("partition " + partition + " is incomplete"));
        return damage;
    }

    private List<Integer> incomplete() {
        return IntStream.range(0, settings.partitions())
                .filter(storage.incompletePartitions()::isIncomplete)
                .boxed()
                .toList();
    }

    /** Reads everything through the ports that a node uses. */
    DiskContents read() {
        DiskContents contents = new DiskContents();
        ReplicaStore store = storage.store();
        for (int partition = 0; partition < settings.partitions(); partition++) {
            contents.apply(new Mutation.Purge(partition, store.purgedFence(partition), List.of()));
            contents.apply(new Mutation.PromiseFence(partition, store.promisedFence(partition), true));
            contents.apply(new Mutation.PromiseFence(partition, store.restoreFence(partition), false));
            readStates(partition, contents);
            for (NodeId owner : storage.hints().counts().keySet()) {
                for (Hint hint : storage.hints().first(owner, partition, Integer.MAX_VALUE)) {
                    contents.apply(new Mutation.SetHint(partition, hint.key(), owner, hint.state()));
                }
            }
            for (Key entry : storage.outboxStore().list(partition, null, Integer.MAX_VALUE)) {
                VersionSet update = Objects.requireNonNull(storage.outboxStore().read(partition, entry));
                contents.apply(new Mutation.SetPendingUpdate(partition, entry, update));
            }
        }
        return contents;
    }

    private void readStates(int partition, DiskContents contents) {
        Key after = null;
        ReplicaStore.Page page;
        do {
            page = storage.store().scan(partition, after, 1 << 20);
            for (ReplicaStore.Entry entry : page.entries()) {
                after = entry.key();
                contents.apply(new Mutation.SetState(partition, after, entry.state()));
            }
        } while (!page.complete());
    }

    @Override
    public void close() {
        cutPower();
        storage.crash();
    }
}

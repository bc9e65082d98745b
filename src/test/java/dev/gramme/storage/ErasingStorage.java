package dev.gramme.storage;

import dev.gramme.protocol.core.Mutation;
import dev.gramme.storage.directory.PowerFailureDisk;
import dev.gramme.storage.log.LogErasure;
import dev.gramme.storage.partition.files.SpaceLimit;
import dev.gramme.storage.settings.StorageSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import java.util.stream.IntStream;

/** The real engine on a disk that can lose power, with the erasure's steps at a test's command. */
final class ErasingStorage implements AutoCloseable {
    /** Deliberate bugs: each leaves one kind of file alone. */
    enum Mutant {
        NONE,
        KEEPS_LOG,
        KEEPS_HINT_FILE,
        KEEPS_PARTITION_FILES
    }

    /** Under this limit, no file is rewritten for space. */
    private static final SpaceLimit NEVER = new SpaceLimit(1_000, 1 << 30);

    private final StorageSettings settings;
    private final Random random;
    PowerFailureDisk disk;
    NodeStorage storage;

    ErasingStorage(Path directory, long seed) {
        this.settings = Fixture.settings(directory);
        this.random = new Random(seed);
        open();
        Fixture.markAllComplete(storage);
        storage.checkpoint();
    }

    private void open() {
        disk = new PowerFailureDisk(random.nextLong());
        storage = NodeStorage.open(settings, disk);
        Fixture.mergeManually(storage);
    }

    void persist(Mutation... mutations) {
        Fixture.persistNow(storage, mutations);
    }

    /** Returns whether the erasure claims to be complete. */
    boolean erase(Mutant mutant) throws IOException {
        StorageEngine engine = storage.engine;
        boolean isBegun = switch (mutant) {
            case NONE, KEEPS_PARTITION_FILES -> storage.erasure().begin();
            case KEEPS_LOG -> storage.checkpoint() && engine.checkpointer.eraseHints();
            case KEEPS_HINT_FILE -> LogErasure.erase(engine.writer, engine.log, storage::checkpoint);
        };
        if (!isBegun || mutant == Mutant.KEEPS_PARTITION_FILES) {
            return isBegun;
        }
        if (mutant != Mutant.NONE) {
            Fixture.partitionFiles(storage).compaction().erasing().begin();
        }
        eraseFiles();
        engine.compactor.runAll(NEVER);
        return eraseFiles();
    }

    private boolean eraseFiles() {
        return IntStream.range(0, Fixture.PARTITIONS)
                        .filter(storage.erasure()::erase)
                        .count()
                == Fixture.PARTITIONS;
    }

    void failPower() throws IOException {
        close();
        disk.failPower(settings.directory());
        open();
    }

    void restartCleanly() {
        storage.close();
        open();
    }

    @Override
    public void close() {
        disk.left.set(-1);
        storage.crash();
    }
}

package dev.gramme.storage;

import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.replica.FileTransferStore;
import dev.gramme.storage.directory.PowerFailureDisk;
import dev.gramme.storage.log.LogErasure;
import dev.gramme.storage.partition.files.SpaceLimit;
import dev.gramme.storage.settings.StorageSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The real engine on a disk that can lose power, with the erasure's steps at a test's command. */
final class ErasingStorage implements AutoCloseable {
    /** Deliberate bugs: each leaves one kind of file alone. */
    enum Mutant {
        NONE,
        KEEPS_LOG,
        KEEPS_SPARE_SEGMENTS,
        KEEPS_HINT_FILE,
        KEEPS_PARTITION_FILES,
        KEEPS_TRANSFERS
    }

    /** Under this limit, no file is rewritten for space. */
    private static final SpaceLimit NEVER = new SpaceLimit(1_000, 1 << 30);

    private final StorageSettings settings;
    private final Random random;
    PowerFailureDisk disk;
    NodeStorage storage;
    private FileTransferStore.@Nullable Incoming transfer;

    ErasingStorage(Path directory, long seed) {
        this.settings = Fixture.settings(directory);
        this.random = new Random(seed);
        open();
        Fixture.markAllComplete(storage);
        storage.checkpoint();
    }

    private void open() {
        transfer = null;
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
            case NONE, KEEPS_PARTITION_FILES, KEEPS_TRANSFERS ->
                storage.erasure().begin();
            case KEEPS_LOG -> storage.checkpoint() && engine.checkpointer.eraseHints();
            case KEEPS_SPARE_SEGMENTS -> eraseLogButRecycle() && engine.checkpointer.eraseHints();
            case KEEPS_HINT_FILE -> LogErasure.erase(engine.writer, engine.log, storage::checkpoint);
        };
        if (!isBegun || mutant == Mutant.KEEPS_PARTITION_FILES) {
            return isBegun;
        }
        if (mutant != Mutant.NONE) {
            Fixture.partitionFiles(storage).compaction().erasing().begin();
        }
        IntPredicate erase = mutant == Mutant.KEEPS_TRANSFERS ? this::eraseDespiteTransfer : storage.erasure()::erase;
        eraseFiles(erase);
        engine.compactor.runAll(NEVER);
        if (eraseFiles(erase)) {
            return true;
        }
        endTransfer();
        return eraseFiles(erase);
    }

    private boolean eraseDespiteTransfer(int partition) {
        return storage.erasure().erase(partition)
                || Fixture.partitionFiles(storage).compaction().erasing().erase(partition);
    }

    private boolean eraseLogButRecycle() {
        return LogErasure.erase(storage.engine.writer, storage.engine.log, () -> {
            storage.engine.writer.setRecycling(true);
            return storage.checkpoint();
        });
    }

    private static boolean eraseFiles(IntPredicate erase) {
        return IntStream.range(0, Fixture.PARTITIONS).filter(erase).count() == Fixture.PARTITIONS;
    }

    /** Receives a copy of the partition as a file, in a transfer that stalls until an erasure has to wait for it. */
    void beginTransfer(int partition) {
        endTransfer();
        storage.checkpoint();
        if (Fixture.partitionFiles(storage).known().has(partition)) {
            FileTransferStore.Outgoing outgoing =
                    storage.store().fileTransfers().send(partition);
            transfer = storage.store().fileTransfers().receive(partition);
            Bytes position = Bytes.EMPTY;
            do {
                FileTransferStore.Piece piece = outgoing.read(position, 1 << 20);
                transfer.add(piece);
                position = piece.next();
            } while (!position.isEmpty());
            outgoing.close();
            transfer.check((key, state) -> true, Integer.MAX_VALUE);
        }
    }

    private void endTransfer() {
        if (transfer != null) {
            transfer.close();
            transfer = null;
        }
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

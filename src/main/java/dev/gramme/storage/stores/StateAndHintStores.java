package dev.gramme.storage.stores;

import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.storage.directory.IncompletePartitionsFile;
import dev.gramme.storage.file.CheckpointFile;
import dev.gramme.storage.file.StorageContext;
import dev.gramme.storage.hint.HintFile;
import dev.gramme.storage.hint.HintStore;
import dev.gramme.storage.memory.Cells;
import dev.gramme.storage.partition.AdmittedWrites;
import dev.gramme.storage.partition.StateStore;
import dev.gramme.storage.partition.files.PartitionFiles;
import java.io.IOException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * This node's two stores, each with its files: one for the states of the keys that it owns, and one for the hints that
 * it keeps for other nodes. Both hold recent changes in memory until a checkpoint writes them to the files.
 *
 * @param incomplete the partitions that may have lost writes, and must be rebuilt from their other owners
 * @param memory holds the states and hints that the files do not hold yet
 */
public record StateAndHintStores(
        StorageContext context,
        StateStore states,
        PartitionFiles partitionFiles,
        HintStore hints,
        HintFile hintFile,
        IncompletePartitionsFile incomplete,
        Cells memory) {
    /**
     * @param startFiles the metadata files of the data directory
     * @param onDamagedPartition receives a sentence about each damaged partition file
     * @param onDamagedHints receives a sentence if the hint file is damaged
     * @param admitted tells which writes the disk and the memory have room for now. Data loops ask before they write,
     *     because the log refuses nothing
     */
    public static StateAndHintStores open(
            StorageContext context,
            StartFiles startFiles,
            Consumer<String> onDamagedPartition,
            Consumer<String> onDamagedHints,
            Supplier<AdmittedWrites> admitted)
            throws IOException {
        Cells memory = new Cells();
        CheckpointFile checkpointFile = startFiles.checkpoint();
        PartitionFiles files =
                new PartitionFiles(context, checkpointFile.fileVersions(), startFiles.incomplete(), onDamagedPartition);
        StateStore states = new StateStore(files, context.settings(), memory, checkpointFile, admitted);
        HintFile hintFile =
                new HintFile(context, checkpointFile.fileVersions().get(context.partitions()), onDamagedHints);
        try {
            HintStore hints = new HintStore(hintFile, context.partitions(), memory);
            return new StateAndHintStores(context, states, files, hints, hintFile, startFiles.incomplete(), memory);
        } catch (StoreBrokenException unavailable) {
            // The hints can't be read and counted now, so the start fails. The caller gets nothing to close, so release
            // the file's lock and end the retries of its read here.
            hintFile.close();
            context.unavailableFiles().close();
            throw unavailable;
        }
    }

    public long unflushedBytes() {
        return memory.usedBytes();
    }

    /** Closes all files, discarding uncommitted changes. The commit log still has those. */
    public void close() {
        partitionFiles.close();
        hintFile.close();
        context.unavailableFiles().close();
    }
}

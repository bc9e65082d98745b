package dev.gramme.storage;

import dev.gramme.storage.directory.DataDirectory;
import dev.gramme.storage.directory.Disk;
import dev.gramme.storage.record.MarkedVersions;
import dev.gramme.storage.record.UnavailableFiles;
import dev.gramme.storage.record.WriteBuffers;
import dev.gramme.storage.run.FilterCache;
import java.nio.file.Path;

/** The settings, the directory and the helpers that all files of one node share. */
public record StorageContext(
        StorageSettings settings,
        DataDirectory directory,
        Disk disk,
        UnavailableFiles unavailableFiles,
        WriteBuffers buffers,
        MarkedVersions marked,
        FilterCache filters) {
    public StorageContext(StorageSettings settings, DataDirectory directory, Disk disk) {
        this(
                settings,
                directory,
                disk,
                new UnavailableFiles(),
                new WriteBuffers(),
                new MarkedVersions(),
                new FilterCache(settings.memory().filterBytes()));
    }

    /** Q. It is also the number of the hint file in the {@link CheckpointMark}. */
    public int partitions() {
        return settings.partitions();
    }

    public Path partitionFile(int partition) {
        return directory.partitionFile(partition);
    }
}

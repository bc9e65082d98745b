package dev.gramme.storage.file;

import dev.gramme.storage.directory.DataDirectory;
import dev.gramme.storage.directory.Disk;
import dev.gramme.storage.settings.StorageSettings;
import java.nio.file.Path;

/**
 * The settings, the directory and the helpers that all data files of one node share: one H2 MVStore for each partition,
 * and one for the hints.
 *
 * @param disk the file operations, which tests replace by failing ones
 * @param unavailableFiles lists the files that can't be used now, but are not known to be damaged
 * @param buffers the shared write buffer, and the counts of bytes read and written
 * @param checkpointed the version of each file to which a start after a crash returns, and which must not be
 *     overwritten
 * @param filters the cache of the partition files' Bloom filters
 */
public record StorageContext(
        StorageSettings settings,
        DataDirectory directory,
        Disk disk,
        UnavailableFiles unavailableFiles,
        WriteBuffers buffers,
        CheckpointedVersions checkpointed,
        FilterCache filters,
        InnerPageCache innerPages,
        CleanMark cleanMark) {
    public StorageContext(StorageSettings settings, DataDirectory directory, Disk disk) {
        this(
                settings,
                directory,
                disk,
                new UnavailableFiles(),
                new WriteBuffers(),
                new CheckpointedVersions(),
                new FilterCache(settings.memory().filterBytes()),
                new InnerPageCache(settings.memory().innerPageBytes()),
                new CleanMark());
    }

    /** Q. Where files are numbered by partition, as in the {@link CheckpointFile}, the hint file has this number. */
    public int partitions() {
        return settings.partitions();
    }

    public Path partitionFile(int partition) {
        return directory.partitionFile(partition);
    }
}

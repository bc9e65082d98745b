package dev.gramme.storage.partition;

import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.storage.file.StateFile;
import dev.gramme.storage.run.RunFile;
import dev.gramme.storage.run.Snapshot;
import org.jspecify.annotations.Nullable;

/**
 * Keeps commits from overwriting the pages of one version of a partition's file, so that a second, read-only opening
 * can read it without the partition's lock. The file can't reuse any space that becomes free meanwhile.
 */
public final class PinnedVersion implements AutoCloseable {
    private final PartitionFiles files;
    private final int partition;
    private final RunFile file;
    private final StateFile.FileVersion version;
    private final Snapshot pin;

    private PinnedVersion(PartitionFiles files, int partition, RunFile file) {
        this.files = files;
        this.partition = partition;
        this.file = file;
        this.version = file.fileVersion();
        this.pin = file.snapshot();
    }

    /**
     * Pins the last commit. The caller holds the partition's lock.
     *
     * @return null if there is no file
     * @throws StoreBrokenException as {@link PartitionFiles#query}
     */
    public static @Nullable PinnedVersion of(PartitionFiles files, int partition) {
        RunFile file = files.known().has(partition) ? files.existing(partition) : null;
        return file == null ? null : new PinnedVersion(files, partition, file);
    }

    public StateFile.FileVersion version() {
        return version;
    }

    /** False once the file was closed, replaced or deleted. From then on, wrong bytes are no sign of damage. */
    public boolean isHeld() {
        return files.isOpen(partition, file);
    }

    /** Has the file replaced by its intact states. Returns false, and does nothing, unless the pin is still held. */
    public boolean replaceDamaged(StoreBrokenException broken) {
        return files.quarantine().replaceDamaged(partition, file, broken);
    }

    @Override
    public void close() {
        pin.close();
    }
}

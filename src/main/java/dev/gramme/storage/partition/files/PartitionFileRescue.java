package dev.gramme.storage.partition.files;

import dev.gramme.storage.sstable.PartitionFile;
import java.io.IOException;

/** Finds the partition files that another program has deleted, replaced or truncated, and restores the open ones. */
public final class PartitionFileRescue {
    private final PartitionFiles files;
    private final OpenPartitionFiles open;

    PartitionFileRescue(PartitionFiles files, OpenPartitionFiles open) {
        this.files = files;
        this.open = open;
    }

    /**
     * Returns whether the file needs to be {@linkplain #restore restored}. If it is closed or truncated, nothing can
     * be restored, and it is opened instead, which reports any loss as damage.
     */
    public boolean check(int partition) throws IOException {
        if (!files.known().has(partition)
                || (open.get(partition) instanceof PartitionFile seen
                        && seen.held().isIntact())) {
            return false;
        }
        // The node changes and renames the file only under this lock.
        synchronized (open.lock(partition)) {
            if (open.get(partition) instanceof PartitionFile file
                    && !file.held().isIntact()) {
                // The file was deleted or replaced, so the open descriptor is the only way to its data, and must not be
                // closed. If the path still leads to it, it was truncated.
                if (!file.held().hasName()) {
                    return true;
                }
                open.close(partition);
            }
            files.reportMissing(partition);
        }
        // Skip the opening if another file would have to be closed for it, or if this one has read errors, on which the
        // disk may spend seconds.
        if (open.count() < open.maxOpen() && !files.unreadable().contains(partition)) {
            reopen(partition);
        }
        return false;
    }

    /**
     * Copies a deleted or replaced file back from its open descriptor. Flushes of the partition wait for this, but
     * readers don't.
     */
    public void restore(int partition) throws IOException {
        synchronized (open.lock(partition)) {
            if (open.get(partition) instanceof PartitionFile file
                    && !file.held().hasName()) {
                file.held()
                        .copyBack(files.context().directory(), files.context().disk());
                open.close(partition);
            }
        }
        reopen(partition);
    }

    private void reopen(int partition) {
        files.query(partition, file -> null);
    }
}

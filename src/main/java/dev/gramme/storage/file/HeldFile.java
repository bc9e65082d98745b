package dev.gramme.storage.file;

import dev.gramme.storage.directory.DataDirectory;
import dev.gramme.storage.directory.Disk;
import dev.gramme.storage.directory.FileStamp;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/**
 * A data file as its open descriptor holds it. The system keeps a deleted or replaced file until it is closed, so it
 * can be copied back. The answers are certain only while nothing commits to the file or renames it.
 */
public final class HeldFile {
    private static final int BUFFER_BYTES = 256 << 10;

    private final Path path;
    private final StoreFile store;
    private final FileStamp stamp;

    HeldFile(Path path, StoreFile store) throws IOException {
        this.path = path;
        this.store = store;
        this.stamp = FileStamp.ofExisting(path);
    }

    /** Whether the path still leads to the open file. If not, closing the file would lose its data for good. */
    public boolean hasName() throws IOException {
        return stamp.isAt(path);
    }

    /**
     * Whether the file was deleted or replaced. Callers then neither close it nor open its path a second time, until it
     * is copied back. False if the system can't tell, because a failed check proves no loss.
     */
    public boolean hasLostName() {
        try {
            return !hasName();
        } catch (IOException unknown) {
            return false;
        }
    }

    /** Whether the file has its name, and all the bytes that were written to it. */
    public boolean isIntact() throws IOException {
        return FileStamp.of(path) instanceof FileStamp now
                && Objects.equals(now.inode(), stamp.inode())
                // Another program may have truncated the file, which keeps its inode.
                && now.bytes() >= store.size();
    }

    /**
     * Durably puts an exact copy under the file's name, which therefore has the version that the last checkpoint names.
     * The caller must then close the original, before anything more is committed to it.
     */
    public void copyBack(DataDirectory directory, Disk disk) throws IOException {
        // In the directory from which a start deletes unfinished copies.
        Path copy = StoreRewrite.of(directory.partitionsDirectory().resolve(path.getFileName() + ".restored"));
        Files.deleteIfExists(copy);
        try (Disk.LogFile target = disk.create(copy)) {
            ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
            for (long at = 0; store.channel.read(buffer.clear(), at) > 0; at += buffer.limit()) {
                target.write(buffer.flip(), at);
            }
            target.fsync();
            directory.requireMounted();
            directory.quarantine().linkIfExists(path);
            disk.replace(copy, path);
        } finally {
            Files.deleteIfExists(copy);
        }
        disk.fsyncDirectory(Objects.requireNonNull(path.getParent()));
    }
}

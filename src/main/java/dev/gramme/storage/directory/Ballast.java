package dev.gramme.storage.directory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The file {@code ballast}, which only occupies space, as in CockroachDB. If something else fills the disk, the node
 * truncates it, and so can still start, delete, and hand its partitions off. Not thread-safe.
 */
public final class Ballast {
    public static final String NAME = "ballast";

    /** A running node keeps this much for its next starts, because whatever fills the disk may take what it frees. */
    public static final int START_BYTES = 1 << 20;

    /** Each step is fsynced, so that the log's fsyncs never wait for more than this. */
    private static final int STEP_BYTES = 2 << 20;

    private static final int BLOCK_BYTES = 64 << 10;

    private final Path root;
    private final Path file;
    private final Disk disk;

    public Ballast(Path root, Disk disk) {
        this.root = root;
        this.file = root.resolve(NAME);
        this.disk = disk;
    }

    /** The file's size; 0 if it is missing. */
    public long bytes() {
        return file.toFile().length();
    }

    /**
     * Makes room for the files that a start writes, if there is none. It releases only half, because the program that
     * has filled the disk may take that too, and the next start needs room again.
     */
    void releaseForStart() throws IOException {
        if (disk.usableBytes(root) < START_BYTES / 4) {
            approach(bytes() / 2);
        }
    }

    /** Truncates the file to this size, or lets it grow by one step towards it. */
    public void approach(long wantedBytes) throws IOException {
        long bytes = bytes();
        if (bytes == wantedBytes) {
            return;
        }
        try (Disk.LogFile open = Disk.exists(file) ? disk.open(file) : disk.create(file)) {
            open.truncate(Math.min(bytes, wantedBytes));
            ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
            long[] noise = new long[BLOCK_BYTES / Long.BYTES];
            ThreadLocalRandom random = ThreadLocalRandom.current();
            for (long at = bytes; at < Math.min(wantedBytes, bytes + STEP_BYTES); at += BLOCK_BYTES) {
                // Zeros would take no space on a file system that compresses.
                Arrays.setAll(noise, any -> random.nextLong());
                block.clear().asLongBuffer().put(noise);
                open.write(block, at);
            }
            open.fsync();
        }
    }
}

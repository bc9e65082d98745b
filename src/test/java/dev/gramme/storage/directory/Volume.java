package dev.gramme.storage.directory;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Limits the total size of the files below a directory, for a {@link FaultyDisk}. */
public final class Volume {
    /** How many writes found no room. */
    public final AtomicInteger refusals = new AtomicInteger();

    private final Path root;
    private final AtomicLong sizeBytes;

    public Volume(Path root, long sizeBytes) {
        this.root = root;
        this.sizeBytes = new AtomicLong(sizeBytes);
    }

    public long freeBytes() {
        return Math.max(0, sizeBytes.get() - bytesOf(root.toFile()));
    }

    /** Another program takes all the space that is left. */
    public void fill() {
        sizeBytes.set(bytesOf(root.toFile()));
    }

    void allocate(long bytes) throws IOException {
        if (bytes > 0 && bytes > freeBytes()) {
            refusals.incrementAndGet();
            throw new IOException("No space left on device");
        }
    }

    /** A file that vanishes meanwhile counts as empty. */
    private static long bytesOf(File file) {
        File[] children = file.listFiles();
        return children == null
                ? file.length()
                : Arrays.stream(children).mapToLong(Volume::bytesOf).sum();
    }
}

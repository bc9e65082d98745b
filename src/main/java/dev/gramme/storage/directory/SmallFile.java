package dev.gramme.storage.directory;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** An {@link AtomicFile} that remembers its content, so that it can be restored. Thread-safe. */
public final class SmallFile {
    private final Path path;
    /** Null if there is nothing to restore. */
    private byte @Nullable [] content;
    /** Whether only the disk knows the content: at first, and after a failed write. */
    private boolean isInDoubt = true;
    /** The file's attributes when it last had the right content. While they stay the same, it is not read again. */
    private @Nullable FileStamp verified;

    SmallFile(Path path) {
        this.path = path;
    }

    public Path path() {
        return path;
    }

    /** Durable when this returns. The caller must not change the array afterwards. */
    public synchronized void write(byte[] next) throws IOException {
        isInDoubt = true;
        verified = null;
        AtomicFile.write(path, next);
        content = next;
        isInDoubt = false;
    }

    /** Whether another program has deleted or changed the file. */
    public synchronized boolean isLost() throws IOException {
        if (content == null && !isInDoubt) {
            return false;
        }
        FileStamp stamp = FileStamp.of(path);
        if (stamp != null && stamp.equals(verified)) {
            return false;
        }
        byte[] found = readIfIntact();
        if (isInDoubt && found != null) {
            // This process has not written the file yet, or its last write failed and may have left either version. So
            // an intact file is no sign of a loss, and its content counts.
            content = found;
        }
        isInDoubt = false;
        boolean isLost = !Arrays.equals(found, content);
        verified = isLost ? null : stamp;
        return isLost;
    }

    private byte @Nullable [] readIfIntact() throws IOException {
        try {
            return AtomicFile.read(path);
        } catch (DamagedFileException damaged) {
            return null;
        }
    }

    /** Writes the file again if it is lost. A file that has taken its place goes to the quarantine. */
    public synchronized void restore(Quarantine quarantine) throws IOException {
        if (isLost()) {
            quarantine.linkIfExists(path);
            AtomicFile.write(path, Objects.requireNonNull(content));
        }
    }

    @Override
    public String toString() {
        return path.toString();
    }
}

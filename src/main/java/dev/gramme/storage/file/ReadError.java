package dev.gramme.storage.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.h2.store.fs.FilePath;
import org.jspecify.annotations.Nullable;

/** The disk has failed to read a part of an MVStore file. This says which part, so that the read can be retried. */
public final class ReadError extends IOException {
    private final String name;
    private final long offset;
    private final int length;

    /** @param name by which H2 opens the file */
    ReadError(String name, long offset, int length, Throwable cause) {
        super(name + " can't be read at byte " + offset, cause);
        this.name = name;
        this.offset = offset;
        this.length = length;
    }

    /** Returns the read error of {@code file} that has caused {@code failure}; null if there is none. */
    public static @Nullable ReadError in(Throwable failure, Path file) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            // A rewrite uses two files, and an error of one must not be blamed on the other. Only the end of the name
            // is compared, because H2's name may begin with a scheme.
            if (cause instanceof ReadError error && error.name.endsWith(file.toString())) {
                return error;
            }
        }
        return null;
    }

    /** Repeats the read, and returns whether it fails again. */
    boolean persists() {
        return !canRead(name, offset, length);
    }

    /** A file that is gone or has become shorter counts as readable: its next reader finds out why. */
    static boolean canRead(String name, long offset, int length) {
        try (FileChannel channel = FilePath.get(name).open("r")) {
            ByteBuffer into = ByteBuffer.allocate(length);
            while (into.hasRemaining() && channel.read(into, offset + into.position()) >= 0) {
                // A read stops short of a bad sector, and only the next one fails.
            }
            return true;
        } catch (IOException failure) {
            return failure instanceof NoSuchFileException;
        }
    }
}

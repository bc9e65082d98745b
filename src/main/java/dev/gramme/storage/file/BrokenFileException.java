package dev.gramme.storage.file;

import dev.gramme.protocol.replica.StoreBrokenException;
import java.nio.file.Path;

/**
 * A failure to open or read one MVStore file, which says which file it was. A compaction works on a file and its
 * rewrite at once, and must not take a failure of the rewrite for damage in the original.
 */
public final class BrokenFileException extends StoreBrokenException {
    private final transient Path file;

    /** @param problem continues the sentence after the file's name, such as "was closed" */
    public BrokenFileException(Path file, String problem) {
        super("the file " + file + " " + problem);
        this.file = file;
    }

    public BrokenFileException(Path file, String problem, Throwable cause) {
        super("the file " + file + " " + problem, cause);
        this.file = file;
    }

    public boolean isOf(Path other) {
        return file.equals(other);
    }
}

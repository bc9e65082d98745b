package dev.gramme.storage.directory;

import java.io.IOException;

/**
 * A metadata file is missing, or does not hold what was written. Any other {@link IOException} says nothing about its
 * contents.
 */
public final class DamagedFileException extends IOException {
    public DamagedFileException(String message) {
        super(message);
    }

    public DamagedFileException(String message, Throwable cause) {
        super(message, cause);
    }
}

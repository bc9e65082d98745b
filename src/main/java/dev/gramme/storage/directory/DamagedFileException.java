package dev.gramme.storage.directory;

import java.io.IOException;

/**
 * A metadata file is missing, or does not hold what was written. The caller gives its contents up: it uses a copy,
 * writes the file again from memory, or assumes the worst. Any other {@link IOException} says nothing about the
 * contents, so the file must then stay as it is.
 */
public final class DamagedFileException extends IOException {
    public DamagedFileException(String message) {
        super(message);
    }

    public DamagedFileException(String message, Throwable cause) {
        super(message, cause);
    }
}

package dev.gramme.tools.location;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A file was read, and its bytes are wrong. Unlike after a failure of the storage, trying again does not help. */
public final class DamageException extends IOException {
    private final boolean mayBeWrongKey;

    public DamageException(String file, String finding, @Nullable Throwable cause) {
        super(file + " is damaged: " + finding, cause);
        this.mayBeWrongKey = false;
    }

    /** For a file whose header does not fit the encryption key. */
    DamageException(String message) {
        super(message);
        this.mayBeWrongKey = true;
    }

    /** If so, the file counts as damaged only if others in its location can be read. */
    public boolean mayBeWrongKey() {
        return mayBeWrongKey;
    }
}

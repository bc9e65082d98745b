package dev.gramme.tools.input;

import java.io.IOException;

/** A row or line is not a valid entry. The reader can continue after it. */
public final class BadEntryException extends IOException {
    public BadEntryException(long line, String problem) {
        super("line " + line + ": " + problem);
    }
}

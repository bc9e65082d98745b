package dev.gramme.tools.backup.source;

/** A node can't deliver what was asked of it. The message is shown to the user. */
public final class UnavailableException extends Exception {
    public UnavailableException(String message) {
        super(message);
    }
}

package dev.gramme.runtime.beans;

/** Tells the caller that the node uses a change, but could not write it to its disk, so a restart may undo it. */
public class UnsavedChangeException extends RuntimeException {
    public UnsavedChangeException(String message) {
        super(message);
    }
}

package dev.gramme.runtime.beans;

/** Tells the caller that the node is still starting or already stopping. Another node may answer, or this one soon. */
public class NotReadyException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public NotReadyException(String message) {
        super(message);
    }
}

package dev.gramme.runtime.beans;

/** Tells the caller that the node is still starting or already stopping. Another node may answer, or this one soon. */
public class NotReadyException extends RuntimeException {
    public NotReadyException(String message) {
        super(message);
    }
}

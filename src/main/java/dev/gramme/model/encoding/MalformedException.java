package dev.gramme.model.encoding;

/** Thrown when bytes are not a valid message, log entry or token. The message says what is wrong, and where. */
public class MalformedException extends RuntimeException {
    public MalformedException(String message) {
        super(message);
    }
}

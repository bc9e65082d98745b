package dev.gramme.protocol.codec;

import dev.gramme.model.encoding.MalformedException;

/** Thrown for a message that seems valid but is newer than this version: it has a newer format, or an unknown type. */
public final class UnsupportedMessageException extends MalformedException {
    public UnsupportedMessageException(String message) {
        super(message);
    }
}

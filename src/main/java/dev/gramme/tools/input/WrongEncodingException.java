package dev.gramme.tools.input;

import java.io.IOException;

/** Bytes are not valid text in the chosen encoding. The reader can't continue after them. */
public final class WrongEncodingException extends IOException {
    WrongEncodingException(String problem) {
        super(problem);
    }
}

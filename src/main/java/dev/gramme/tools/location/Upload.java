package dev.gramme.tools.location;

import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;

/** A file that is being written. Closing it without a commit discards it. */
public interface Upload extends Closeable {
    /** Closing this stream has no effect. */
    OutputStream out();

    /** Makes the file visible under its name. */
    void commit() throws IOException;
}

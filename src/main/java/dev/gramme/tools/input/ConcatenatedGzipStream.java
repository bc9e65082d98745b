package dev.gramme.tools.input;

import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;

/**
 * Lets the JDK read gzip data with several members, as {@code cat a.gz b.gz} makes it. The JDK stops after a member if
 * {@link #available} returns 0, which a pipe does whenever its writer pauses.
 */
public final class ConcatenatedGzipStream extends PushbackInputStream {
    public ConcatenatedGzipStream(InputStream in) {
        super(in);
    }

    /** Waits for the next byte, and returns 0 only at the end. */
    @Override
    public int available() throws IOException {
        int next = read();
        if (next < 0) {
            return 0;
        }
        unread(next);
        return Math.max(1, super.available());
    }
}

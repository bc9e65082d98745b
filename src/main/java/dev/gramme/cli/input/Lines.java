package dev.gramme.cli.input;

import java.io.Closeable;
import java.io.IOException;
import java.io.Reader;
import org.jspecify.annotations.Nullable;

/** Reads lines and counts them. A line ends with a line feed, a carriage return (old Macs) or both. */
final class Lines implements Closeable {
    /** Limits the memory that a file without line ends can take: an eighth of the heap, and no more than this. */
    private static final int MAX_CHARACTERS = 1 << 30;

    private final int maxCharacters =
            (int) Math.min(MAX_CHARACTERS, Runtime.getRuntime().maxMemory() / 8);
    private final Reader in;
    private final char[] buffer = new char[1 << 14];
    private int at;
    private int end;
    private boolean afterReturn;
    private long number;

    Lines(Reader in) {
        this.in = in;
    }

    /** Returns the number of the line read last, from 1. */
    long number() {
        return number;
    }

    /**
     * Returns the next line without its end, or null after the last line.
     *
     * @throws IOException naming the line that is too long or can't be decoded
     */
    @Nullable
    String next() throws IOException {
        if (!fill()) {
            return null;
        }
        if (afterReturn && buffer[at] == '\n') {
            at++;
        }
        afterReturn = false;
        if (!fill()) {
            return null;
        }
        number++;
        StringBuilder line = new StringBuilder();
        while (fill()) {
            int from = at;
            while (at < end && buffer[at] != '\n' && buffer[at] != '\r') {
                at++;
            }
            line.append(buffer, from, at - from);
            if (line.length() > maxCharacters) {
                throw new IOException("line " + number + " is longer than " + maxCharacters
                        + " characters. If it is meant to be, give this program more memory with"
                        + " GRAMME_JAVA_OPTS=-Xmx8g");
            }
            if (at < end) {
                afterReturn = buffer[at++] == '\r';
                break;
            }
        }
        return line.toString();
    }

    private boolean fill() throws IOException {
        if (at == end) {
            end = Math.max(0, in.read(buffer, 0, buffer.length));
            at = 0;
        }
        return end > 0;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}

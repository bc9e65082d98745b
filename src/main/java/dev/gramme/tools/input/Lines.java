package dev.gramme.tools.input;

import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.io.Reader;
import org.jspecify.annotations.Nullable;

/** Reads an input with one entry per line. A line ends with a line feed, a carriage return (old Macs) or both. */
final class Lines {
    /** Limits the memory that a file without line ends can take. The limit is lower if the heap is small. */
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

    /** Reads one key per line, which is also its value. Ignores the first {@code skipped} lines and trailing spaces. */
    EntryReader asKeys(long skipped) {
        return () -> {
            String line = nextNotBlank();
            while (line != null && number <= skipped) {
                line = nextNotBlank();
            }
            return line == null ? null : ImportEntry.text(number, line.stripTrailing(), line.stripTrailing());
        };
    }

    /** Reads one JSON object per line, so that a broken one does not affect the others. */
    EntryReader asJson(ObjectReader objects) {
        return () -> {
            String line = nextNotBlank();
            return line == null ? null : parse(line, objects);
        };
    }

    private ImportEntry parse(String line, ObjectReader objects) throws BadEntryException {
        try (JsonParser parser = JsonKeyValue.JSON.createParser(line)) {
            parser.nextToken();
            ImportEntry entry = objects.read(parser, number);
            if (parser.nextToken() != null) {
                throw new BadEntryException(
                        number,
                        "there is more than one object on this line. If files were joined, add a line break between them");
            }
            return entry;
        } catch (BadEntryException e) {
            throw e;
        } catch (IOException | IllegalArgumentException e) {
            throw new BadEntryException(number, JsonKeyValue.firstLine(e));
        }
    }

    private @Nullable String nextNotBlank() throws IOException {
        String line = next();
        while (line != null && line.isBlank()) {
            line = next();
        }
        return line;
    }

    /**
     * Returns the next line without its end, or null after the last line.
     *
     * @throws IOException naming the line that is too long or can't be decoded
     */
    private @Nullable String next() throws IOException {
        if (afterReturn && fill() && buffer[at] == '\n') {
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
}

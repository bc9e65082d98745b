package dev.gramme.cli.input;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Reads one key per line, which is also its value. Skips blank lines, and ignores spaces at the end of a line. */
final class KeyLines implements RecordReader {
    private final Lines lines;
    private final long skipped;
    private long number;

    /** @param skipped the number of lines above the first record */
    KeyLines(Lines lines, long skipped) {
        this.lines = lines;
        this.skipped = skipped;
    }

    @Override
    public @Nullable ImportRecord next() throws IOException {
        String line = lines.next();
        while (line != null && (line.isBlank() || lines.number() <= skipped)) {
            line = lines.next();
        }
        if (line == null) {
            return null;
        }
        String key = line.stripTrailing();
        return ImportRecord.text(++number, lines.number(), key, key);
    }

    @Override
    public void close() throws IOException {
        lines.close();
    }
}

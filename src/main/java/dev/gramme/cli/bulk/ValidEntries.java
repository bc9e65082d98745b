package dev.gramme.cli.bulk;

import dev.gramme.tools.input.BadEntryException;
import dev.gramme.tools.input.EntryReader;
import dev.gramme.tools.input.ImportEntry;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Reads the entries of an import's input, and numbers the valid ones from 1, which is how {@link ImportProgress}
 * identifies them. An invalid entry stops the import, or with {@code --skip-bad-rows} is reported and skipped.
 */
final class ValidEntries {
    private final EntryReader reader;
    private final boolean skipsBadRows;
    private final int maxReported;
    private long number;
    private long skipped;

    /** @param maxReported how many skipped entries to print */
    ValidEntries(EntryReader reader, boolean skipsBadRows, int maxReported) {
        this.reader = reader;
        this.skipsBadRows = skipsBadRows;
        this.maxReported = maxReported;
    }

    /**
     * Returns the next entry, or null at the end. Only one thread may call this, and it blocks on a slow input.
     *
     * @throws IOException naming the line that can't be read
     */
    @Nullable
    ImportEntry next() throws IOException {
        while (true) {
            try {
                ImportEntry entry = reader.next();
                return entry == null ? null : entry.withNumber(++number);
            } catch (BadEntryException e) {
                if (!skip(String.valueOf(e.getMessage()))) {
                    String remedy =
                            "Correct the input and run the import again, or add --skip-bad-rows to skip such records";
                    throw new IOException(e.getMessage() + "\n" + remedy, e);
                }
            }
        }
    }

    /** Skips an entry that is invalid, or that the cluster refuses. Returns false if it should stop the import. */
    synchronized boolean skip(String problem) {
        if (skipsBadRows && skipped++ < maxReported) {
            System.err.println("skipped: " + problem);
        }
        return skipsBadRows;
    }

    synchronized long skippedEntries() {
        return skipped;
    }
}

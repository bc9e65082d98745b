package dev.gramme.cli.bulk;

import dev.gramme.cli.input.BadRecordException;
import dev.gramme.cli.input.ImportRecord;
import dev.gramme.cli.input.RecordReader;
import java.io.Closeable;
import java.io.IOException;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The valid records of an input. An invalid one stops the import, or is reported and skipped. */
final class ValidRecords implements Closeable {
    private final RecordReader reader;
    private final @Nullable Consumer<String> onSkip;
    private long skipped;

    /**
     * @param onSkip receives a description of each skipped record; null if the first invalid record should stop the
     *     import
     */
    ValidRecords(RecordReader reader, @Nullable Consumer<String> onSkip) {
        this.reader = reader;
        this.onSkip = onSkip;
    }

    /**
     * Only one thread may call this. It may wait for a slow input.
     *
     * @throws IOException naming the line that can't be read
     */
    @Nullable
    ImportRecord next() throws IOException {
        while (true) {
            try {
                return reader.next();
            } catch (BadRecordException e) {
                if (!skip(String.valueOf(e.getMessage()))) {
                    throw new IOException(
                            e.getMessage()
                                    + "\n"
                                    + "Correct the input and run the import again, or add --skip-bad-rows to skip such"
                                    + " records",
                            e);
                }
            }
        }
    }

    /** Skips a record that is invalid, or that the cluster refuses. Returns false if it should stop the import. */
    synchronized boolean skip(String problem) {
        if (onSkip == null) {
            return false;
        }
        skipped++;
        onSkip.accept(problem);
        return true;
    }

    synchronized long skippedRecords() {
        return skipped;
    }

    long blankRows() {
        return reader.blankRows();
    }

    Set<String> fieldsLeftOut() {
        return reader.fieldsLeftOut();
    }

    @Override
    public void close() throws IOException {
        reader.close();
    }
}

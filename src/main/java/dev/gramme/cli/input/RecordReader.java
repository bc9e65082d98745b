package dev.gramme.cli.input;

import java.io.Closeable;
import java.io.IOException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads records one by one, so that an input can be larger than the memory. */
public sealed interface RecordReader extends Closeable
        permits KeyLines, TableRecords, JsonLines, JsonRecords, ExportedRecords, ConvertedSortKeys {
    String TEXT = "text/plain;charset=UTF-8";

    /**
     * Returns the next record, or null at the end.
     *
     * @throws BadRecordException naming the line that is not a valid record; the next call continues after it
     * @throws IOException if nothing more can be read
     */
    @Nullable
    ImportRecord next() throws IOException;

    /** Returns the number of blank rows skipped so far. */
    default long blankRows() {
        return 0;
    }

    /** Returns the names of fields that have no meaning here, of the records so far. */
    default Set<String> fieldsLeftOut() {
        return Set.of();
    }
}

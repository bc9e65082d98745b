package dev.gramme.cli.input;

import dev.gramme.api.KeyName;
import dev.gramme.cli.SortAs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Converts sort keys as {@code --sort-as} says, and notices those that would surprise the user. */
public final class ConvertedSortKeys implements RecordReader {
    private static final String CUT = "times are cut to milliseconds, so rows of one key within the same millisecond"
            + " replace each other. To keep all digits, write the times in UTC and import with --sort-as text";

    /** Hears what the input holds. */
    public interface Listener {
        /**
         * Is called before the first record with a sort key is returned.
         *
         * @throws IOException to end the input there
         */
        void firstSortKey() throws IOException;

        /** Is called for each record that deserves the warning. */
        void warn(String warning);
    }

    private final RecordReader reader;
    private final @Nullable SortAs kind;
    private final Listener listener;
    private final SortKeyOrder order = new SortKeyOrder();
    /** A sort key that can't be converted must leave no gap in the numbers. */
    private long number;

    private boolean isAnySorted;

    /** @param kind null if the user has not said how to write sort keys */
    public ConvertedSortKeys(RecordReader reader, @Nullable SortAs kind, Listener listener) {
        this.reader = reader;
        this.kind = kind;
        this.listener = listener;
    }

    @Override
    public @Nullable ImportRecord next() throws IOException {
        ImportRecord record = reader.next();
        if (record == null) {
            return null;
        }
        if (record.sort().length > 0) {
            if (!isAnySorted) {
                isAnySorted = true;
                listener.firstSortKey();
            }
            if (kind == null) {
                checkOrder(record);
            } else if (kind != SortAs.TEXT) {
                record = record.withSort(converted(record, kind));
            }
        }
        return record.withNumber(++number);
    }

    private void checkOrder(ImportRecord record) {
        String warning = record.isExported() ? null : order.warning(record.sort());
        if (warning != null) {
            listener.warn(warning);
        }
    }

    private byte[] converted(ImportRecord record, SortAs as) throws BadRecordException {
        String text = KeyName.textOf(record.sort());
        if (text == null) {
            throw new BadRecordException(record.line(), "the sort key is not text, so --sort-as can't convert it");
        }
        try {
            String converted = as.convert(text);
            if (as.cuts(text)) {
                listener.warn(CUT);
            }
            return converted.getBytes(StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw new BadRecordException(record.line(), "the sort key " + e.getMessage());
        }
    }

    @Override
    public long blankRows() {
        return reader.blankRows();
    }

    @Override
    public Set<String> fieldsLeftOut() {
        return reader.fieldsLeftOut();
    }

    @Override
    public void close() throws IOException {
        reader.close();
    }
}

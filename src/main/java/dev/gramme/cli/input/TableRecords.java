package dev.gramme.cli.input;

import dev.gramme.model.text.Printable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads a table with two columns, keys and values, and perhaps a third with sort keys. */
final class TableRecords implements RecordReader {
    private final TableRows rows;
    private final long skipped;
    private final @Nullable Integer sortColumn;
    private final boolean emptyValues;
    private long number;
    private long blank;

    /**
     * @param skipped the number of lines above the first record
     * @param sortColumn the index of the column with sort keys; null if there is none
     * @param emptyValues whether a key without a value gets an empty one
     */
    TableRecords(TableRows rows, long skipped, @Nullable Integer sortColumn, boolean emptyValues) {
        this.rows = rows;
        this.skipped = skipped;
        this.sortColumn = sortColumn;
        this.emptyValues = emptyValues;
    }

    @Override
    public @Nullable ImportRecord next() throws IOException {
        List<@Nullable String> cells = rows.next();
        while (cells != null && (cells.isEmpty() || rows.line() <= skipped)) {
            blank += rows.line() <= skipped ? 0 : 1;
            cells = rows.next();
        }
        if (cells == null) {
            return null;
        }
        return sortColumn == null ? record(cells) : sorted(cells, sortColumn);
    }

    private ImportRecord sorted(List<@Nullable String> cells, int column) throws BadRecordException {
        if (cells.size() > 3) {
            throw new BadRecordException(
                    rows.line(),
                    "has " + cells.size() + " columns instead of three: key, sort key and value. Put quotes around a"
                            + " value that contains the delimiter");
        }
        String sort = column < cells.size() ? cells.get(column) : null;
        if (sort == null || sort.isEmpty()) {
            throw new BadRecordException(rows.line(), "the sort key is missing");
        }
        return record(without(cells, column)).withSort(sort.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns a row as if the table lacked a column. As in every row, empty cells at the end are left out. */
    static List<@Nullable String> without(List<@Nullable String> cells, int column) {
        List<@Nullable String> others = new ArrayList<>(cells);
        if (column < others.size()) {
            others.remove(column);
        }
        while (others.size() > 1 && others.getLast() == null) {
            others.removeLast();
        }
        return others;
    }

    private ImportRecord record(List<@Nullable String> cells) throws BadRecordException {
        String key = cells.isEmpty() ? null : cells.getFirst();
        if (cells.size() > 2) {
            throw new BadRecordException(
                    rows.line(),
                    "has " + cells.size()
                            + " columns instead of two, key and value. Put quotes around a value that contains the"
                            + " delimiter"
                            + (cells.size() == 3 ? ", or name a column of sort keys with --sort-column" : ""));
        }
        if (key == null || key.isEmpty()) {
            throw new BadRecordException(rows.line(), "the key is missing");
        }
        if (cells.size() == 1 && !emptyValues) {
            throw new BadRecordException(
                    rows.line(),
                    "the key '" + Printable.of(key)
                            + "' has no value. Write \"\" for an empty value, or add --empty-values");
        }
        String value = cells.size() == 1 ? null : cells.getLast();
        return ImportRecord.text(++number, rows.line(), key, value == null ? "" : value);
    }

    @Override
    public long blankRows() {
        return blank;
    }

    @Override
    public void close() throws IOException {
        rows.close();
    }
}

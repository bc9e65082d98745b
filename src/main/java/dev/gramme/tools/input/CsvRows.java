package dev.gramme.tools.input;

import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.dataformat.csv.CsvFactory;
import com.fasterxml.jackson.dataformat.csv.CsvParser;
import com.fasterxml.jackson.dataformat.csv.CsvSchema;
import java.io.Closeable;
import java.io.IOException;
import java.io.Reader;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Splits CSV or TSV text into rows of cells with Jackson's CSV parser, and rewords its errors for the user.
 * {@link CsvLayoutDetector} tries it on the first rows, and {@link CsvEntries} then reads the whole table with it.
 */
final class CsvRows implements Closeable {
    /** Spaces within quotes are data, and so is a quoted empty cell. */
    private static final CsvFactory ROWS = CsvFactory.builder()
            .enable(CsvParser.Feature.EMPTY_UNQUOTED_STRING_AS_NULL)
            .build();

    private static final CsvFactory TRIMMED_ROWS =
            ROWS.rebuild().enable(CsvParser.Feature.TRIM_SPACES).build();

    static final String BACKSLASHES = " has backslashes before the quotes in its values. Double the quotes instead."
            + " Cassandra's COPY TO also changes backslashes and line breaks, so export its tables with: dsbulk"
            + " unload -c json -query 'SELECT id AS key, body AS value FROM shop.carts' > FILE.json";

    private final CsvParser parser;
    private final CellWatch watch;
    private long line;
    private int width;

    /** @param trimmed gets the line of each cell that loses the spaces around it; null to keep them */
    CsvRows(Reader in, char delimiter, Quotes quotes, @Nullable LongConsumer trimmed) throws IOException {
        watch = new CellWatch(in, delimiter, quotes, trimmed == null ? kept -> {} : trimmed);
        parser = (trimmed == null ? ROWS : TRIMMED_ROWS).createParser(watch);
        CsvSchema schema = CsvSchema.emptySchema().withColumnSeparator(delimiter);
        parser.setSchema(quotes == Quotes.NONE ? schema.withoutQuoteChar() : schema);
    }

    /** Returns the line on which the last row began, or would have begun. */
    long line() {
        return line;
    }

    /** Returns the number of cells in the last row, including the empty ones at its end. */
    int width() {
        return width;
    }

    /** Returns the index of the cell with this text, or else with this text in another case, or -1. */
    static int indexOf(List<? extends @Nullable String> cells, String text) {
        int exact = cells.indexOf(text);
        return exact >= 0
                ? exact
                : IntStream.range(0, cells.size())
                        .filter(i -> text.equalsIgnoreCase(cells.get(i)))
                        .findFirst()
                        .orElse(-1);
    }

    /**
     * Returns the cells of the next row, or null after the last one. An empty cell is null; empty cells at the end are
     * left out, so a blank row has no cells.
     *
     * @throws IOException if the quotes do not match; nothing more can be read then
     */
    @Nullable
    List<@Nullable String> next() throws IOException {
        line = parser.currentLocation().getLineNr();
        try {
            if (parser.nextToken() == null) {
                return null;
            }
            List<@Nullable String> cells = new ArrayList<>(2);
            for (JsonToken token = parser.nextToken(); token != null && token != JsonToken.END_ARRAY; ) {
                cells.add(token == JsonToken.VALUE_NULL ? null : parser.getText());
                token = parser.nextToken();
            }
            width = cells.size();
            while (!cells.isEmpty() && cells.getLast() == null) {
                cells.removeLast();
            }
            return cells;
        } catch (WrongEncodingException e) {
            throw e;
        } catch (StreamConstraintsException e) {
            String cause = watch.isInQuotes()
                    ? "a cell begins with a quote that is not closed within 20 million characters. Close it, or if quotes are part of the text, use --quotes none"
                    : "a cell has more than 20 million characters, which is too large for a value. Remove the row";
            throw new IOException("line " + line + ": " + cause, e);
        } catch (IOException e) {
            throw new IOException("line " + line + ": " + explain(JsonKeyValue.firstLine(e)), e);
        }
    }

    private String explain(String message) {
        boolean isOpen = message.contains("closing quote");
        if (!isOpen && !message.startsWith("Unexpected character")) {
            return message;
        }
        return (isOpen ? "a cell begins with a quote that is never closed" : "a cell goes on after its closing quote")
                + (watch.hasEscapedQuote() ? ". The table" + BACKSLASHES + "\nIf" : ". If")
                + " quotes are part of the text, use --quotes none";
    }

    @Override
    public void close() throws IOException {
        parser.close();
    }
}

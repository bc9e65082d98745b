package dev.gramme.tools.input;

import java.io.FilterReader;
import java.io.IOException;
import java.io.Reader;
import java.util.function.LongConsumer;

/** Follows a table on its way to the CSV parser, and notes what that does not report. It is up to a buffer ahead. */
final class CellWatch extends FilterReader {
    private enum Place {
        BEFORE_TEXT,
        IN_TEXT,
        IN_QUOTES,
        AFTER_QUOTES
    }

    private final char delimiter;
    private final Quotes quotes;
    private final LongConsumer padded;
    private Place place = Place.BEFORE_TEXT;
    private long line = 1;
    private char previous = '\n';
    private boolean beginsWithSpace;
    private boolean hasEscapedQuote;

    /** @param padded gets the line of each unquoted cell that begins or ends with white space */
    CellWatch(Reader in, char delimiter, Quotes quotes, LongConsumer padded) {
        super(in);
        this.delimiter = delimiter;
        this.quotes = quotes;
        this.padded = padded;
    }

    /** Whether there was a backslash before a quote. */
    boolean hasEscapedQuote() {
        return hasEscapedQuote;
    }

    boolean isInQuotes() {
        return place == Place.IN_QUOTES;
    }

    @Override
    public int read(char[] buffer, int offset, int length) throws IOException {
        int count = super.read(buffer, offset, length);
        for (int i = offset; i < offset + count; i++) {
            see(buffer[i]);
        }
        if (count < 0) {
            see('\n');
        }
        return count;
    }

    private void see(char next) {
        hasEscapedQuote |= previous == '\\' && next == '"';
        if (place == Place.IN_QUOTES) {
            place = next == '"' ? Place.AFTER_QUOTES : place;
        } else if (next == delimiter || next == '\r' || next == '\n') {
            if (beginsWithSpace || (place == Place.IN_TEXT && previous <= ' ')) {
                padded.accept(line);
            }
            place = Place.BEFORE_TEXT;
            beginsWithSpace = false;
        } else if (next == '"' && quotes != Quotes.NONE && place != Place.IN_TEXT) {
            place = Place.IN_QUOTES;
            beginsWithSpace = false;
        } else if (place == Place.BEFORE_TEXT) {
            beginsWithSpace |= next <= ' ';
            place = next <= ' ' ? place : Place.IN_TEXT;
        }
        line += next == '\r' || (next == '\n' && previous != '\r') ? 1 : 0;
        previous = next;
    }
}

package dev.gramme.cli.input;

import java.io.IOException;

/** A quoted cell may as well be several rows, the first of which happens to have a cell that begins with a quote. */
public final class AmbiguousQuotesException extends IOException {
    AmbiguousQuotesException(long line) {
        super("line " + line
                + ": a quote begins a cell that would include the following rows. Use --quotes none if quotes"
                + " are part of the text, or --quotes double if the cell really has several lines");
    }
}

package dev.gramme.tools.input;

import java.io.IOException;

/**
 * Stops an import whose table can be read in two ways. A cell that begins with a quote and spans several lines may be
 * one quoted cell, or several rows whose text happens to contain quotes. The user decides with {@code --quotes}.
 */
public final class AmbiguousQuotesException extends IOException {
    AmbiguousQuotesException(long line) {
        super("line " + line
                + ": a quote begins a cell that would include the following rows. Use --quotes none if quotes"
                + " are part of the text, or --quotes double if the cell really has several lines");
    }
}

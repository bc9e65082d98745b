package dev.gramme.tools.input;

import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;

/** Turns a JSON object into an entry. */
interface ObjectReader {
    /**
     * Reads the whole value at the parser's position, even if it is not an entry.
     *
     * @throws BadEntryException if it is valid JSON, but not an entry
     * @throws IllegalArgumentException if one of its strings is not valid Unicode
     * @throws IOException if it is not valid JSON
     */
    ImportEntry read(JsonParser parser, long line) throws IOException;
}

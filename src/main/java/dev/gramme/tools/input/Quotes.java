package dev.gramme.tools.input;

/** The meaning of a double quote at the start of a table's cell. */
public enum Quotes {
    /** As {@link #DOUBLE}, but a table is refused if its quotes may well be data. */
    AUTO,
    /** It encloses the cell, and is doubled inside it (RFC 4180). */
    DOUBLE,
    /** It is a character like any other, as in the tab-separated output of most databases. */
    NONE
}

package dev.gramme.tools.input;

import java.util.Set;
import java.util.TreeSet;

/** Collects the parts of an input that readers skip without an error, for the summary of the import. */
public final class Omissions {
    private static final int MAX_FIELDS = 20;

    private final Set<String> fields = new TreeSet<>();
    private long blankRows;
    private long trimmedCells;
    private long firstTrimmedLine;

    void trimmedCell(long line) {
        if (trimmedCells++ == 0) {
            firstTrimmedLine = line;
        }
    }

    public long trimmedCells() {
        return trimmedCells;
    }

    public long firstTrimmedLine() {
        return firstTrimmedLine;
    }

    void blankRow() {
        blankRows++;
    }

    void unknownFields(Set<String> names) {
        names.stream().limit(MAX_FIELDS - fields.size()).forEach(fields::add);
    }

    public long blankRows() {
        return blankRows;
    }

    /** Returns the names of the first {@value #MAX_FIELDS} JSON fields that were not imported. */
    public Set<String> unknownFields() {
        return fields;
    }
}

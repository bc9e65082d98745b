package dev.gramme.tools.input;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The format of an input. */
public enum InputFormat {
    /** One key per line, which is also its value. */
    LINES,
    /** A table with two columns, key and value, and perhaps a third with sort keys (RFC 4180). */
    CSV,
    /** The same with tabs between the columns. */
    TSV,
    /**
     * Objects with {@code key}, {@code value} (text or any JSON) and optionally {@code sort} and {@code contentType},
     * in an array or one after another.
     */
    JSON,
    /** The same objects, one per line. */
    JSONL;

    /** Returns the format that a file's extension names, ignoring {@code .gz}, or null. */
    static @Nullable InputFormat of(String name) {
        String lower = name.toLowerCase(Locale.ROOT).replaceFirst("\\.gz$", "");
        return switch (lower.substring(lower.lastIndexOf('.') + 1)) {
            case "csv" -> CSV;
            case "tsv", "tab" -> TSV;
            case "json" -> JSON;
            case "jsonl", "ndjson" -> JSONL;
            default -> null;
        };
    }

    boolean isTable() {
        return this == CSV || this == TSV;
    }
}

package dev.gramme.cli.bulk;

import dev.gramme.cli.SortAs;
import dev.gramme.cli.input.ConvertedSortKeys;
import dev.gramme.cli.input.InputFormat;
import dev.gramme.cli.input.InputLayout;
import dev.gramme.cli.input.RecordReader;
import dev.gramme.cli.input.Text;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The flags that say how to read the input, if it is ambiguous. */
final class InputFormatFlags {
    private static final Map<String, Character> NAMED_DELIMITERS =
            Map.of("\\t", '\t', "tab", '\t', "comma", ',', "semicolon", ';', "space", ' ');

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            description =
                    "Format of the input: lines, csv, tsv, json or jsonl (default: by the file's extension, ignoring"
                            + " .gz, or else by its content).")
    private @Nullable InputFormat inputFormat;

    @Option(
            names = "--delimiter",
            paramLabel = "CHARACTER",
            description =
                    "Character between the columns of a table, \\t for a tab (default: detected from the first rows).")
    private @Nullable String delimiter;

    @Option(
            names = "--header",
            paramLabel = "LINES",
            description = "Number of lines above the first record, such as a title or column names (default: 1 if the"
                    + " columns are named key and value, else 0).")
    private @Nullable Integer header;

    @Option(
            names = "--encoding",
            paramLabel = "NAME",
            description =
                    "Encoding of the input, for example windows-1252 (default: by the byte-order mark, or else UTF-8).")
    private @Nullable String encoding;

    @Option(names = "--empty-values", description = "Accept a key without a value, and give it an empty one.")
    private boolean emptyValues;

    @Option(
            names = "--sort-column",
            paramLabel = "COLUMN",
            description = "The column with sort keys in a table of three: its name in the header, or its number from"
                    + " 1. The other two are key and value. JSON objects have the field sort.")
    private @Nullable String sortColumn;

    @Option(names = "--sort-as", paramLabel = "KIND", description = SortAs.HELP)
    private @Nullable SortAs sortAs;

    /** Returns a reader for the records of a text. Closing the reader closes the text. */
    RecordReader read(Text text, InputLayout layout, ConvertedSortKeys.Listener listener) throws IOException {
        if (sortAs != null && layout.lacksSortKeys()) {
            throw new IOException("--sort-as has nothing to convert. Name the column of sort keys with --sort-column");
        }
        return new ConvertedSortKeys(layout.read(text, options()), sortAs, listener);
    }

    InputLayout.Options options() throws IOException {
        if (header != null && header < 0) {
            throw new IOException("--header must be at least 0");
        }
        return new InputLayout.Options(
                inputFormat, delimiter == null ? null : character(delimiter), header, emptyValues, sortColumn);
    }

    private static char character(String delimiter) throws IOException {
        Character named = NAMED_DELIMITERS.get(delimiter);
        if (named == null && delimiter.length() != 1) {
            throw new IOException("--delimiter must be a single character, not '" + delimiter + "'");
        }
        return named == null ? delimiter.charAt(0) : named;
    }

    @Nullable
    Charset charset() throws IOException {
        try {
            return encoding == null ? null : Charset.forName(encoding);
        } catch (IllegalArgumentException e) {
            throw new IOException("unknown --encoding '" + encoding + "'", e);
        }
    }

    /** Returns everything that decides which records the input contains. */
    @Override
    public String toString() {
        // Left out if not given, so that an import that a released program began can be continued.
        String sorting = sortColumn == null && sortAs == null ? "" : " " + sortColumn + " " + sortAs;
        return inputFormat + " " + delimiter + " " + header + " " + encoding + " " + emptyValues + sorting;
    }
}

package dev.gramme.cli.input;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** Recognizes files that are not text by their first bytes. */
final class FileKind {
    private static final String GZIP = "\u001f\u008b";

    private static final Map<String, String> BINARY = Map.of(
            "PK\u0003\u0004", "a spreadsheet or a zip archive. Save the table as CSV, or unpack the archive",
            "\u00d0\u00cf\u0011\u00e0", "an old spreadsheet. Save the table as CSV",
            "BZh", "compressed with bzip2. Unpack it with: bzip2 -dc FILE | gramme import -",
            "\u00fd7zXZ", "compressed with xz. Unpack it with: xz -dc FILE | gramme import -",
            "(\u00b5/\u00fd", "compressed with zstd. Unpack it with: zstd -dc FILE | gramme import -",
            "PAR1", "a Parquet file. Convert it to CSV or to JSON lines",
            "SQLite format 3", "an SQLite database. Export the table as CSV",
            "%PDF", "a PDF file. Save its table as CSV");

    private FileKind() {}

    static boolean isGzip(byte[] first) {
        return latin(first).startsWith(GZIP);
    }

    static void refuseBinary(byte[] first, String name) throws IOException {
        String text = latin(first);
        for (Map.Entry<String, String> kind : BINARY.entrySet()) {
            if (text.startsWith(kind.getKey())) {
                throw new IOException(name + " is not text but " + kind.getValue());
            }
        }
    }

    private static String latin(byte[] first) {
        return new String(first, StandardCharsets.ISO_8859_1);
    }
}
